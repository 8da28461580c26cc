// Emulation and a busy computer as causes: slow starts, and timeouts that Drydock cannot extend
// (docs/learning/time.md).

import { elapsedSince, type Instant } from '../../../base/lib/async/date-steps.ts';
import { slowStartDelay } from '../../../kubernetes/api/emulation.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { CpuInterval } from '../../../kubernetes/cri/inspection.ts';
import type { Cause } from '../../causes/cause.ts';
import { argsOf, type ClusterReader, keyOf } from '../../cluster-reader.ts';
import { formatDuration } from '../../explanation.ts';
import { type Observation, record } from '../../observation.ts';
import { delayCauses } from './delay-causes.ts';

/** Follows a pod's name. */
export const startingSlowly = 'is starting slowly because its node is emulated';

export const slowStartFact =
  'Its probes, CPU limit and rollout deadlines allow for the time that emulation adds, so that is no reason to raise them.';

/** The ms since one of the pod's containers started, without the pod's slow start. NaN if it has not started. */
export function ageAfterSlowStart(pod: Pod, startedAt: string | undefined, now: Instant): number {
  const start = Date.parse(startedAt ?? '');
  return elapsedSince(start, now) - (slowStartDelay([pod], start, now) || 0);
}

/** Cluster ms. */
export interface Period {
  from: number;
  to: number;
}

const statedTimeout = /\b(?:timeout(?:=| of )|timed out after )(?<amount>[\d.]+) ?(?<milli>ms|milli)?/i;
const assumedTimeoutMs = 5000;

/** The time that a client waited before it printed `line`. Few clients say so, and most wait at least 5 s. */
export function periodBefore(to: number, line = ''): Period {
  const { amount, milli } = statedTimeout.exec(line)?.groups ?? {};
  const statedMs = Number(amount) * (milli ? 1 : 1000);
  return { from: to - (statedMs || assumedTimeoutMs), to };
}

/** Whether more than half of the period was part of the pod's slow start. */
const wasStartingSlowly = (pod: Pod, { from, to }: Period): boolean =>
  slowStartDelay([pod], from, { date: to }) > (to - from) / 2;

const minComputingShare = 0.5;
const maxIdleShare = 0.2;

/** The total ms of the intervals, each multiplied by its weight. */
const sum = (intervals: CpuInterval[], weight = (_: CpuInterval) => 1) =>
  intervals.reduce((total, each) => total + weight(each) * (each.to - each.from), 0);

/** Undefined if the history covers less than half of the period. */
function cpuShare(cpuHistory: readonly CpuInterval[], { from, to }: Period) {
  const duration = to - from;
  const around = cpuHistory.filter((each) => each.to > from && each.from < to);
  if (duration <= 0 || sum(around) < duration / 2) return undefined;

  const within = around.filter((each) => each.from >= from && each.to <= to);
  // Prefer the intervals that lie entirely within the period, if they cover at least a third of it.
  const used = sum(within) >= duration / 3 ? within : around;
  const busy = sum(used, (each) => each.busy);
  const throttled = sum(used, (each) => each.throttled);
  const length = Math.min(sum(used), duration);
  // The work of an interval that reaches beyond the period may have been done outside it.
  const outside = sum(used) - length;
  return { least: (busy - outside) / length, most: busy / length, wasThrottled: throttled > busy / 2 };
}

/** Bounds on the share of a period in which the pod's busiest container wanted the CPU. */
async function cpuDuring(reader: ClusterReader, pod: Pod, period: Period) {
  const containers = (await reader.inspect(pod))?.containers ?? [];
  const shares = containers
    .map(({ cpuHistory = [] }) => cpuShare(cpuHistory, period))
    .filter((share) => share !== undefined);
  return shares.sort((a, b) => b.most - a.most)[0];
}

function cpuRecord(pod: Pod, { from, to }: Period, share: number): Observation {
  const percent = Math.round(100 * Math.min(share, 1));
  const text = `Running or waiting for the CPU in ${percent}% of the ${formatDuration(to - from)} before the timeout.`;
  return record(pod, text, `kubectl top pod ${argsOf(pod)} --containers`);
}

/** The evidence that the pod hardly used the CPU, if there is any. */
export async function idleDuring(reader: ClusterReader, pod: Pod, period: Period): Promise<Observation | undefined> {
  const cpu = await cpuDuring(reader, pod, period);
  return cpu && cpu.most < maxIdleShare ? cpuRecord(pod, period, cpu.most) : undefined;
}

function slowStartRecord(pod: Pod, { from, to }: Period): Observation {
  const delay = formatDuration(slowStartDelay([pod], from, { date: to }));
  const text = `Its slow start covers ${delay} of the ${formatDuration(to - from)} before the timeout.`;
  return record(pod, text, `kubectl describe pod ${argsOf(pod)}`);
}

const maxInspectedPods = 4;
const slowdownToleranceMs = 1000;

/**
 * Why a timeout expired at the end of `period`, if one of `pods` or the computer was slow in that period. That is an
 * inference, except for the pods in `awaited`: those that the client is known to have waited for.
 */
export async function slownessDuring(
  reader: ClusterReader,
  pods: readonly Pod[],
  period: Period,
  awaited: readonly Pod[] = [],
): Promise<Cause | undefined> {
  let isMeasured = false;
  for (const pod of pods.slice(0, maxInspectedPods)) {
    const cpu = await cpuDuring(reader, pod, period);
    const delay = {
      object: keyOf(pod),
      basis: awaited.includes(pod) ? 'observed' : 'inferred',
      transient: true,
    } as const;
    isMeasured ||= cpu !== undefined;
    if (wasStartingSlowly(pod, period) && !(await idleDuring(reader, pod, period))) {
      return delayCauses.timeoutInSlowStart({ ...delay, evidence: [slowStartRecord(pod, period)] });
    }
    if (!cpu || cpu.least < minComputingShare) continue;
    const create = cpu.wasThrottled ? delayCauses.podWasThrottled : delayCauses.podWasComputing;
    return create({ ...delay, evidence: [cpuRecord(pod, period, cpu.least)] });
  }

  // A busy computer slows a Linux node's timers along with its programs.
  const { slowedAt = -Infinity } = reader;
  if (isMeasured || slowedAt < period.from || slowedAt > period.to + slowdownToleranceMs) return undefined;
  const slowed = record(undefined, `The cluster's clock was slowed down ${formatDuration(reader.now - slowedAt)} ago.`);
  return delayCauses.computerWasBusy({ evidence: [slowed], basis: 'inferred', transient: true });
}
