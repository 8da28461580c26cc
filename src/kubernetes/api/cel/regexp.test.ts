import { expect, test } from 'vitest';
import { findMatches, matches, regexpProblem } from './regexp.ts';

test('does not backtrack catastrophically', () => {
  const text = `${'a'.repeat(20_000)}!`;
  for (const pattern of ['^(a+)+$', '^(a|a)*$', '^(a|aa)+$']) expect(matches(pattern, text)).toBe(false);
  expect(matches('^(a+)+$', text.slice(0, -1))).toBe(true);
});

test.each([
  ['(', 'missing closing ): `(`'],
  ['a)', 'unexpected ): `a)`'],
  ['[a', 'missing closing ]: `[a`'],
  ['*', 'missing argument to repetition operator: `*`'],
  ['(?=a)', 'invalid or unsupported Perl syntax: `(?=`'],
  ['(a)\\1', 'invalid escape sequence: `\\1`'],
  ['a\\', 'trailing backslash at end of expression: ``'],
  ['a{1001}', 'invalid repeat count: `{1001}`'],
])("rejects %s with Go's error", (pattern, problem) => {
  expect(regexpProblem(pattern)).toBe(`error parsing regexp: ${problem}`);
});

test('finds the same matches as Go', () => {
  expect(findMatches('a*', 'baaab')).toEqual(['', 'aaa', '']);
  expect(findMatches('[0-9]+', 'a1 b22 c333', 2)).toEqual(['1', '22']);
  expect(findMatches('(?i)\\bK\\w+', 'kube K8s')).toEqual(['kube', 'K8s']);
});
