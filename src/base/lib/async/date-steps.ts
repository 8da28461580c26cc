// Separates the date from elapsed time, as Go's wall and monotonic clocks do. After the computer has withheld time from
// the cluster, the date steps forward to the real one, but no time elapses: see docs/learning/time.md.
//
// Use `clock.now()` for timestamps, `monotonic` for durations and deadlines, and `since` for the time that has elapsed
// since a timestamp.

/** The dates that a step skipped, in ms since the epoch. */
export interface DateStep {
  from: number;
  to: number;
}

/** A date, with the steps that led to it in ascending order. */
export interface Instant {
  date: number;
  steps?: readonly DateStep[] | undefined;
}

/** How a clock's date follows the real one. */
export interface TimeSync {
  readonly steps: readonly DateStep[];
  /** Calls back after each step. Returns a function that unsubscribes. */
  onStep(callback: () => void): () => void;
  /** The date outside the cluster. */
  realDate(): number;
}

export interface DateSource {
  /** The date: milliseconds since the Unix epoch, on the cluster's clock. Never goes back within one process. */
  now(): number;
  /** Absent if the date never steps. */
  readonly timeSync?: TimeSync | undefined;
}

const maxSteps = 200;

export const instantOf = (clock: DateSource): Instant => ({ date: clock.now(), steps: clock.timeSync?.steps });

/** The ms that the steps skipped between two dates, or in all. */
export function skippedMs(steps: readonly DateStep[] = [], start = -Infinity, end = Infinity): number {
  let total = 0;
  for (const { from, to } of steps) {
    const overlap = Math.min(to, end) - Math.max(from, start);
    total += Math.max(0, overlap);
  }
  return total;
}

/** A reading in ms that advances as the clock's timers do. Only differences between readings have a meaning. */
export const monotonic = (clock: DateSource): number => clock.now() - skippedMs(clock.timeSync?.steps);

/** The ms that elapsed from `date` until `now`. 0 for a later date, such as one from a process that stepped first. */
export const elapsedSince = (date: number, now: Instant): number =>
  Math.max(0, now.date - date - skippedMs(now.steps, date, now.date));

export const since = (clock: DateSource, date: number): number => elapsedSince(date, instantOf(clock));

/** The inverse of `elapsedSince`. */
export function dateBefore(milliseconds: number, { date, steps = [] }: Instant): number {
  let result = date - milliseconds;
  for (const { from, to } of steps.toReversed()) {
    const crossesStep = result < to && from < date;
    if (crossesStep) result -= Math.min(to, date) - from;
  }
  return result;
}

/** The date by which `milliseconds` will have elapsed since `start`, if there is no further step. */
export const dateAfter = (start: number, milliseconds: number, now: Instant): number =>
  start + milliseconds + skippedMs(now.steps, start, now.date);

/** What a certificate or token is checked against. One that is valid from `realDate` on is valid already. */
export interface ValidationDates {
  now: number;
  realDate?: number | undefined;
}

export const validationDates = (clock: DateSource): ValidationDates => ({
  now: clock.now(),
  realDate: clock.timeSync?.realDate(),
});

/** A date that has passed for the cluster and for the outside world, from which a certificate for both can be valid. */
export const earliestDate = (clock: DateSource): number =>
  Math.min(clock.now(), clock.timeSync?.realDate() ?? Infinity);

export const isNotYetValid = (notBefore: number, { now, realDate = now }: ValidationDates): boolean =>
  notBefore > Math.max(now, realDate);

/**
 * Appends a step. Beyond a limit, one is merged into its successor: the one that leaves the shortest gap for its age.
 * Time elapsed since a date in that gap is then underestimated, by less than the gap.
 */
export function withStep(steps: readonly DateStep[], step: DateStep): DateStep[] {
  const all = [...steps, step];
  if (all.length <= maxSteps) return all;
  const gapAfter = (i: number) => (i < 0 ? Infinity : all[i + 1]!.from - all[i]!.to);
  const costs = steps.map((_, i) => {
    const mergedGap = gapAfter(i - 1) + gapAfter(i);
    const age = steps.length - i;
    return mergedGap / age;
  });
  const cheapest = costs.indexOf(Math.min(...costs));
  const merged = { from: all[cheapest]!.from + gapAfter(cheapest), to: all[cheapest + 1]!.to };
  return all.toSpliced(cheapest, 2, merged);
}
