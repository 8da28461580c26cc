import { expect, test } from 'vitest';
import { wholeOption } from './whole-option.ts';

test('parses a number and rejects anything else', () => {
  expect(wholeOption(['03', '--seeds=12', '--seed=7'], 'seeds', 20)).toBe(12);
  expect(wholeOption(['03', '--seeds=12'], 'seed', 1)).toBe(1);
  expect(wholeOption(['--from=0'], 'from', 1, 0)).toBe(0);
  for (const text of ['--seeds=x', '--seeds=', '--seeds', '--seeds=0', '--seeds=1.5'])
    expect(() => wholeOption([text], 'seeds', 20)).toThrow('--seeds=N must be a whole number of at least 1');
});
