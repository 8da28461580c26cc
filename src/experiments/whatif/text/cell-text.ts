// The words of one cell of the table.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { type Cell, cellFails, type Outcome, type Variant, type Verdict } from '../report.ts';

export const verdictText = (verdict: Verdict): string => (verdict === 'neverSettles' ? 'never settles' : verdict);

/** Such as "reduced", "stays reduced", "down 42 s", "stays down" or "stuck". A missing outcome is unaffected. */
export function cellText(outcome: Outcome | undefined): string {
  if (outcome?.verdict === 'reduced' && outcome.staysReduced) return 'stays reduced';
  if (outcome?.verdict !== 'down') return verdictText(outcome?.verdict ?? 'unaffected');
  if (outcome.staysDown) return 'stays down';
  return outcome.downSeconds < 1 ? 'down <1 s' : `down ${outcome.downSeconds} s`;
}

/** Why a reduced cell fails, such as "from 10 pods to 2". */
export function dropText(outcome: Outcome): string | undefined {
  if (outcome.verdict !== 'reduced' || !cellFails(outcome)) return undefined;
  if (outcome.hasDeadTrafficAtStart) return 'some requests fail';
  if (outcome.working.fewest === outcome.working.before) return 'loses its Pending pods';
  return `from ${pluralize(outcome.working.before, 'pod')} to ${outcome.working.fewest}`;
}

/** "42 s", or "without end". */
export const deadTrafficDuration = ({ deadTrafficSeconds, deadTrafficStays }: Outcome): string =>
  deadTrafficStays ? 'without end' : `${deadTrafficSeconds} s`;

export const deadTrafficText = (outcome: Outcome): string | undefined =>
  outcome.deadTrafficSeconds > 0 ? `dead traffic ${deadTrafficDuration(outcome)}` : undefined;

/** For a missing cell in a column that `failsFromStart`. */
export const notJudgedText = 'not judged';

const worstPlacement = {
  name: 'worst placement',
  meaning: 'only if the pods are on the disrupted nodes, which no seed had, but no required rule prevents',
};
const slowStart = {
  name: 'slow start-up',
  meaning: 'only if containers need the longer start-up time, which nothing in the manifest rules out',
};

/** Undefined for a seed. */
export function variantWords({ packing, isSlowStart }: Variant): { name: string; meaning: string } | undefined {
  if (packing) return worstPlacement;
  return isSlowStart ? slowStart : undefined;
}

/** What the verdict depends on, if not every seed had it. */
export function conditionText(cell: Cell, seeds: number): string | undefined {
  const ofSeeds =
    cell.seedsWithVerdict < (cell.seedsTried ?? seeds) ? `${cell.seedsWithVerdict} of ${seeds} seeds` : undefined;
  return variantWords(cell)?.name ?? ofSeeds;
}

/** The verdict with the pods where they are in the learner's cluster, if it differs from the worst. */
export function currentPlacementText({ verdict, currentPlacement, isSlowStart }: Cell): string | undefined {
  if (!currentPlacement || isSlowStart || currentPlacement.verdict === verdict) return undefined;
  return `as placed now: ${cellText(currentPlacement)}`;
}

/** The verdict together with any dead traffic: "reduced, dead traffic 42 s". */
export function outcomeText(outcome: Outcome | undefined): string {
  const deadTraffic = outcome && deadTrafficText(outcome);
  return deadTraffic ? `${cellText(outcome)}, ${deadTraffic}` : cellText(outcome);
}
