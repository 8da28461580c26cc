import { expect, test } from 'vitest';
import { updateDurations } from './durations.ts';
import type { Step } from './step.ts';
import { formatSummary, type Result } from './summary.ts';

const steps: Step[] = [
  { name: 'e2e', tiers: ['full'], command: [] },
  { name: 'browser', tiers: ['full'], command: [] },
  { name: 'conformance', tiers: ['full'], command: [] },
  { name: 'smoke', tiers: ['quick'], command: [], coveredBy: 'e2e' },
  { name: 'specs-a', tiers: ['release'], command: [] },
];
const results: Result[] = [
  { name: 'e2e', status: 'ok', seconds: 9, durations: { a: 2.04, added: 7 } },
  { name: 'browser', status: 'FAIL', seconds: 90, durations: { failed: 90 } },
  {
    name: 'conformance',
    status: 'ok',
    seconds: 1,
    durations: { idle: 0 },
    counts: { passed: 1, failures: [], flaky: [], skips: { 'etcd is not installed': 1 } },
  },
  { name: 'smoke', status: 'ok', seconds: 1, durations: { a: 1 } },
  { name: 'specs-a', status: 'ok', seconds: 50, durations: { a: 50 } },
];

test('a run records whole files that passed, keeps the others, and drops what was deleted', () => {
  const old = { files: { a: 5, failed: 5, idle: 5, deleted: 5 }, steps: { renamed: 5 } };
  expect(updateDurations(old, results, steps, ['a', 'added', 'failed', 'idle', 'never'])).toEqual({
    files: { a: 2, added: 7, failed: 5, idle: 5 },
    steps: { smoke: 1, 'specs-a': 50 },
  });
});

test('the summary lists the slowest files first', () => {
  expect(formatSummary(results.slice(0, 2), [])).toMatch(/^slowest files:\n +90.0 s {2}failed\n +7.0 s {2}added\n/);
});
