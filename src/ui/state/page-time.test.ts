import { expect, onTestFinished, test, vi } from 'vitest';
import { batchUpdate, countTraceEvents, isThrottled, pause } from './page-time.ts';

test('updates are batched, and throttled while they keep arriving', async () => {
  await pause(400); // Waits for updates queued by other tests.
  vi.useFakeTimers();
  onTestFinished(() => void vi.runAllTimers().useRealTimers());
  const [pods, nodes] = [vi.fn(), vi.fn()];
  const after = async (milliseconds: number) => {
    await vi.advanceTimersByTimeAsync(milliseconds);
    return [pods, nodes].map(({ mock }) => mock.calls.length);
  };
  for (const show of [pods, nodes, pods]) batchUpdate(show);
  expect(await after(30)).toEqual([1, 1]);
  batchUpdate(pods);
  expect(await after(100)).toEqual([1, 1]);
  expect(await after(1000)).toEqual([2, 1]);
  batchUpdate(nodes);
  expect(await after(30)).toEqual([2, 2]);
});

test('only a burst of trace events on few cores throttles the page, and only briefly', () => {
  // In the past, so that the bucket is empty for other tests.
  vi.useFakeTimers({ now: 0 });
  vi.stubGlobal('navigator', { hardwareConcurrency: 2 });
  onTestFinished(() => void vi.unstubAllGlobals().useRealTimers());
  countTraceEvents(100_000);
  expect(isThrottled()).toBe(true);
  vi.advanceTimersByTime(2000);
  expect(isThrottled()).toBe(false);
  for (let second = 0; second < 60; second++) {
    vi.advanceTimersByTime(1000);
    countTraceEvents(100);
    expect(isThrottled()).toBe(false);
  }
  vi.stubGlobal('navigator', { hardwareConcurrency: 8 });
  countTraceEvents(100_000);
  expect(isThrottled()).toBe(false);
});
