// Accumulates the autoscaler's reports, and chooses the Revision to chart.

import type { AutoscalerReport, AutoscalerSample } from '../../../addons/knative-serving/api/autoscaler-report.ts';

const maxSamples = 600;

export const keyOf = ({ namespace, revision }: AutoscalerReport): string => `${namespace}/${revision}`;

/** Appends new samples to the known ones. Revisions that are no longer reported are dropped. */
export function mergeReports(
  known: readonly AutoscalerReport[],
  latest: readonly AutoscalerReport[],
): AutoscalerReport[] {
  const histories = new Map(known.map((report) => [keyOf(report), report.history]));
  return latest
    .map((report) => {
      const first = report.history[0]?.time ?? Number.POSITIVE_INFINITY;
      const earlier = histories.get(keyOf(report))?.filter(({ time }) => time < first) ?? [];
      return { ...report, history: [...earlier, ...report.history].slice(-maxSamples) };
    })
    .sort((a, b) => keyOf(a).localeCompare(keyOf(b)));
}

/** The `since` of the next request. It overlaps, because another Revision may be sampled in the same millisecond. */
export const nextSince = (reports: readonly AutoscalerReport[]): number =>
  Math.max(0, ...reports.map(({ history }) => (history.at(-1)?.time ?? 0) - 1));

/**
 * The Revision with the most load. The `current` one counts double, so that an even traffic split does not make the
 * chart alternate, and it stays once all are idle.
 */
export function busiest(reports: readonly AutoscalerReport[], current?: string): AutoscalerReport | undefined {
  const weight = (report: AutoscalerReport) => (keyOf(report) === current ? 2 : 1);
  const load = (report: AutoscalerReport) => (report.history.at(-1)?.panic ?? 0) * weight(report);
  const lastActive = ({ history }: AutoscalerReport) => history.findLast(({ stable }) => stable > 0)?.time ?? 0;
  return reports.toSorted((a, b) => load(a) - load(b) || weight(a) - weight(b) || lastActive(a) - lastActive(b)).at(-1);
}

/** A sample and the period for which it holds. */
export interface Span {
  from: number;
  to: number;
  sample: AutoscalerSample;
}

/** A longer silence, except at zero pods, means that the autoscaler was down. */
const maxGapMs = 10_000;

export function spansBetween(history: readonly AutoscalerSample[], start: number, end: number): Span[] {
  const spans: Span[] = [];
  for (const [i, sample] of history.entries()) {
    const expires = sample.desired + sample.ready === 0 ? end : sample.time + maxGapMs;
    const from = Math.max(start, sample.time);
    const to = Math.min(end, expires, history[i + 1]?.time ?? end);
    if (from <= to) spans.push({ from, to, sample });
  }
  return spans;
}

/** Splits spans into runs without gaps. */
export function contiguous(spans: readonly Span[]): { from: number; to: number; spans: Span[] }[] {
  const runs: ReturnType<typeof contiguous> = [];
  for (const span of spans) {
    const last = runs.at(-1);
    if (last?.to === span.from) {
      last.spans.push(span);
      last.to = span.to;
    } else runs.push({ from: span.from, to: span.to, spans: [span] });
  }
  return runs;
}
