import { expect, onTestFinished, test, vi } from 'vitest';
import { pageNow } from '../../state/page-time.ts';
import { Scheduler, slice, typingPause } from './scheduler.ts';

test('works in slices, waits while keys arrive, and stops when aborted', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const [scheduler, abort] = [new Scheduler(), new AbortController()];
  let steps = 0;
  function* work(): Generator<void> {
    for (;;) {
      steps++;
      vi.setSystemTime(pageNow() + slice / 2);
      yield;
    }
  }
  const finished = scheduler.run(work(), abort.signal);
  for (let key = 0; key < 3; key++) {
    scheduler.postpone();
    await vi.advanceTimersByTimeAsync(typingPause - 1);
  }
  expect(steps).toBe(0);
  vi.advanceTimersToNextTimer();
  for (let microtask = 0; microtask < 50; microtask++) await Promise.resolve();
  expect(steps).toBe(2);
  abort.abort();
  await vi.runAllTimersAsync();
  await finished;
  expect(steps).toBe(2);
});
