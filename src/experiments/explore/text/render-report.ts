// The report of `explore` for a terminal, with the flags that the user may want next.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { shellQuote } from '../../../base/lib/shell-quote.ts';
import { paragraph, printable, type Screen, type Style, section, separated } from '../../whatif/text/terminal-text.ts';
import { tokenOf } from '../faults.ts';
import type { Failure, Report, Violation } from '../report.ts';
import { defaults, type SearchOptions } from '../search.ts';
import { failureLog } from './log-text.ts';
import { reportLines, seconds } from './report-text.ts';

const styles: Record<Report['result'], Style> = { 'nothing found': 'green', failure: 'red', inconclusive: 'yellow' };

/** A sentence, and the flags that it introduces. */
type Advice = [text: string, ...flags: string[]];

export const budgetText = ({ maxFaults = defaults.maxFaults, budgetMs = defaults.budgetMs }: SearchOptions): string =>
  `Trying every schedule with up to ${pluralize(maxFaults, 'fault')}, within a budget of ${seconds(budgetMs)}.`;

/** An exclusion has no namespace, and a colon would end its name. */
function exclusionOf(object: string, field: string): string {
  const kindAndName = object.split('/').slice(-2).join('/').replaceAll(':', '*');
  return `--exclude=${shellQuote(`${kindAndName}:${field}`)}`;
}

function exclusionAdvice(violation: Violation): Advice[] {
  if (violation.type === 'endlessWrites' && violation.field)
    return [['If this field is meant to keep changing, add:', exclusionOf(violation.object, violation.field)]];
  const [first] = violation.type === 'differentState' ? violation.differences : [];
  return first?.type === 'field' ? [['If this field may differ, add:', exclusionOf(first.object, first.field)]] : [];
}

/** Only a command has a log, and only in real time can a wait be too short. */
function patienceAdvice({ log, violation: { type } }: Failure): Advice[] {
  const mayBeLate = log && (type === 'differentState' || type === 'stuckDeletion');
  return mayBeLate
    ? [['If the command would still have retried, raise --quiet-period above a tenth of its backoff.']]
    : [];
}

/** Extrapolates from the runs so far, with a margin. Undefined if there are too few of them. */
function neededMinutes({ coverage, elapsedMs }: Report): number | undefined {
  const tried = coverage.reduce((sum, level) => sum + level.tried, 0);
  const total = coverage.reduce((sum, level) => sum + level.total, 0);
  return tried < 10 ? undefined : Math.ceil((1.5 * elapsedMs * total) / tried / 60_000);
}

function budgetAdvice(report: Report): Advice[] {
  const last = report.coverage.at(-1);
  if (!last || last.tried === last.total) return [];
  const minutes = Math.max(neededMinutes(report) ?? defaults.budgetMs / 60_000, Math.ceil(report.budgetMs / 30_000));
  // The size of a further level is unknown until this one is complete.
  const faults = last.faults < report.maxFaults ? `--faults=${last.faults} ` : '';
  const longer: Advice = [
    `To finish the schedules with ${pluralize(last.faults, 'fault')}, use:`,
    `${faults}--budget=${minutes}m`,
  ];
  if (last.faults === 1) return [longer];
  return [longer, ['For a shorter search that finishes, use:', `--faults=${last.faults - 1}`]];
}

function adviceOf(report: Report): Advice[] {
  const { failure, repeated, unconfirmed } = report;
  if (failure) {
    const replay: Advice = ['To see this run step by step, add:', `--replay=${failure.token}`];
    return [...exclusionAdvice(failure.violation), ...patienceAdvice(failure), ...(repeated ? [] : [replay])];
  }
  if (repeated) return [];
  const retries = unconfirmed.map((schedule) => `--replay=${tokenOf(schedule)}`);
  const retry: Advice = ['To try such a run again, add:', ...retries];
  return [...budgetAdvice(report), ...(retries.length > 0 ? [retry] : [])];
}

export function renderReport(report: Report, screen: Screen): string {
  const [headline = '', ...sentences] = reportLines(report);
  const body = sentences.flatMap((text) => paragraph(text, screen, { indent: text.length - text.trimStart().length }));
  // A flag is never wrapped, so that it can be copied.
  const advice = adviceOf(report).flatMap(([text, ...flags]) => [
    ...paragraph(text, screen),
    ...flags.map((flag) => `  ${printable(flag)}`),
  ]);
  const title = paragraph(headline, screen, { style: styles[report.result] });
  const log = report.failure ? failureLog(report.failure).map(printable) : [];
  return `${separated([[...title, ...body], section('The end of its log:', log, screen), advice]).join('\n')}\n`;
}
