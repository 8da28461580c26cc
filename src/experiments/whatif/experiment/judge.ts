// Gives a column its verdict at the end of an experiment, and of its replay.

import { keyOf, type ObjectName } from '../scenario.ts';
import type { Cycle } from '../simulation/cycles.ts';
import type { RefusedEviction } from './evictions.ts';
import type { Meter, TrackedPod } from './meter.ts';
import type { Measurement } from './timeline.ts';

export interface Ending {
  meter: Meter;
  /** The keys of the workloads that fall short of their desired state. */
  stuck: ReadonlySet<string>;
  /** The keys of those from which an apply has removed pods. */
  scaledDown: ReadonlySet<string>;
  /** The pods that a drain could not evict. */
  unevicted: readonly Readonly<TrackedPod>[];
  /** Those that are still running. */
  cycles: readonly Cycle[];
}

export function unevictedPods(meter: Meter, refusals: readonly RefusedEviction[]): Readonly<TrackedPod>[] {
  const refused = new Set(refusals.map(({ namespace, pod }) => `${namespace}/${pod}`));
  return [...meter.pods.values()].filter(
    ({ pod: { metadata } }) => refused.has(`${metadata.namespace}/${metadata.name}`) && !metadata.deletionTimestamp,
  );
}

/** The cycles of a workload's pods, or of those that a Service selects. */
export const cyclesOf = (column: ObjectName, { meter, cycles }: Pick<Ending, 'meter' | 'cycles'>): Cycle[] =>
  cycles.filter(({ pod }) => meter.belongsTo(pod, keyOf(column)));

/** Pods that are never ready change nothing for a Service. */
export const neverSettles = (column: ObjectName, ending: Pick<Ending, 'meter' | 'cycles'>): boolean =>
  cyclesOf(column, ending).some(({ hasBeenReady }) => hasBeenReady || column.kind !== 'Service');

export function judge(column: ObjectName, ending: Ending): Measurement {
  const { meter, stuck, scaledDown, unevicted } = ending;
  const key = keyOf(column);
  const measured = meter.peek(key);
  if (neverSettles(column, ending)) return unsettled(measured);
  const isStuck = stuck.has(key) || unevicted.some(({ workload }) => workload === key);
  if (isStuck) return { ...measured, verdict: 'stuck' };
  return scaledDown.has(key) && measured.verdict === 'unaffected' ? { ...measured, verdict: 'reduced' } : measured;
}

/** For the row without disruptions. `outageMs` is how long a Service was observed that had no working endpoint at first. */
export function judgeAtStart(column: ObjectName, ending: Ending, outageMs: number | undefined): Measurement {
  const judged = judge(column, ending);
  if (judged.verdict === 'stuck') return { ...judged, staysDown: judged.staysDown || judged.working.before === 0 };
  if (judged.verdict === 'neverSettles' || outageMs === undefined) return judged;
  const staysDown = ending.meter.working(keyOf(column)) === 0;
  const downSeconds = staysDown ? 0 : Math.round(outageMs / 1000);
  return { ...judged, verdict: 'down', working: { before: 0, fewest: 0 }, downSeconds, staysDown };
}

/** It has no last state, and its durations would only show how many turns were simulated. */
export const unsettled = ({ working }: Measurement): Measurement => ({
  verdict: 'neverSettles',
  working,
  reducedSeconds: 0,
  downSeconds: 0,
  deadTrafficSeconds: 0,
  staysDown: false,
});
