// Counts the working pods of each workload and Service at one instant, as the reference defines them. It shares no
// code with the meters of `whatif` or with kube-proxy, so that it can check them.

import type { EndpointSlice, Pod, Service } from '../../../../src/kubernetes/api/generated/types.ts';
import { isReady } from '../../../../src/kubernetes/api/helpers/readiness.ts';
import {
  endpointSlices,
  InformerFactory,
  pods,
  RestClient,
  services,
} from '../../../../src/kubernetes/client/index.ts';
import { endpointsInUse, podsOf } from '../objects.ts';
import type { Column } from '../outcome.ts';
import type { Deployed } from './cluster.ts';
import { columnOf } from './workload.ts';

export interface Sample {
  working: number;
  /** Some endpoint in use does not serve. */
  hasDeadTraffic?: boolean;
  /** With internalTrafficPolicy Local: the nodes whose clients reach a pod that serves. */
  servedNodes?: string[];
}

export interface Sampler {
  sample(): Promise<Map<Column, Sample>>;
  /** The workload's pods that are not terminating. */
  activePods(workload: string): Pod[];
  /** Those of them that were ready and served at the last sample. */
  healthyPods(workload: string): Pod[];
}

function sampleService({ metadata, spec }: Service, slices: EndpointSlice[], nodes: string[], serving: Set<string>) {
  const { name } = metadata;
  const localTo = (node: string) =>
    endpointsInUse(
      name,
      slices.map((slice) => ({
        ...slice,
        endpoints: (slice.endpoints ?? []).filter(({ nodeName }) => nodeName === node),
      })),
    );
  const isLocal = spec?.internalTrafficPolicy === 'Local';
  const used = new Set([
    ...(isLocal ? [] : endpointsInUse(name, slices)),
    ...(isLocal || spec?.externalTrafficPolicy === 'Local' ? nodes.flatMap(localTo) : []),
  ]);
  // DNS never falls back to terminating pods.
  const endpoints = [...used].filter(({ conditions }) => spec?.clusterIP !== 'None' || conditions?.ready);
  const working = endpoints.filter(({ targetRef }) => serving.has(targetRef?.uid ?? ''));
  return {
    working: working.length,
    hasDeadTraffic: working.length < endpoints.length,
    ...(isLocal && { servedNodes: working.flatMap(({ nodeName }) => nodeName ?? []) }),
  };
}

/** It watches the objects, and so keeps the last ones while the control plane is down, as kube-proxy does. */
export async function startSampler({ application, cluster }: Deployed, signal: AbortSignal): Promise<Sampler> {
  const client = new RestClient({ fetch: cluster.fetch, server: '', userAgent: 'sampler' });
  const factory = new InformerFactory(cluster.simulation.env('sampler'), client);
  const podInformer = factory.of(pods, { namespace: 'default' });
  const sliceInformer = factory.of(endpointSlices, { namespace: 'default' });
  factory.start(signal);
  await factory.waitForCacheSync(signal);
  const { items } = await client.list(services, 'default');
  const ownServices = items.filter(({ spec }) => spec?.selector);

  const hasBeenReady = new Set<string>();
  let serving = new Set<string>();
  const uidOf = ({ metadata }: Pod) => metadata.uid ?? '';
  const ownPods = (workload: string) => podsOf(workload, podInformer.lister.list());
  const activePods = (workload: string) => ownPods(workload).filter(({ metadata }) => !metadata.deletionTimestamp);

  async function sample(): Promise<Map<Column, Sample>> {
    const running = cluster.processes().filter(({ role, state }) => role === 'node' && state === 'running');
    const nodes = running.map(({ name }) => name);
    const inspections = (await Promise.all(nodes.map((node) => cluster.inspect(node)))) as { serving: string[] }[];
    serving = new Set(inspections.flatMap((inspection) => inspection.serving));

    const samples = new Map<Column, Sample>();
    const slices = sliceInformer.lister.list();
    for (const service of ownServices)
      samples.set(`Service/${service.metadata.name}`, sampleService(service, slices, nodes, serving));
    for (const workload of application.workloads) {
      const own = ownPods(workload.name);
      for (const pod of own.filter(isReady)) hasBeenReady.add(uidOf(pod));
      const working = own.map(uidOf).filter((uid) => hasBeenReady.has(uid) && serving.has(uid));
      samples.set(columnOf(workload), { working: working.length });
    }
    return samples;
  }

  const healthyPods = (workload: string) =>
    activePods(workload).filter((pod) => isReady(pod) && serving.has(uidOf(pod)));
  return { sample, activePods, healthyPods };
}
