import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Clock } from '../../../base/env/clock.ts';
import { withHostTimers } from './host-timers.ts';

const host: Clock = {
  now: () => Date.now(),
  after(milliseconds, callback) {
    const timer = setTimeout(callback, milliseconds);
    return () => clearTimeout(timer);
  },
};

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

it('needs no guest timer while the guest runs', () => {
  const after = vi.fn();
  const clock = withHostTimers({ now: Date.now, after }, host);
  const fired: number[] = [];
  clock.after(300, () => fired.push(clock.now()));
  clock.after(50, () => fired.push(clock.now()))();
  vi.runAllTimers();
  expect(fired).toEqual([300]);
  expect(after).not.toHaveBeenCalled();
});

it('leaves the rest of the wait to a guest that was paused', () => {
  const [callback, cancelInGuest] = [vi.fn(), vi.fn()];
  const after = vi.fn(() => cancelInGuest);
  const cancel = withHostTimers({ now: () => Math.min(Date.now(), 100), after }, host).after(300, callback);
  vi.runAllTimers();
  expect(callback).not.toHaveBeenCalled();
  expect(after).toHaveBeenCalledExactlyOnceWith(200, callback);
  cancel();
  expect(cancelInGuest).toHaveBeenCalled();
});
