import { expect, test } from 'vitest';
import { editDistance } from '../../../base/lib/edit-distance.ts';
import { closest } from './finding.ts';
import { explainFieldError } from './server-errors.ts';

test("swapped letters are one edit, except in cobra's suggestions", () => {
  expect(['wbe', 'ewb', 'bd', 'bew'].map((word) => closest(word, ['web', 'db']))).toEqual([
    'web',
    'web',
    'db',
    undefined,
  ]);
  expect(editDistance('wbe', 'web')).toBe(2);
});

test.each([
  ['"object": spec.hull in body must be of type string: "object"', 'must be of type string, not object.'],
  ['"x": spec.hull in body must be of type date-time: "x"', 'cannot be `x`: it must be of type date-time'],
  ['9: spec.hull in body should be less than 5', 'cannot be `9`: it should be less than 5'],
  ['-1: must be positive', 'cannot be `-1`: it must be positive'],
])('rewords Invalid value: %s', (message, expected) => {
  expect(explainFieldError('spec.hull', `Invalid value: ${message}`)).toBe(`\`hull\` ${expected}`);
});

test("a CEL expression's error is given without its excerpt", () => {
  const problem = "found no matching overload for '_==_' applied to '(uint, int)'";
  const message = `Invalid value: "1u == 1": compilation failed: ERROR: <input>:1:4: ${problem}\n | 1u == 1\n | ...^`;
  expect(explainFieldError('spec.expression', message)).toBe(`\`expression\` does not compile: ${problem}`);
});
