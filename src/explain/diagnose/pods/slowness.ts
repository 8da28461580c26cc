// Emulation and a busy computer as causes: slow starts, and timeouts that Drydock cannot extend
// (docs/learning/time.md).

import { emulationSlowdown, slowStartDelay } from '../../../api/emulation.ts';
import type { Pod } from '../../../api/generated/types.ts';
import type { CpuInterval } from '../../../cri/inspection.ts';
import { elapsedSince, type Instant } from '../../../lib/async/date-steps.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { type Finding, finding } from '../../explanation.ts';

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
export const wasStartingSlowly = (pod: Pod, { from, to }: Period): boolean =>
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

/** Whether the pod is known to have hardly used the CPU. */
export const wasIdle = async (reader: ClusterReader, pod: Pod, period: Period): Promise<boolean> =>
  ((await cpuDuring(reader, pod, period))?.most ?? 1) < maxIdleShare;

const maxInspectedPods = 4;
const slowdownToleranceMs = 1000;

/** Why a timeout expired at the end of `period`, if one of `pods` or the computer was slow in that period. */
export async function slownessDuring(
  reader: ClusterReader,
  pods: readonly Pod[],
  period: Period,
): Promise<Finding | undefined> {
  const cause = (text: string, advice: string) => ({ ...finding(`Likely cause: ${text}`, advice), transient: true });
  const raise = "Drydock does not extend a program's own timeouts. Try again, or raise that timeout for this cluster.";
  let isMeasured = false;
  for (const pod of pods.slice(0, maxInspectedPods)) {
    const cpu = await cpuDuring(reader, pod, period);
    const name = `the pod ${pod.metadata.name}`;
    isMeasured ||= cpu !== undefined;
    if (wasStartingSlowly(pod, period) && !(await wasIdle(reader, pod, period))) {
      return cause(`${name} was starting slowly because its node is emulated.`, raise);
    }
    if (!cpu || cpu.least < minComputingShare) continue;
    if (cpu.wasThrottled) {
      return cause(
        `${name} was computing in that time, and was mostly throttled at its CPU limit.`,
        'Raise resources.limits.cpu, and check the code for an endless loop.',
      );
    }
    return cause(
      `${name} was computing in that time. That is an endless loop, or work that takes up to ${emulationSlowdown} times as long on an emulated node as on a real one.`,
      'Check that the code ends. If it does, raise that timeout for this cluster.',
    );
  }

  // A busy computer slows a Linux node's timers along with its programs.
  const { slowedAt = -Infinity } = reader;
  if (!isMeasured && slowedAt >= period.from && slowedAt <= period.to + slowdownToleranceMs) {
    return cause(
      'this computer was too busy to keep up with the cluster.',
      'Try again, and close other programs if it happens again.',
    );
  }
  return undefined;
}
