import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { skipIf } from '../../../src/base/lib/testing/skip.ts';
import { parseProgress, runTests } from './ginkgo.ts';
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

skipIf(process.platform === 'win32' && 'it runs a shell script').describe('runTests', () => {
  test.each([
    ['FAIL! -- 0 Passed | 1 Failed | 0 Pending', 0],
    ['FAIL! -- 0 Passed | 2 Failed | 0 Pending', 1],
    ['fatal error: out of memory', 1],
  ])('one failure and then "%s" has %i unreported failures', async (summary, count) => {
    const suite = mkdtempSync(join(tmpdir(), 'drydock-ginkgo-'));
    onTestFinished(() => rmSync(suite, { recursive: true }));
    const script = `#!/bin/sh\necho '{"msg":"FAILED a","total":2}'\necho '${summary}'\n`;
    writeFileSync(join(suite, 'ginkgo'), script, { mode: 0o755 });
    const options = { suite, env: {}, jobs: 1, log: join(suite, 'log'), onUnreported: vi.fn() };
    for await (const result of runTests(['a', 'b'], options)) expect(result).toEqual({ name: 'a', passed: false });
    expect(options.onUnreported).toHaveBeenCalledTimes(count);
  });
});
