import { expect, test } from 'vitest';
import { semanticEqual } from './equality.ts';

test.each([
  [[], undefined, true],
  [null, [], true],
  [{ owners: [], a: 1 }, { a: 1 }, true],
  [[{}], undefined, false],
  [0, undefined, false],
])('%j and %j: %s', (a, b, equal) => {
  expect(semanticEqual(a, b)).toBe(equal);
});
