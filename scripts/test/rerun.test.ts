import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { type Attempt, runWithRerun } from './rerun.ts';

const folder = mkdtempSync(join(tmpdir(), 'drydock-rerun-'));
afterAll(() => rmSync(folder, { recursive: true }));
const path = (name: string) => join(folder, name);
for (const name of 'abcd') writeFileSync(path(name), '');
writeFileSync(path('property'), "import * as fc from 'fast-check';");
writeFileSync(path('random'), 'Math.random()');

/** A Vitest run, given each file's errors: one per test, empty if it passed. */
function attempt(files: Record<string, string[]>, output = ''): Attempt {
  const testResults = Object.entries(files).map(([name, errors]) => ({
    name: path(name),
    status: errors.some(Boolean) ? 'failed' : 'passed',
    assertionResults: errors.map((error, at) => ({
      fullName: `test ${at}`,
      status: error ? 'failed' : 'passed',
      failureMessages: [error],
    })),
  }));
  return { ok: testResults.every(({ status }) => status === 'passed'), output, report: { testResults } } as Attempt;
}

const runs = (first: Attempt, second?: Attempt) => vi.fn().mockResolvedValueOnce(first).mockResolvedValueOnce(second);

test('only failed files are rerun, and a test that then passes is flaky', async () => {
  const run = runs(attempt({ a: ['', 'race'], b: [''] }), attempt({ a: ['', ''] }));
  const counts = { passed: 3, failures: [], flaky: [`${path('a')}: test 1\n  race`] };
  expect(await runWithRerun(run)).toMatchObject({ ok: true, counts });
  expect(run).toHaveBeenLastCalledWith([path('a')]);
});

test('a second failure fails the step', async () => {
  const run = runs(attempt({ a: ['bug', 'race'] }), attempt({ a: ['bug', ''] }));
  const counts = { failures: [`${path('a')}: test 0\n  bug`], flaky: [`${path('a')}: test 1\n  race`] };
  expect(await runWithRerun(run)).toMatchObject({ ok: false, counts });
});

test('a file that is missing from the rerun stays failed', async () => {
  const run = runs(attempt({ a: ['bug'] }), attempt({}));
  expect(await runWithRerun(run)).toMatchObject({ ok: false, counts: { flaky: [] } });
});

test.each([
  ['many files', attempt({ a: ['x'], b: ['x'], c: ['x'], d: ['x'] }), false],
  ['a property test', attempt({ property: ['timeout'] }), false],
  ['unseeded input', attempt({ random: ['x'] }), false],
  ['an unhandled error', attempt({ a: ['x'] }, 'Vitest caught 1 unhandled error during the test run.'), false],
  ['a deterministic step', attempt({ a: ['x'] }), true],
  ['a step without a report', { ok: false, output: '', report: undefined }, false],
])('no rerun for %s', async (_, first, deterministic) => {
  const run = runs(first);
  expect((await runWithRerun(run, deterministic)).ok).toBe(false);
  expect(run).toHaveBeenCalledOnce();
});

test.each([
  ['passed', { ok: true, counts: { passed: 1, flaky: ['a:1: opens\n  race'] } }],
  ['skipped', { ok: false, counts: { passed: 0, failures: ['a:1: opens\n  race'] } }],
])('a Playwright test whose retry is %s', async (status, outcome) => {
  const results = [
    { status: 'failed', errors: [{ message: 'race' }] },
    { status, errors: [] },
  ];
  const specs = [{ file: 'a', line: 1, title: 'opens', tests: [{ status: 'flaky', results }] }];
  const run = runs({ ok: true, output: '', report: { suites: [{ specs }] } } as Attempt);
  expect(await runWithRerun(run)).toMatchObject(outcome);
});
