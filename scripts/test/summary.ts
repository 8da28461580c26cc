// The table that ends a test run.

import type { Counts } from './report.ts';

export interface Result {
  name: string;
  status: 'ok' | 'FAIL' | 'skip' | 'not run';
  seconds: number;
  counts?: Counts;
  /** Why the step failed or did not run, unless its tests say so. */
  error?: string;
  /** The seconds that each test file took. */
  durations?: Record<string, number>;
  /** In a release run, the commit tested. `+` marks uncommitted changes. */
  commit?: string;
}

export const hasFailed = ({ status }: Result): boolean => status === 'FAIL' || status === 'not run';

const sum = (numbers: number[]) => numbers.reduce((total, each) => total + each, 0);

const numbersOf = ({ seconds, counts }: Result) =>
  counts
    ? [seconds, counts.passed, counts.failures.length, counts.flaky.length, sum(Object.values(counts.skips))]
    : [seconds];

function details({ name, error, counts }: Result): string[] {
  const lines = [
    ...(error ? [error] : []),
    ...Object.entries(counts?.skips ?? {}).map(([reason, count]) => `${count} skipped: ${reason}`),
    ...(counts?.flaky.map((test) => `flaky: ${test}`) ?? []),
    ...(counts?.failures.map((test) => `failed: ${test}`) ?? []),
  ];
  return lines.map((line) => `${name}: ${line}`);
}

function slowestFiles(results: Result[]): string[] {
  const lines = results
    .flatMap(({ durations }) => Object.entries(durations ?? {}))
    .sort(([, a], [, b]) => b - a)
    .slice(0, 10)
    .map(([file, seconds]) => `${seconds.toFixed(1).padStart(7)} s  ${file}`);
  return lines.length > 0 ? ['slowest files:', ...lines, ''] : [];
}

export function formatSummary(results: Result[], notes: string[]): string {
  const columns = ['seconds', 'passed', 'failed', 'flaky', 'skipped'];
  const width = Math.max(5, ...results.map(({ name }) => name.length));
  const row = (status: string, name: string, cells: (string | number)[], commit = '') =>
    [status.padEnd(7), name.padEnd(width), ...columns.map((_, i) => String(cells[i] ?? '').padStart(7)), commit]
      .join('  ')
      .trimEnd();
  const totals = columns.map((_, i) => sum(results.map((result) => numbersOf(result)[i] ?? 0)));
  const count = (...statuses: string[]) => results.filter(({ status }) => statuses.includes(status)).length;
  return [
    ...slowestFiles(results),
    ...notes,
    ...results.flatMap(details),
    '',
    row('result', 'step', columns, results.some(({ commit }) => commit) ? 'commit' : ''),
    ...results.map((result) => row(result.status, result.name, numbersOf(result), result.commit)),
    row('', 'total', totals),
    `steps: ${count('ok')} passed, ${count('FAIL')} failed, ${count('skip', 'not run')} skipped`,
  ].join('\n');
}
