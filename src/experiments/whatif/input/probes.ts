// Predicts what the kubelet's probes make of a simulated container, whose probes fail until its start-up time is over.
// Times are in ms since the container started. A simulated sidecar serves at once, so its probes do not count.

import type { PodSpec, Probe } from '../../../kubernetes/api/generated/types.ts';

/** Probes run at whole seconds, so a start-up time half-way between cannot race with one. */
export const probeMarginMs = 500;

const delayOf = ({ initialDelaySeconds }: Probe) => (initialDelaySeconds ?? 0) * 1000;
const periodOf = ({ periodSeconds }: Probe) => (periodSeconds || 10) * 1000;

/** The probes that keep the pod from becoming Ready. */
export const gatingProbes = (spec: PodSpec): Probe[] =>
  spec.containers
    .flatMap(({ startupProbe, readinessProbe }) => [startupProbe, readinessProbe])
    .filter((probe) => probe !== undefined);

/** When the second attempt of each of those probes is over. */
export const secondProbesDoneMs = (spec: PodSpec): number =>
  Math.max(0, ...gatingProbes(spec).map((probe) => delayOf(probe) + periodOf(probe)));

function passesAt(probe: Probe, activeFrom: number, startupMs: number): number {
  const first = Math.max(activeFrom, delayOf(probe));
  const failures = Math.max(0, Math.ceil((startupMs - first) / periodOf(probe)));
  const furtherSuccesses = (probe.successThreshold || 1) - 1;
  return first + (failures + furtherSuccesses) * periodOf(probe);
}

/** When the pod becomes Ready. */
export function readyAt(spec: PodSpec, startupMs: number): number {
  const times = spec.containers.map(({ startupProbe, readinessProbe }) => {
    const started = startupProbe ? passesAt(startupProbe, 0, startupMs) : 0;
    return readinessProbe ? passesAt(readinessProbe, started, startupMs) : started;
  });
  return Math.max(...times);
}

/** The start-up time that the author of the readiness probes expects. */
export const longestReadinessDelay = (spec: PodSpec): number =>
  Math.max(...spec.containers.map(({ readinessProbe }) => delayOf(readinessProbe ?? {})));

/** The longest start-up time at which no startup or liveness probe kills a container. */
export function longestSafeStartup(spec: PodSpec): number {
  const limits = spec.containers.map(({ startupProbe, livenessProbe }) => {
    const probe = startupProbe ?? livenessProbe;
    if (!probe) return Number.POSITIVE_INFINITY;
    const lastChance = delayOf(probe) + ((probe.failureThreshold || 3) - 1) * periodOf(probe);
    return Math.max(0, lastChance - probeMarginMs);
  });
  return Math.min(...limits);
}
