// Asks the nodes of the learner's cluster which ports the pods behind Services really listen on.

import { abortable } from '../../../base/lib/async/abortable.ts';
import type { ClusterReader } from '../../../explain/cluster-reader.ts';
import { createClusterReader, readNodePath } from '../../../explain/create-reader.ts';
import { checkPort } from '../../../explain/diagnose/network/listeners.ts';
import { targetPorts } from '../../../explain/diagnose/network/policy-check.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { isHollowNode } from '../../../kubernetes/api/helpers/emulated-node.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { selectsPod } from '../network/policies.ts';
import { portKey, strayProbes } from '../network/ports.ts';
import { keyOf } from '../scenario.ts';
import type { ClusterContents, SourceCluster } from './read-cluster.ts';
import type { ObservedTraffic } from './traffic.ts';
import { nameOf, ofKind } from './workloads.ts';

/** After that, the manifests decide. */
const nodeResponseMs = 3000;

function readerOf(cluster: SourceCluster, { nodeObjects }: ClusterContents, signal?: AbortSignal): ClusterReader {
  const fetch = (path: string, init?: RequestInit) => cluster.fetch(path, init);
  function readNode(path: string): Promise<string | undefined> {
    const timeout = new AbortController();
    const cancel = cluster.clock?.after?.(nodeResponseMs, () => timeout.abort());
    const ending = signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal;
    return abortable(readNodePath(fetch, path, ending), ending).finally(cancel);
  }
  // A hollow node runs no programs, so its sockets say nothing about them.
  const known = (kind: string) => (kind === 'Node' ? nodeObjects.filter((node) => !isHollowNode(node)) : undefined);
  return createClusterReader({ fetch, now: cluster.clock?.now() ?? 0, readNode, known });
}

/** A port is left out if the node does not report sockets, or the program may still open it. */
async function observePorts(reader: ClusterReader, pod: Pod, services: readonly Service[]) {
  const listens: Record<string, boolean> = {};
  for (const service of services.filter((each) => selectsPod(each, pod))) {
    // The pod is Ready, so its probes pass.
    for (const { port } of strayProbes(service, pod)) listens[portKey({ port, protocol: 'TCP' })] = true;
    for (const target of targetPorts(pod, service)) {
      const result = await checkPort(reader, pod, target.port, target.protocol);
      if (result.state === 'unknown' || (result.state === 'closed' && result.starting)) continue;
      listens[portKey(target)] = result.state === 'open';
    }
  }
  return listens;
}

/** Only the pods behind `tested` are inspected. */
export async function observeTraffic(
  cluster: SourceCluster,
  contents: ClusterContents,
  tested: readonly Service[],
  signal?: AbortSignal,
): Promise<ObservedTraffic> {
  const reader = readerOf(cluster, contents, signal);
  const services = tested.filter(({ spec }) => spec.selector);
  const ready = contents.runningPods.filter(({ pod }) => isReady(pod));
  const createdAt = ({ metadata }: Pod) => metadata.creationTimestamp ?? '';
  // The newest pod of each workload is the likeliest to have its current template.
  const byAge = ready.toSorted((a, b) => createdAt(a.pod).localeCompare(createdAt(b.pod)));
  const samples = new Map(byAge.map(({ owner, pod }) => [keyOf(owner), pod]));
  const listens = await Promise.all(
    [...samples].map(async ([key, pod]) => [key, await observePorts(reader, pod, services)] as const),
  );
  signal?.throwIfAborted();
  return { services: ofKind(contents.objects, 'Service').map(nameOf), listens: new Map(listens) };
}
