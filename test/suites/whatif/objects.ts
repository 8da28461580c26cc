// Reads the applications' objects. Every workload, its Service and its pods' label `app` have the same name.

import type {
  DaemonSet,
  Deployment,
  EndpointSlice,
  Pod,
  StatefulSet,
} from '../../../src/kubernetes/api/generated/types.ts';
import type { AddonCluster } from '../../integration/support/index.ts';
import type { Column } from './outcome.ts';

export interface Workload {
  column: Column;
  name: string;
  desired: number;
  ready: number;
  updated: number;
}

async function list<T>(cluster: AddonCluster, group: string, resource: string): Promise<T[]> {
  return (await cluster.get<{ items: T[] }>(`${group}/namespaces/default/${resource}`)).items;
}

export const listPods = (cluster: AddonCluster) => list<Pod>(cluster, '/api/v1', 'pods');

export const listSlices = (cluster: AddonCluster) =>
  list<EndpointSlice>(cluster, '/apis/discovery.k8s.io/v1', 'endpointslices');

export async function listWorkloads(cluster: AddonCluster): Promise<Workload[]> {
  const workloads: Workload[] = [];
  for (const kind of ['Deployment', 'StatefulSet'] as const) {
    const items = await list<Deployment | StatefulSet>(cluster, '/apis/apps/v1', `${kind.toLowerCase()}s`);
    for (const { metadata, spec, status } of items)
      workloads.push({
        column: `${kind}/${metadata.name}`,
        name: metadata.name ?? '',
        desired: spec?.replicas ?? 1,
        ready: status?.readyReplicas ?? 0,
        updated: status?.updatedReplicas ?? 0,
      });
  }
  for (const { metadata, status } of await list<DaemonSet>(cluster, '/apis/apps/v1', 'daemonsets'))
    workloads.push({
      column: `DaemonSet/${metadata.name}`,
      name: metadata.name ?? '',
      desired: status?.desiredNumberScheduled ?? 0,
      ready: status?.numberReady ?? 0,
      updated: status?.updatedNumberScheduled ?? 0,
    });
  return workloads;
}

export const rolledOut = ({ desired, ready, updated }: Workload) => ready === desired && updated === desired;

export const nameOf = (column: Column) => column.slice(column.indexOf('/') + 1);

export const podsOf = (name: string, pods: Pod[]) => pods.filter(({ metadata }) => metadata.labels?.app === name);

/** The endpoints that kube-proxy uses: the ready ones, or else the terminating ones that still serve. */
export function endpointsInUse(service: string, slices: EndpointSlice[]) {
  const all = slices
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === service)
    .flatMap(({ endpoints }) => endpoints ?? []);
  const ready = all.filter(({ conditions }) => conditions?.ready);
  return ready.length > 0 ? ready : all.filter(({ conditions }) => conditions?.serving && conditions.terminating);
}
