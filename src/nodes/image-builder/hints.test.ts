import { expect, test } from 'vitest';
import { hintFor } from './hints.ts';

test.each([
  "error: command 'i686-linux-gnu-gcc' failed: No such file or directory",
  "      error: [Errno 2] No such file or directory: 'i686-linux-gnu-g++'",
  "FileNotFoundError: [Errno 2] No such file or directory: 'cc'",
])('a missing compiler is recognized: %s', (line) => {
  expect(hintFor(line)).toContain('needs a compiler');
});

test('another missing file is not taken for a compiler', () => {
  expect(hintFor("[Errno 2] No such file or directory: 'acc'")).toBeUndefined();
});

test.each([
  ['greenlet==3.2.4 (from versions: 3.1.0)', 'Change greenlet==3.2.4 to greenlet==3.1.0. '],
  ['numpy==1.21.6 (from versions: 1.21.1, 1.22.0)', 'Make the edits'],
  ['a>=3 (from versions: 1.0)', 'allow a version'],
  ['a==3 (from b) (from versions: 1.0)', 'allow a version'],
  ['flaks (from versions: none)', 'Check the name'],
])('pip finds no version for %s', (requirement, advice) => {
  const hint = hintFor(`ERROR: Could not find a version that satisfies the requirement ${requirement}`);
  expect(hint).toContain(advice);
  expect(hint?.includes('drydock up')).toBe(requirement.includes('none'));
});
