import { expect, test } from 'vitest';
import { isSameName } from './names.ts';

test.each([
  ['Zoë  Smith-Jones', 'zoe smith jones', true],
  ['Ada L.', 'Ada L', true],
  ['Ann A.', 'Anna', false],
])('"%s" is the same name as "%s": %s', (a, b, expected) => {
  expect(isSameName(a, b)).toBe(expected);
});
