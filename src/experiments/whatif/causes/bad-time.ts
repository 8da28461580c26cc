// When a column was as bad as its verdict says. What happened only at other times did not decide that verdict.

import { getOrInsert } from '../../../base/lib/maps.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { services } from '../../../kubernetes/client/index.ts';
import { objectKey } from '../experiment/workloads.ts';
import { keyOf } from '../scenario.ts';
import type { Evidence } from './evidence.ts';
import type { PodHistory } from './history.ts';
import { podsOf, type Subject } from './subject.ts';

/** In ms since the disruption. */
interface Period {
  from: number;
  to: number;
}

const never = Number.POSITIVE_INFINITY;

/** The periods in which fewer than `needed` of the pods worked. */
export function shortages(pods: readonly PodHistory[], needed: number): Period[] {
  const steps = new Map<number, number>([[0, 0]]);
  for (const { servingAt = never, readyAt = never, stoppedAt = never } of pods) {
    const workingAt = Math.max(servingAt, readyAt);
    if (workingAt >= stoppedAt) continue;
    steps.set(workingAt, (steps.get(workingAt) ?? 0) + 1);
    if (stoppedAt !== never) steps.set(stoppedAt, (steps.get(stoppedAt) ?? 0) - 1);
  }
  const times = [...steps.keys()].sort((a, b) => a - b);
  const periods: Period[] = [];
  let working = 0;
  for (const [index, from] of times.entries()) {
    working += steps.get(from)!;
    if (working < needed) periods.push({ from, to: times[index + 1] ?? never });
  }
  return periods;
}

export function podsOfColumn(evidence: Evidence): PodHistory[] {
  const { column, history, world } = evidence;
  if (column.kind !== 'Service') return podsOf(evidence, column);
  const service = world.all(services).find((each) => objectKey('Service', each) === keyOf(column));
  const selector = { matchLabels: service?.spec?.selector };
  return history.pods.filter(
    ({ pod: { metadata } }) => metadata.namespace === column.namespace && matches(selector, metadata.labels),
  );
}

function findBadPeriods(evidence: Evidence): Period[] {
  const { verdict, working, reducedSeconds } = evidence.outcome;
  const throughout = [{ from: 0, to: never }];
  if (verdict === 'stuck') return throughout;
  // Dead traffic has causes of its own.
  if (verdict !== 'down' && reducedSeconds === 0) return [];
  const periods = shortages(podsOfColumn(evidence), verdict === 'down' ? 1 : working.before);
  // A Service may not have used pods that worked, and their history does not show when.
  return periods.length > 0 ? periods : throughout;
}

const badPeriods = new WeakMap<Evidence, Period[]>();

/** Whether the column was down, or reduced if that is its verdict, at some time from `from` to `to`. */
export function overlapsBadTime({ evidence }: Subject, from: number, to = never): boolean {
  const periods = getOrInsert(badPeriods, evidence, () => findBadPeriods(evidence));
  return periods.some((period) => period.from <= to && from < period.to);
}
