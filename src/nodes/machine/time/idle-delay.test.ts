import { expect, test } from 'vitest';
import { idleDelay } from './idle-delay.ts';

test.each([
  ['a busy guest continues immediately', 0, 700, 0],
  ['a device that is due soon is not kept waiting', 12, 700, 12],
  ['an idle guest sleeps until its timer', 100, 700, 700],
  ['an idle guest is polled every second', 100, 60_000, 1000],
  ['without a timer, the default delay applies', 100, 100, 100],
])('%s', (_, requested, untilTimer, expected) => {
  expect(idleDelay(requested, () => untilTimer)).toBe(expected);
});
