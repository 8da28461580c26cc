// Counts passed, failed, flaky and skipped tests in the JSON reports of Vitest and Playwright.

import { stripVTControlCharacters } from 'node:util';
import type { JSONReport, JSONReportSuite } from '@playwright/test/reporter';
import type { JsonTestResults } from 'vitest/reporters';

export interface Counts {
  passed: number;
  /** Each failed test, with the first lines of its error. */
  failures: string[];
  /** Each test that passed only on its rerun, with its first error. These also count as passed. */
  flaky: string[];
  /** The number of skipped tests, by reason. */
  skips: Map<string, number>;
}

function withError(name: string, error = ''): string {
  const lines = stripVTControlCharacters(error)
    .split('\n')
    .filter((line) => line.trim());
  return [name, ...lines.slice(0, 6).map((line) => `  ${line.trim().slice(0, 200)}`)].join('\n');
}

export function countTests(report: Pick<JsonTestResults, 'testResults'> | JSONReport): Counts {
  const counts: Counts = { passed: 0, failures: [], flaky: [], skips: new Map() };
  const skip = (reason = 'no reason given') => counts.skips.set(reason, (counts.skips.get(reason) ?? 0) + 1);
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

/** The skips that fail a CI run: all except tests that do not apply, and those left to `npm run test:docker`. */
export const unexpectedSkips = ({ skips }: Counts): string[] =>
  [...skips.keys()].filter((reason) => !/^(not applicable|test:docker):/.test(reason));
