// How long Kubernetes may leave a pod as it is and still act on it afterwards. These are upper bounds: they cost time
// only if the pod never changes again.

import type { Node, Pod } from '../../api/generated/types.ts';
import { timingAnnotations } from '../../api/helpers/simulated-timing.ts';
import { parseDuration, parseTime } from '../../api/time.ts';
import { maxRestarts } from '../../controllers/shared/pods.ts';
import { secondsOnNode, untilEviction } from '../../controllers/tainteviction/toleration.ts';
import { containerDelayMs } from '../simulation/settle.ts';

/** Simulated containers behave the same at each start, so one that has failed this often will not recover. */
const maxStarts = 3;
/** Covers the back-off before the last of those starts, and the kubelet's retry of a mount. */
const startMarginMs = 45_000;
const imageFailures = ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'];

export const timeOf = (timestamp: string | undefined): number => parseTime(timestamp ?? '') ?? 0;

/** Whether a pod that does not work will never do so. */
export function cannotStart(pod: Pod): boolean {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const lacksImage = [...initContainerStatuses, ...containerStatuses].some(({ state }) =>
    imageFailures.includes(state?.waiting?.reason ?? ''),
  );
  return lacksImage || maxRestarts(pod) >= maxStarts;
}

/** The longest time between two status changes of a pod that is starting. */
export function startupBoundMs({ metadata, spec }: Pod): number {
  const simulated = Object.values(timingAnnotations).map(
    (name) => parseDuration(metadata.annotations?.[name] ?? '') ?? 0,
  );
  const delays = [...(spec.initContainers ?? []), ...spec.containers].map(containerDelayMs);
  // A container that fails its liveness probe may use its grace period.
  const graceMs = (spec.terminationGracePeriodSeconds ?? 0) * 1000;
  return [...simulated, ...delays].reduce((total, ms) => total + ms, graceMs + startMarginMs);
}

/** The time at which the node's NoExecute taints evict the pod, or undefined if it tolerates them for ever. */
export function evictionTime({ metadata, spec }: Pod, node: Node, now: number): number | undefined {
  const wait = untilEviction(
    node.spec?.taints ?? [],
    (taint) => secondsOnNode(spec.tolerations, taint),
    (taint) => now - Math.max(timeOf(taint.timeAdded), timeOf(metadata.creationTimestamp)),
  );
  return wait === undefined ? undefined : now + wait;
}
