import { expect, test } from 'vitest';
import {
  type DateStep,
  dateAfter,
  dateBefore,
  elapsedSince,
  isNotYetValid,
  skippedMs,
  withStep,
} from './date-steps.ts';

const steps = [
  { from: 100, to: 1100 },
  { from: 1150, to: 1200 },
];
const now = { date: 1230, steps };

test.each([
  [1230, 0],
  [1210, 20],
  [1120, 60],
  [0, 180],
])('from %i, %i ms have elapsed', (date, elapsed) => {
  expect(elapsedSince(date, now)).toBe(elapsed);
  expect(dateBefore(elapsed, now)).toBe(date);
  expect(dateAfter(date, elapsed + 5, now)).toBe(now.date + 5);
});

test('a skipped date counts as the time of its step, and a future one as now', () => {
  expect([elapsedSince(600, now), elapsedSince(5000, now)]).toEqual([80, 0]);
});

test('steps after an instant do not affect it', () => {
  const earlier = { date: 1120, steps };
  expect([elapsedSince(90, earlier), dateBefore(30, earlier)]).toEqual([30, 90]);
});

test('hours of small steps keep the list short, the total exact and a long sleep in its place', () => {
  let all: DateStep[] = [{ from: 1000, to: 9_000_000 }];
  let date = 10_000_000;
  for (let i = 0; i < 2000; i++, date += 3000) all = withStep(all, { from: date, to: date + 2000 });
  expect(all.length).toBe(200);
  expect(all[0]).toEqual({ from: 1000, to: 9_000_000 });
  expect(skippedMs(all)).toBe(8_999_000 + 2000 * 2000);
  for (const count of [1, 10, 100, 1000])
    expect(Math.abs(elapsedSince(date - count * 3000, { date, steps: all }) - count * 1000)).toBeLessThanOrEqual(
      count * 50,
    );
});

test('what was issued by the real date is valid while the cluster lags', () => {
  expect([900, 1100].map((date) => isNotYetValid(date, { now: 10, realDate: 1000 }))).toEqual([false, true]);
  expect(isNotYetValid(900, { now: 2000, realDate: 10 })).toBe(false);
});
