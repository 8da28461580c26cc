import { minify } from 'vite';
import { afterEach, expect, test, vi } from 'vitest';
import { collectGarbage, collectGarbageAfterWork } from './gc.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Records allocations in MiB. Without `transfer`, simulates an engine that cannot release them. */
function recordAllocations(transfer?: (bytes: number) => void): number[] {
  const allocations: number[] = [];
  class FakeArrayBuffer {
    transfer = transfer;
    constructor(bytes: number) {
      allocations.push(bytes >> 20);
    }
  }
  vi.stubGlobal('ArrayBuffer', FakeArrayBuffer);
  return allocations;
}

test('still allocates after minification', async () => {
  const { code } = await minify('waste.js', `export ${collectGarbage}`);
  expect(code).toContain('ArrayBuffer');
});

test('grows the allocation up to a limit until a collection occurs, and retains nothing', () => {
  vi.useFakeTimers();
  const retained: number[] = [];
  const allocations = recordAllocations((bytes) => retained.push(bytes));
  collectGarbage();
  vi.advanceTimersByTime(60_000);
  expect(allocations).toEqual([128, 256, 512, 1024]);
  expect(retained).toEqual([0, 0, 0, 0]);
});

test('collects after start-up and after enough work, but not when idle', () => {
  vi.useFakeTimers();
  const allocations = recordAllocations();
  const noteWork = collectGarbageAfterWork(100);
  const collectionsAfter = (...works: number[]) => {
    allocations.length = 0;
    for (const work of works) noteWork(work);
    vi.advanceTimersByTime(60_000);
    return allocations.length;
  };
  expect([collectionsAfter(1), collectionsAfter(50, 49), collectionsAfter(1, 500, 500)]).toEqual([1, 0, 1]);
});

test('collects about every two minutes under light load', () => {
  vi.useFakeTimers();
  const noteWork = collectGarbageAfterWork(100);
  noteWork(1);
  vi.advanceTimersByTime(60_000);
  const allocations = recordAllocations();
  const collectionsAt = (perSecond: number) => {
    allocations.length = 0;
    for (let second = 0; second < 600; second++) {
      noteWork(perSecond);
      vi.advanceTimersByTime(1000);
    }
    return allocations.length;
  };
  expect(collectionsAt(1.9)).toBeOneOf([4, 5]);
  expect(collectionsAt(4)).toBeGreaterThan(5);
});
