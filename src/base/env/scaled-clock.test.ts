import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { realNow, ScaledClock } from './scaled-clock.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** A clock whose cluster time begins at 0. */
const clockAt = (rate: number, maxRate?: number) => new ScaledClock({ cluster: 0, real: realNow(), rate }, maxRate);

test('stops when its lease ends, with the clocks that are based on it, and continues without a jump', () => {
  const base = new ScaledClock({ cluster: 0, real: realNow(), rate: 0.5, until: realNow() + 2000 });
  const clock = new ScaledClock({ cluster: 0, real: 0, rate: 10 }, undefined, base);
  const fired: number[] = [];
  for (const delay of [5000, 15_000]) clock.after(delay, () => fired.push(clock.now()));
  vi.advanceTimersByTime(3_600_000);
  expect([fired, clock.now(), vi.getTimerCount()]).toEqual([[5000], 10_000, 0]);
  base.set({ cluster: base.now(), real: realNow(), rate: 1 });
  vi.advanceTimersByTime(500);
  expect(fired).toEqual([5000, 15_000]);
});

test('runs at its rate', () => {
  const clock = clockAt(10);
  const fired: number[] = [];
  clock.after(5000, () => fired.push(clock.now()));
  vi.advanceTimersByTime(499);
  expect(fired).toEqual([]);
  vi.advanceTimersByTime(2);
  expect(fired.length).toBe(1);
  expect(fired[0]).toBeGreaterThanOrEqual(5000);
});

test('a paused clock fires no timers, and resumes from the same time', () => {
  const clock = clockAt(1);
  let fired = 0;
  clock.after(1000, () => fired++);
  vi.advanceTimersByTime(400);
  clock.set({ cluster: clock.now(), real: realNow(), rate: 0 });
  const paused = clock.now();
  vi.advanceTimersByTime(60_000);
  expect(fired).toBe(0);
  expect(clock.now()).toBe(paused);
  clock.set({ cluster: clock.now(), real: realNow(), rate: 1 });
  vi.advanceTimersByTime(599);
  expect(fired).toBe(0);
  vi.advanceTimersByTime(2);
  expect(fired).toBe(1);
});

test('never runs faster than its limit', () => {
  const clock = clockAt(40, 1);
  vi.advanceTimersByTime(1000);
  expect(Math.round(clock.now())).toBe(1000);
});

test('is monotonic under any setting', () => {
  const clock = clockAt(1);
  vi.advanceTimersByTime(5000);
  const before = clock.now();
  clock.set({ cluster: 0, real: realNow(), rate: 1 });
  expect(clock.now()).toBe(before);
});

test('a callback that throws does not stop the timers after it', () => {
  const clock = clockAt(1);
  let later = 0;
  clock.after(10, () => {
    throw new Error('boom');
  });
  clock.after(20, () => later++);
  expect(() => vi.advanceTimersByTime(10)).toThrow('boom');
  vi.advanceTimersByTime(20);
  expect(later).toBe(1);
});
