// Derives launch and start-up times from the status of real pods. Timestamps have a resolution of one second, and a
// probe notices a started program only at its next period, so the program's own time is unknown. The values are chosen
// so that a simulated pod becomes Ready as long after its scheduling as the fastest real one did.

import type { Pod, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { slowStartOf } from '../../../kubernetes/api/slow-start.ts';
import { parseTime } from '../../../kubernetes/api/time.ts';
import { gatingProbes, longestSafeStartup, probeMarginMs, readyAt, secondProbesDoneMs } from './probes.ts';
import type { ObservedTiming } from './timing.ts';

const resolutionMs = 1000;
/** A pod that became Ready later than a Deployment's default progress deadline did so for the second time. */
const longestStartupMs = 600_000;
/** A longer wait for the containers was a fault that has been fixed, such as a missing ConfigMap. */
const faultySetupMs = 60_000;
/** A first start also waits for new volumes, which the simulation adds by itself, and for images that nodes then keep. */
const longestSetupMs = 3000;

/** When the first Unhealthy Event of each pod occurred, by UID. */
export type FirstProbeFailures = ReadonlyMap<string, number>;

const timeOf = (text: string | null | undefined): number => parseTime(text ?? '') ?? Number.NaN;

export const conditionTime = ({ status }: Pod, type: string): number =>
  timeOf(status?.conditions?.find((condition) => condition.type === type)?.lastTransitionTime);

export const hasRestarted = ({ status }: Pod): boolean =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ restartCount }) => restartCount > 0,
  );

const containersStartedAt = ({ status }: Pod): number =>
  Math.max(...(status?.containerStatuses ?? []).map(({ state }) => timeOf(state?.running?.startedAt)));

function initContainersMs({ status }: Pod): number {
  let total = 0;
  for (const { state } of status?.initContainerStatuses ?? []) {
    if (state?.terminated) total += timeOf(state.terminated.finishedAt) - timeOf(state.terminated.startedAt);
  }
  return total;
}

function launchOf(pod: Pod): number | undefined {
  if (hasRestarted(pod)) return undefined;
  const duration = containersStartedAt(pod) - conditionTime(pod, 'PodScheduled');
  const initMs = initContainersMs(pod);
  const isPlausible = duration >= 0 && duration - initMs <= faultySetupMs;
  return isPlausible ? Math.min(duration, initMs + longestSetupMs) : undefined;
}

/** Probes that fail during start-up do so from the first. Emulation hides those failures, so there it cannot tell. */
function hasFlapped(pod: Pod, failures: FirstProbeFailures): boolean {
  const firstFailure = failures.get(pod.metadata.uid ?? '');
  if (firstFailure === undefined || slowStartOf(pod)) return false;
  return firstFailure - containersStartedAt(pod) > secondProbesDoneMs(pod.spec) + resolutionMs;
}

/** The condition Ready also changes when the node misses its heartbeats, and ContainersReady does not. */
function timeToReadyOf(pod: Pod, failures: FirstProbeFailures): number | undefined {
  const duration = conditionTime(pod, 'ContainersReady') - containersStartedAt(pod);
  return duration >= 0 && duration <= longestStartupMs && !hasFlapped(pod, failures) ? duration : undefined;
}

/** Unnoticed faults and a busy computer only lengthen a sample. */
function shortest(samples: (number | undefined)[]): number | undefined {
  const known = samples.filter((sample) => sample !== undefined);
  return known.length > 0 ? Math.min(...known) : undefined;
}

/** The longest safe start-up time among those with which the pod becomes Ready closest to `observedMs`. */
function startupFor(spec: PodSpec, observedMs: number): number {
  const errorOf = (startupMs: number) => Math.abs(readyAt(spec, startupMs) - observedMs);
  const longest = Math.min(longestSafeStartup(spec), observedMs + probeMarginMs);
  let best = 0;
  for (let startupMs = probeMarginMs; startupMs <= longest; startupMs += resolutionMs) {
    const isTooLate = readyAt(spec, startupMs) > observedMs + resolutionMs;
    if (!isTooLate && errorOf(startupMs) <= errorOf(best)) best = startupMs;
  }
  return best;
}

/** `pods` have the workload's current template. Without a probe, the start-up time cannot be observed. */
export function observeTiming(pods: readonly Pod[], failures: FirstProbeFailures): ObservedTiming {
  const ready = pods.filter(isReady);
  const spec = ready[0]?.spec;
  if (!spec) return {};
  const launchMs = shortest(ready.map(launchOf));
  const timeToReady = shortest(ready.map((pod) => timeToReadyOf(pod, failures)));
  if (timeToReady === undefined || gatingProbes(spec).length === 0) return { launchMs };

  const startupMs = startupFor(spec, timeToReady);
  const remainderMs = timeToReady - readyAt(spec, startupMs);
  return { launchMs, startupMs, ...(remainderMs > 0 && { remainderMs }) };
}
