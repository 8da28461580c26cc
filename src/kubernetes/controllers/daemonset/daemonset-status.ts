// The status of a DaemonSet, counted over the nodes. Upstream: pkg/controller/daemon updateDaemonSetStatus.

import type { DaemonSetStatus } from '../../api/generated/types.ts';
import { isPodAvailable, isPodReady } from '../shared/pods.ts';
import { isUpdated } from './daemon-pod.ts';
import type { View } from './placement.ts';

/** @param observed whether this reconcile acted on the current generation */
export function calculateStatus(view: View, observed: boolean): DaemonSetStatus {
  const { set, nodes, fits, podsByNode, hash, now } = view;
  const { status: before, metadata } = set;
  const counts = { desired: 0, current: 0, misscheduled: 0, ready: 0, updated: 0, available: 0 };
  for (const node of nodes) {
    // During a surge, the oldest pod represents the node.
    const [pod] = podsByNode.get(node.metadata.name) ?? [];
    if (!fits.get(node.metadata.name)?.run) {
      if (pod) counts.misscheduled++;
      continue;
    }
    counts.desired++;
    if (!pod) continue;
    counts.current++;
    if (isPodReady(pod)) counts.ready++;
    if (isPodAvailable(pod, set.spec.minReadySeconds ?? 0, now)) counts.available++;
    if (isUpdated(set, pod, hash)) counts.updated++;
  }
  return {
    ...before,
    currentNumberScheduled: counts.current,
    desiredNumberScheduled: counts.desired,
    numberMisscheduled: counts.misscheduled,
    numberReady: counts.ready,
    updatedNumberScheduled: counts.updated,
    numberAvailable: counts.available,
    numberUnavailable: counts.desired - counts.available,
    observedGeneration: observed ? metadata.generation : before?.observedGeneration,
  };
}

/** The API server omits zero counts. */
export function statusEqual(a: DaemonSetStatus | undefined, b: DaemonSetStatus): boolean {
  const fields = [
    'currentNumberScheduled',
    'desiredNumberScheduled',
    'numberMisscheduled',
    'numberReady',
    'updatedNumberScheduled',
    'numberAvailable',
    'numberUnavailable',
    'observedGeneration',
  ] as const;
  return fields.every((field) => (a?.[field] ?? 0) === (b[field] ?? 0));
}
