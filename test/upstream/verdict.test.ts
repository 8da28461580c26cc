import { expect, test } from 'vitest';
import { parseProgress } from './ginkgo.ts';
import { verdict } from './verdict.ts';

const name = '[sig-node] [k8s.io] Pods should run [LinuxOnly] twice [Serial] [Conformance]';
const entry = { test: 'Pods should run [LinuxOnly] twice', reason: 'a limit' };

test.each([
  { passed: true, known: [], ok: true },
  { passed: false, known: [], ok: false },
  { passed: false, known: [{ ...entry, test: 'Pods should run' }], ok: false },
  { passed: false, known: [entry], ok: true },
  { passed: true, known: [entry], ok: false },
  { passed: false, known: [{ ...entry, onlyUnderLoad: true as const }], ok: true },
  { passed: true, known: [{ ...entry, onlyUnderLoad: true as const }], ok: true },
])('passed: $passed with the list $known is ok: $ok', ({ passed, known, ok }) => {
  expect(verdict({ name, passed }, known).ok).toBe(ok);
});

test('reads results from progress lines, and ignores the earlier failures that they repeat', () => {
  const line = (msg: string) => `•${JSON.stringify({ msg, total: 2, failed: 1, failures: ['FAILED before'] })}`;
  expect(parseProgress(line('PASSED a "b" <c>'))).toEqual({ name: 'a "b" <c>', passed: true });
  expect(parseProgress(line('FAILED d'))).toEqual({ name: 'd', passed: false });
  expect(parseProgress(line('Test Suite completed'))).toBeUndefined();
});
