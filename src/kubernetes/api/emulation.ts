// What the nodes, the controllers, the diagnoses and the page share about emulation: amd64 images under QEMU, and the
// time that emulation costs (docs/learning/time.md).

import { elapsedSince, type Instant } from '../../base/lib/async/date-steps.ts';
import type { Pod } from './generated/types.ts';
import { isStartingSlowly, slowStartOf } from './slow-start.ts';

/** The add-on, and its ConfigMap in kube-system, whose existence turns emulation on. */
export const emulationName = 'amd64-emulation';

export const emulatorImage = 'drydock.dev/qemu-x86_64';

/** Part of every error that emulation would prevent. */
export const emulationOff = `to run it under emulation: addons enable ${emulationName}`;

export const amd64Only = `the image is built for linux/amd64; these nodes are linux/386; ${emulationOff}`;

export const emulatorUnavailable = 'failed to set up the amd64 emulator';

/** The pod condition whose message lists the emulated containers. */
export const emulatedCondition = 'drydock.dev/Emulated';

export const emulatedMessage = (containers: string[]): string =>
  `containers that run under QEMU: [${containers.join(' ')}]`;

const bracketedNames = /\[(?<names>.+)\]/;

export function emulatedContainers({ status }: Pod): string[] {
  const message = status?.conditions?.find(({ type }) => type === emulatedCondition)?.message ?? '';
  return bracketedNames.exec(message)?.groups?.names?.split(' ') ?? [];
}

/**
 * How much longer a program takes to start on a Linux node than on real hardware, at the slow end: that of Python and
 * Node.js, whose code runs once and so is interpreted. It errs on that side because the allowance bounds mistakes. A
 * slow program does not slow its node's clock, because a `sleep` in the pod beside it would then be this much longer.
 */
export const emulationSlowdown = 100;
/** The further factor for an amd64 program. */
export const amd64Slowdown = 10;
/** The ms of computing, or of being throttled, that a container may use beyond what its failing probes allow. */
export const emulationAllowanceMs = 180_000;

/** The most containers that are assumed to share a node's CPU throughout their starts. */
const maxSharing = 4;

/** The longest slow start, in ms. It needs a limit because a node that has died leaves the condition True. */
const maxDuration = (pod: Pod): number =>
  emulationAllowanceMs * (emulatedContainers(pod).length > 0 ? amd64Slowdown : 1) * maxSharing;

/** Whether to keep waiting for the pod's slow start. This eventually becomes false, even if the node dies. */
export function awaitsSlowStart(pod: Pod, now: Instant): boolean {
  if (!isStartingSlowly(pod) || pod.metadata.deletionTimestamp) return false;
  const began = Date.parse(slowStartOf(pod)?.lastProbeTime ?? '');
  const isOverdue = elapsedSince(began, now) > maxDuration(pod);
  return !isOverdue;
}

/**
 * The ms by which to extend a deadline that has run from `since` until `now`: the time in that period in which any of
 * the pods was starting slowly.
 */
export function slowStartDelay(pods: Iterable<Pod>, since: number, now: Instant): number {
  // All times are relative to now.
  const timeOf = (date: number) => -elapsedSince(date, now);
  const starts = [...pods].flatMap((pod) => {
    const { status, lastProbeTime, lastTransitionTime } = slowStartOf(pod) ?? {};
    if (!lastProbeTime || !lastTransitionTime) return [];
    const began = timeOf(Date.parse(lastProbeTime));
    const isOngoing = status === 'True';
    const reportedEnd = isOngoing ? 0 : timeOf(Date.parse(lastTransitionTime));
    const ended = Math.min(began + maxDuration(pod), reportedEnd);
    return { began, ended };
  });
  let delay = 0;
  let countedUntil = timeOf(since);
  for (const { began, ended } of starts.sort((a, b) => a.began - b.began)) {
    delay += Math.max(0, ended - Math.max(began, countedUntil));
    countedUntil = Math.max(countedUntil, ended);
  }
  return delay;
}

/** The ms that count towards a deadline that has run from `since` until `now`. */
export const elapsedWithoutSlowStart = (pods: Iterable<Pod>, since: number, now: Instant): number =>
  elapsedSince(since, now) - slowStartDelay(pods, since, now);
