// Counts passed, failed, flaky and skipped tests in the JSON reports of Vitest and Playwright, and in plain output.

import { stripVTControlCharacters } from 'node:util';
import type { JSONReport, JSONReportSuite } from '@playwright/test/reporter';
import type { JsonTestResults } from 'vitest/node';

export interface Counts {
  passed: number;
  /** Each failed test, with the first lines of its error. */
  failures: string[];
  /** Each test that passed only on its rerun, with its first error. These also count as passed. */
  flaky: string[];
  /** The number of skipped tests, by reason. */
  skips: Record<string, number>;
}

function withError(name: string, error = ''): string {
  const lines = stripVTControlCharacters(error)
    .split('\n')
    .filter((line) => line.trim());
  return [name, ...lines.slice(0, 6).map((line) => `  ${line.trim().slice(0, 200)}`)].join('\n');
}

function addSkip({ skips }: Counts, reason: string): void {
  skips[reason] = (skips[reason] ?? 0) + 1;
}

export function countTests(report: Pick<JsonTestResults, 'testResults'> | JSONReport): Counts {
  const counts: Counts = { passed: 0, failures: [], flaky: [], skips: {} };
  const skip = (reason = 'no reason given') => addSkip(counts, reason);
  const fail = (name: string, error?: string) => counts.failures.push(withError(name, error));
  const visit = (suite: JSONReportSuite): void => {
    for (const { file, line, title, tests } of suite.specs) {
      for (const { status, annotations, results } of tests) {
        if (status === 'expected') counts.passed++;
        else if (status === 'skipped') skip(annotations.find(({ type }) => type === 'skip')?.description);
        else {
          const recovered = status === 'flaky' && results.at(-1)?.status === 'passed';
          const error = results.flatMap(({ errors }) => errors)[0]?.message;
          (recovered ? counts.flaky : counts.failures).push(withError(`${file}:${line}: ${title}`, error));
          if (recovered) counts.passed++;
        }
      }
    }
    suite.suites?.forEach(visit);
  };
  if ('suites' in report) report.suites.forEach(visit);
  else {
    for (const file of report.testResults) {
      if (file.message) fail(file.name, file.message);
      for (const { status, fullName, failureMessages } of file.assertionResults) {
        if (status === 'passed') counts.passed++;
        else if (status === 'failed') fail(`${file.name}: ${fullName}`, failureMessages?.[0]);
        else skip(/\[skipped: (.*?)\]/s.exec(fullName)?.[1]);
      }
    }
  }
  return counts;
}

/** Counts the output of scripts/lib/tally.ts. Undefined if the suite did not reach its closing line. */
export function countLines(output: string): Counts | undefined {
  const closing = [...output.matchAll(/^(\d+) passed, (\d+) failed/gm)].at(-1);
  if (!closing) return undefined;
  const named = [...output.matchAll(/^FAIL (.*)/gm)];
  const failures = Array.from({ length: Number(closing[2]) }, (_, i) => named[i]?.[1] ?? 'see the log');
  const counts: Counts = { passed: Number(closing[1]), failures, flaky: [], skips: {} };
  for (const [, reason = ''] of output.matchAll(/^skip .*? \((.*)\)$/gm)) addSkip(counts, reason);
  return counts;
}

/** The skips that --strict forbids: all except tests that do not apply, and those left to another tier. */
export function unexpectedSkips(counts: Counts | undefined, isRelease = false): string[] {
  const exempt = isRelease
    ? /^(not applicable:|runs in the full tier|runs with --exhaustive)/
    : /^(not applicable:|Docker tests:|runs in the release tier)/;
  return Object.keys(counts?.skips ?? {}).filter((reason) => !exempt.test(reason));
}
