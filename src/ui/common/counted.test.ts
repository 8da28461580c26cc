import { expect, test } from 'vitest';
import { counted } from './counted.ts';

test('uses the singular for one', () => {
  expect([0, 1, 2, 1200].map((count) => counted(count, 'node'))).toEqual([
    '0 nodes',
    '1 node',
    '2 nodes',
    '1,200 nodes',
  ]);
});
