import { expect, test } from 'vitest';
import { PairCounts } from './pair-counts.ts';

test('a missing topology label does not match the empty value', () => {
  const counts = new PairCounts();
  counts.add('rack', '', 2);
  counts.add('zone', 'eu', 3);
  expect(counts.at({ rack: '', zone: 'eu' })).toBe(5);
  expect(counts.at({ zone: 'eu' })).toBe(3);
  expect(counts.at({})).toBe(0);
});
