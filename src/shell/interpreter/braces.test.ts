import { expect, test } from 'vitest';
import { expandBraces } from './braces.ts';

test.each([
  '$(echo ")")',
  '$(echo ")" {c,d})',
  '$(echo \\) {c,d})',
  '"$(echo "{c,d}")"',
  "$(echo $'it\\'s')",
  `"$(cat <<E\nit's\nE\n)"`,
])('braces are expanded after %s, but not inside it', (substitution) =>
  expect(expandBraces(`${substitution}{a,b}`)).toEqual([`${substitution}a`, `${substitution}b`]),
);

test.each(["$'a\\'b'", `"a$'"`, "$$'a\\'"])('braces are expanded between %s and another quote', (quoted) =>
  expect(expandBraces(`${quoted}{1,2}'c'`)).toEqual([`${quoted}1'c'`, `${quoted}2'c'`]),
);

test('braces directly after $$ are not expanded', () =>
  expect(expandBraces(`x$\${a,b}{1,2}`)).toEqual([`x$\${a,b}1`, `x$\${a,b}2`]));
