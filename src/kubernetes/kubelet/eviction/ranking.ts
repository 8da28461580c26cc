// Eviction ranking and messages. Upstream: pkg/kubelet/eviction/helpers.go.
// Pods are ranked by whether usage exceeds requests, then by priority, then by the excess. PIDs have no requests, so
// for them priority comes first.

import type { Pod } from '../../api/generated/types.ts';
import { formatQuantity, quantityOf } from '../../api/quantity.ts';
import { amountOf, podRequests } from '../containers/resources.ts';
import { isCritical } from '../pods/pod.ts';
import type { ContainerUsage } from '../stats/usage.ts';

export type Scarce = 'memory' | 'ephemeral-storage' | 'pids';

/** Bytes, or processes. */
interface PodUsage {
  total: number;
  containers: ReadonlyMap<string, number>;
}

/** Each pod's usage of a resource, by pod UID. */
export function usageOf(
  stats: readonly (ContainerUsage & { name: string })[],
  resource: 'memory' | 'pids',
): Map<string, PodUsage> {
  const usage = new Map<string, PodUsage>();
  for (const { podUid, name, memoryWorkingSetBytes, processCount = 0 } of stats) {
    const used = resource === 'memory' ? memoryWorkingSetBytes : processCount;
    const { total = 0, containers = new Map() } = usage.get(podUid) ?? {};
    usage.set(podUid, { total: total + used, containers: new Map([...containers, [name, used]]) });
  }
  return usage;
}

/** Pods in the order in which they would be evicted. */
export function rankForEviction(pods: readonly Pod[], usage: ReadonlyMap<string, PodUsage>, resource: Scarce): Pod[] {
  const requested = (pod: Pod) => {
    if (resource === 'pids') return 0;
    const { memory, ephemeralStorage } = podRequests(pod);
    return resource === 'memory' ? memory : ephemeralStorage;
  };
  const excess = (pod: Pod) => (usage.get(pod.metadata.uid ?? '')?.total ?? 0) - requested(pod);
  const exceedsRequests = (pod: Pod) => resource === 'pids' || excess(pod) > 0;
  const priority = (pod: Pod) => pod.spec?.priority ?? 0;

  const evictable = pods.filter((pod) => !isCritical(pod));
  return evictable.sort((a, b) => {
    if (exceedsRequests(a) !== exceedsRequests(b)) return exceedsRequests(a) ? -1 : 1;
    return priority(a) - priority(b) || excess(b) - excess(a);
  });
}

export function evictionMessage(
  { spec }: Pod,
  resource: Scarce,
  used: ReadonlyMap<string, number>,
  threshold: number,
  available: number,
): string {
  const low = `The node was low on resource: ${resource}. Threshold quantity: `;
  if (resource === 'pids') return `${low}${Math.floor(threshold)}, available: ${available}. `;
  const amount = (bytes: number) => formatQuantity(quantityOf(Math.floor(bytes), 'BinarySI'));
  let message = `${low}${amount(threshold)}, available: ${amount(Math.floor(available / 1024) * 1024)}. `;
  for (const { name, resources } of [...(spec.initContainers ?? []), ...spec.containers]) {
    const request = amountOf(resources?.requests, resource);
    const usage = used.get(name) ?? 0;
    if (usage > request)
      message += `Container ${name} was using ${amount(usage)}, request is ${resources?.requests?.[resource] ?? '0'}, has larger consumption of ${resource}. `;
  }
  return message;
}
