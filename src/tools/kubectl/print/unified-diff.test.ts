import { applyPatch } from 'diff';
import { expect, test } from 'vitest';
import { unifiedDiff } from './unified-diff.ts';

const diff = (before: string, after: string) => unifiedDiff(before, after, 'live', 'merged');
const header = '--- live\n+++ merged\n';
const text = (length: number, line: (i: number) => string | number) =>
  Array.from({ length }, (_, i) => `${line(i + 1)}\n`).join('');
const large = text(20_000, String);

test.each([
  ['a\n', 'a\n', ''],
  ['a\n', 'b\n', `${header}@@ -1 +1 @@\n-a\n+b\n`],
  ['', 'a\n\n', `${header}@@ -0,0 +1,2 @@\n+a\n+\n`],
  ['a\n', '', `${header}@@ -1 +0,0 @@\n-a\n`],
])('%j to %j', (before, after, expected) => expect(diff(before, after)).toBe(expected));

test.each([
  [6, 1],
  [7, 2],
])('changes %i lines apart make %i hunk(s)', (gap, hunks) => {
  const between = text(gap, String);
  expect(diff(`a\n${between}b\n`, `c\n${between}d\n`).match(/^@@/gm)).toHaveLength(hunks);
});

test('finds one changed line among 20,000', () => {
  expect(diff(large, large.replace('\n50\n', '\nx\n'))).toBe(
    `${header}@@ -47,7 +47,7 @@\n 47\n 48\n 49\n-50\n+x\n 51\n 52\n 53\n`,
  );
});

test('a large insertion leaves its surroundings unchanged', () => {
  expect(diff('a\nb\n', `a\n${large}b\n`)).toBe(
    `${header}@@ -1,2 +1,20002 @@\n a\n${text(20_000, (i) => `+${i}`)} b\n`,
  );
});

test.each([
  ['different', (i: number) => `other ${i}`],
  ['reversed', (i: number) => 20_001 - i],
])('20,000 %s lines produce a valid patch', (_, line) => {
  const after = text(20_000, line);
  expect(applyPatch(large, diff(large, after))).toBe(after);
});
