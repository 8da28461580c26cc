import { expect, test } from 'vitest';
import { mutantsOf } from './mutants.ts';

const keysOf = (source: string) => mutantsOf(source).map(({ key }) => key);

test.each([
  ['return 1 && 2', [1, 2]],
  ['return 2 < 2', [true]],
  ['return 12 - 6 / 2', [15, 0]],
  ['return Math.floor(1.5)', [2]],
  ['return [0, 1].filter(Boolean)', [[0, 1]]],
  ['return { a: 1, b: 2 }', [{ b: 2 }, { a: 1 }]],
  ['let n = 0; for (const _ of [1]) n++; return n', [0]],
  ['if (false) return 1; return 2', [2, 1]],
])('the mutants of `%s` return %j', (body, results) => {
  expect(mutantsOf(body).map(({ source }) => new Function(source)())).toEqual(results);
});

test('keys are unique and independent of the layout', () => {
  const keys = ['f: g(); => removed', 'f: g(); => removed (2)'];
  expect(keysOf('function f() { g(); g(); }')).toEqual(keys);
  expect(keysOf('// A comment\nfunction f() {\n  g();\n\n  g();\n}')).toEqual(keys);
});
