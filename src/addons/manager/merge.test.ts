import { expect, test } from 'vitest';
import { mergeUpgrade } from './merge.ts';

const [a, b, c] = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];

test.each([
  ['an unedited value is upgraded', 1, 2, 1, 2],
  ['an edited value stays', 1, 2, 5, 5],
  ['a deleted field stays deleted', { x: 1 }, { x: 2 }, {}, {}],
  ['a dropped field is removed unless edited', { x: 1, y: 1 }, {}, { x: 1, y: 5 }, { y: 5 }],
  ["a new field does not replace the user's", {}, { x: 1, y: 1 }, { y: 5 }, { x: 1, y: 5 }],
  ['a default is not an edit', [{ port: 1 }], [{ port: 2 }], [{ port: 1, protocol: 'TCP' }], [{ port: 2 }]],
  ['named items are merged', [a], [a, b], [c], [c, b]],
  ['other lists are atomic', ['-a'], ['-b'], ['-a', '-v'], ['-a', '-v']],
])('%s', (_, previous, next, live, expected) => {
  expect(mergeUpgrade(previous, next, live)).toEqual(expected);
});
