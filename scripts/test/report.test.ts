import { expect, test } from 'vitest';
import type { JsonTestResults } from 'vitest/node';
import { countTests, unexpectedSkips } from './report.ts';

test('skips are counted by reason, and those for a missing program are unexpected', () => {
  const assertionResults = [
    { status: 'passed', fullName: 'a' },
    { status: 'failed', fullName: 'b', failureMessages: ['expected 1'] },
    { status: 'skipped', fullName: 'parity [skipped: etcd is not installed] put [1]' },
    { status: 'skipped', fullName: 'parity [skipped: etcd is not installed] get' },
    { status: 'skipped', fullName: 'exec [skipped: not applicable: no processes]' },
    { status: 'skipped', fullName: 'c' },
  ];
  const counts = countTests({ testResults: [{ name: 'x.test.ts', assertionResults }] } as JsonTestResults);
  expect(counts).toMatchObject({ passed: 1, failures: ['x.test.ts: b\n  expected 1'] });
  expect(counts.skips['etcd is not installed']).toBe(2);
  expect(unexpectedSkips(counts)).toEqual(['etcd is not installed', 'no reason given']);
});
