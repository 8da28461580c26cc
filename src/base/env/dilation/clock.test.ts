import { expect, onTestFinished, test, vi } from 'vitest';
import { realNow } from '../scaled-clock.ts';
import { DilatedClock } from './clock.ts';

test('a thread that starts when time is a minute behind runs from there, until its lease ends', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const clock = new DilatedClock();
  const real = realNow();
  expect(clock.now()).toBe(real);
  clock.set({ cluster: real - 60_000, real, rate: 0.5, until: real + 2000 });
  const fired = vi.fn();
  clock.after(500, fired);
  vi.advanceTimersByTime(1001);
  expect([fired.mock.calls.length, clock.hasExpired]).toEqual([1, false]);
  vi.advanceTimersByTime(10_000);
  expect([clock.now(), clock.hasExpired]).toEqual([real - 59_000, true]);
});
