// The Multi-Attach error message. Upstream: operationexecutor and the reconciler's reportMultiAttachError.

import type { Pod } from '../../api/generated/types.ts';

/** `blockingPods` are the pods using the volume on other nodes. Those in other namespaces are counted, not named. */
export function multiAttachMessage(volume: string, pod: Pod, blockingPods: readonly Pod[]): string {
  const head = `Multi-Attach error for volume "${volume}" `;
  if (blockingPods.length === 0)
    return `${head}Volume is already exclusively attached to one node and can't be attached to another`;
  const named = blockingPods.filter(({ metadata }) => metadata.namespace === pod.metadata.namespace);
  const hidden = blockingPods.length - named.length;
  const names = named.map(({ metadata }) => metadata.name).join(', ');
  if (hidden === 0) return `${head}Volume is already used by pod(s) ${names}`;
  if (named.length === 0) return `${head}Volume is already used by ${hidden} pod(s) in different namespaces`;
  return `${head}Volume is already used by pod(s) ${names} and ${hidden} pod(s) in different namespaces`;
}
