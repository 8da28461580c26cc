// The words of a report, which the command, the library and the page share.

import { pluralize } from '../../../base/lib/pluralize.ts';
import { type Fault, tokenOf } from '../faults.ts';
import type { Coverage, Failure, Progress, Report } from '../report.ts';
import { changeText, faultNames, faultText, lastChangeOf } from './fault-text.ts';
import { differenceText, violationText, withoutFaults } from './violation-text.ts';

/** The report's data has more. */
const maxDifferences = 4;

const number = (count: number) => count.toLocaleString('en');
const schedules = (count: number) => `${number(count)} ${count === 1 ? 'schedule' : 'schedules'}`;
export const seconds = (ms: number) => `${ms < 10_000 ? Number((ms / 1000).toFixed(1)) : Math.round(ms / 1000)} s`;
const sum = (levels: Coverage[], key: keyof Coverage) => levels.reduce((total, level) => total + level[key], 0);

export const progressText = ({ faults, tried, total }: Progress): string =>
  `Trying ${pluralize(faults, 'fault')}: ${number(tried)} of ${schedules(total)}`;

/** Continues a sentence that has named the change of the first fault. It names each later one that matters. */
function faultsText(faults: readonly Fault[], made: readonly string[]): string {
  let named = faults[0]!.change;
  const parts = faults.map((fault) => {
    const when = fault.change > named ? `after ${changeText(made, fault.change)} it ` : '';
    named = Math.max(named, lastChangeOf(fault));
    return when + faultText(fault, made);
  });
  if (made.length > named) parts.push(`the user goes on to ${changeText(made, made.length)}`);
  return parts.join(', and then ');
}

/** For a search that the user stopped, which has no report. */
export function stoppedText(progress: Progress | undefined): string {
  if (!progress) return 'Stopped before any fault was tried.';
  const { faults, tried, total } = progress;
  return `Stopped after ${number(tried)} of ${schedules(total)} with ${pluralize(faults, 'fault')}. The rest may still fail.`;
}

/** What the faults were, and what went wrong. */
export function failureSentences({ faults, violation }: Failure, changes: readonly string[]): [string, string] {
  const made = changes.slice(0, violation.change);
  const first = changeText(made, (faults[0] ?? violation).change);
  const when = first ? `After ${first}` : 'At its start';
  const what = faults.length > 0 ? faultsText(faults, made) : 'fails without any fault';
  return [`${when}, the program ${what}.`, violationText(violation, faults.length)];
}

/** The differences beside the one that the failure's sentences name. */
export function otherDifferences({ faults, violation }: Failure): string[] {
  if (violation.type !== 'differentState') return [];
  return violation.differences
    .slice(1, maxDifferences)
    .map((each) => differenceText(each, withoutFaults(faults.length)));
}

export function headline({ result, failure, repeated }: Report): string {
  if (failure)
    return `Failure with ${failure.faults.length === 0 ? 'no fault' : pluralize(failure.faults.length, 'fault')}`;
  if (result === 'inconclusive') return 'Inconclusive';
  return repeated ? 'This run passes' : 'Nothing found';
}

const unconfirmedText = (runs: Report['unconfirmed']) =>
  `Failed once, but not when repeated: ${runs.map(tokenOf).join(', ')}.`;

function repetitionText({ result, repeated, failure, unconfirmed }: Report): string {
  if (failure?.faults.length === 0 && failure.token !== repeated) return `No fault of the run ${repeated} was needed.`;
  if (!failure && unconfirmed.length > 0) return unconfirmedText(unconfirmed);
  if (result !== 'inconclusive') return `Only the run ${repeated} was tried.`;
  return `The run ${repeated} did not repeat, so the program or the changes differ from those that it came from. Search again.`;
}

function searchText({ result, coverage, maxFaults, budgetMs, elapsedMs }: Report): string {
  const last = coverage.at(-1);
  if (!last) return 'No fault was tried.';
  if (result === 'failure')
    return `Found among the first ${schedules(sum(coverage, 'tried'))}, in ${seconds(elapsedMs)}.`;
  const passed = (levels: Coverage[]) => schedules(sum(levels, 'tried') - sum(levels, 'missed'));
  if (last.tried === last.total && sum(coverage, 'tried') === sum(coverage, 'missed')) return 'No fault occurred.';
  if (last.tried === last.total)
    return `Tried all ${passed(coverage)} with up to ${pluralize(maxFaults, 'fault')}, in ${seconds(elapsedMs)}.`;
  const complete = coverage.slice(0, -1);
  const ended = `The budget of ${seconds(budgetMs)} ended after ${number(last.tried)} of ${schedules(last.total)} with ${pluralize(last.faults, 'fault')}`;
  if (complete.length === 0 && last.tried === 0)
    return `The budget of ${seconds(budgetMs)} ended before the first of ${schedules(last.total)}.`;
  if (complete.length === 0) return `${ended}, none of which failed.`;
  return `${ended}. Neither those nor the ${passed(complete)} with fewer faults failed.`;
}

/** Sentences that say exactly what was covered. */
export function coverageSentences(report: Report): string[] {
  if (report.repeated) return [repetitionText(report)];
  if (report.failure) return report.coverage.length > 0 ? [searchText(report)] : [];
  const { coverage, unconfirmed, varying, withoutFaults: leftOut = [] } = report;
  const [skipped, missed] = [sum(coverage, 'skipped'), sum(coverage, 'missed')];
  return [
    searchText(report),
    leftOut.length > 0 && `Not tried: ${leftOut.map((kind) => faultNames[kind]).join(', ')}.`,
    skipped > 0 && `Apart from these, it skips ${schedules(skipped)} that would only repeat another.`,
    missed > 0 && `Another ${number(missed)} could not occur, because the run did not reach the fault.`,
    unconfirmed.length > 0 && unconfirmedText(unconfirmed),
    varying.length > 0 && `Not compared, because they differ even without faults: ${varying.join(', ')}.`,
  ].filter((sentence) => sentence !== false);
}

/** The report without advice on flags, as lines. */
export function reportLines(report: Report): string[] {
  const { failure, changes } = report;
  if (!failure) return [`${headline(report)}.`, ...coverageSentences(report)];
  const others = otherDifferences(failure).map((text) => `  Also, ${text}.`);
  return [`${headline(report)}.`, ...failureSentences(failure, changes), ...others, ...coverageSentences(report)];
}
