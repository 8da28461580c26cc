// Short labels for the mesh's workloads, requests and results.

import {
  hasFailed,
  isTcp,
  type MeshRecord,
  type PeerWorkload,
  peerWorkloadOf,
  type TrafficEnd,
} from '../../../../addons/istio/api/records.ts';
import { proxyTypeOf } from '../../../../addons/istio/api/workloads.ts';
import type { Pod } from '../../../../kubernetes/api/generated/types.ts';

export interface GraphNode {
  id: string;
  kind: 'sidecar' | 'router' | 'no-proxy' | 'deleted' | 'service' | 'host' | 'unknown';
  name: string;
  namespace?: string;
  version?: string;
}

const workloadId = ({ namespace, app, version, name }: PeerWorkload) => `${namespace}/${app}/${version}/${name}`;

/** Identifies an end of the traffic at a given time. */
export type NodeResolver = (end: TrafficEnd, time: number) => GraphNode;

export function nodeResolver(pods: readonly Pod[]): NodeResolver {
  const byWorkload = new Map(pods.map((pod) => [workloadId(peerWorkloadOf(pod)), pod]));
  const addressed = pods.filter(({ spec, status }) => !spec.hostNetwork && status?.phase === 'Running');
  const byAddress = new Map(addressed.map((pod) => [pod.status?.podIP, pod]));
  const workloadNode = (workload: PeerWorkload, pod = byWorkload.get(workloadId(workload))): GraphNode => ({
    id: workloadId(workload),
    kind: pod ? (proxyTypeOf(pod) ?? 'no-proxy') : 'deleted',
    name: workload.app,
    namespace: workload.namespace,
    version: workload.version === 'latest' ? undefined : workload.version,
  });
  return (end, time) => {
    if (end.type === 'workload') return workloadNode(end);
    if (end.type === 'service') {
      const { namespace, name } = end;
      return { id: `service:${namespace}/${name}`, kind: 'service', name, namespace };
    }
    const pod = byAddress.get(end.type === 'host' ? end.name : end.ip);
    // A pod that was created after the traffic has only reused the address.
    if (pod && Date.parse(pod.metadata.creationTimestamp ?? '') <= time) return workloadNode(peerWorkloadOf(pod), pod);
    if (end.type === 'host') return { id: `host:${end.name}`, kind: 'host', name: end.name };
    return { id: 'unknown', kind: 'unknown', name: 'unknown' };
  };
}

export const nodeLabel = ({ name, version }: Pick<GraphNode, 'name' | 'version'>): string =>
  version && version !== 'latest' ? `${name} ${version}` : name;

export const reporterLabel = ({ reporter }: MeshRecord): string =>
  nodeLabel({ name: reporter.app, version: reporter.version });

export const requestLabel = (record: MeshRecord): string =>
  isTcp(record) ? `TCP ${record.downstream.local}` : `${record.method} ${record.authority}${record.path}`;

function connectionState(record: MeshRecord): string {
  if (record.open) return 'open';
  return hasFailed(record) ? 'failed' : 'closed';
}

export function resultLabel(record: MeshRecord): string {
  const result = isTcp(record) ? connectionState(record) : record.status;
  return `${result} ${record.flags.join(',')}`.trim();
}

export function formatLatency(milliseconds: number): string {
  if (milliseconds < 1000) return `${Math.round(milliseconds)} ms`;
  const seconds = Number((milliseconds / 1000).toPrecision(3));
  return `${seconds} s`;
}

/** Never rounds to 0% or 100%. */
export function formatShare(share: number): string {
  if (share > 0 && share < 0.01) return '<1%';
  return share > 0.99 && share < 1 ? '>99%' : `${Math.round(share * 100)}%`;
}
