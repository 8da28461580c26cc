import { expect, test } from 'vitest';
import { restOf } from './guest-rest.ts';

test.each([
  ['a busy guest goes on at once', 0, 700, 0],
  ['a device that is due soon is not kept waiting', 12, 700, 12],
  ['a guest at rest sleeps until its timer', 100, 700, 700],
  ['but is looked at every second', 100, 60_000, 1000],
  ['without a timer it is as v86 has it', 100, 100, 100],
])('%s', (_, asked, untilTimer, rest) => {
  expect(restOf(asked, () => untilTimer)).toBe(rest);
});
