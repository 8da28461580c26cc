import { expect, test, vi } from 'vitest';
import { memoize } from './memoize.ts';

test('caches a result unless its key is long or has been evicted', () => {
  const compute = vi.fn((text: string) => text.length);
  const lengthOf = memoize(compute);
  const long = 'x'.repeat(1000);
  expect(['a', 'a', long, long].map(lengthOf)).toEqual([1, 1, 1000, 1000]);
  expect(compute).toHaveBeenCalledTimes(3);
  for (let i = 0; i < 5000; i++) lengthOf(String(i));
  compute.mockClear();
  lengthOf('a');
  expect(compute).toHaveBeenCalledTimes(1);
});
