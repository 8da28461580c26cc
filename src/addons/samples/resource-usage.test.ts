import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { ResourceUsage } from './resource-usage.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function setUp() {
  const used = { cpu: 0, memory: 0, calls: 0 };
  const usage = new ResourceUsage({
    clock: {
      now: Date.now,
      after(milliseconds, callback) {
        const timer = setTimeout(callback, milliseconds);
        return () => clearTimeout(timer);
      },
    },
    async consume({ cpuMilliseconds, memoryBytes }, signal) {
      if (memoryBytes > 1000) throw new Error('out of memory');
      used.calls++;
      used.cpu += cpuMilliseconds;
      used.memory += memoryBytes;
      signal.onabort = () => {
        used.memory -= memoryBytes;
      };
    },
  });
  return { used, usage };
}

it('batches short computations without losing CPU time', async () => {
  const { used, usage } = setUp();
  for (let request = 0; request < 100; request++) await usage.compute(1, new AbortController().signal);
  expect(used).toMatchObject({ cpu: 100, calls: 5 });
});

it('holds as much memory as the largest recent allocation', async () => {
  const { used, usage } = setUp();
  await expect(usage.allocate(2000)).rejects.toThrow('out of memory');
  await Promise.all([5, 5, 40].map((bytes) => usage.allocate(bytes)));
  expect(used.memory).toBe(40);
  vi.advanceTimersByTime(40_000);
  await usage.allocate(5);
  vi.advanceTimersByTime(40_000);
  expect(used.memory).toBe(5);
  vi.runAllTimers();
  expect(used.memory).toBe(0);
});
