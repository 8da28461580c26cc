import { minify } from 'vite';
import { afterEach, expect, test, vi } from 'vitest';
import { collectWaste, collectWasteAfterWork } from './waste.ts';

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

test('it still asks for memory once the build has minified it', async () => {
  const { code } = await minify('waste.js', `export ${collectWaste}`);
  expect(code).toContain('ArrayBuffer');
});

test('waste is collected after the start and after enough work, and not at rest', () => {
  vi.useFakeTimers();
  const asked = vi.spyOn(Reflect, 'construct');
  const noteWork = collectWasteAfterWork(100);
  const collectionsAfter = (...works: number[]) => {
    asked.mockClear();
    for (const work of works) noteWork(work);
    vi.advanceTimersByTime(60_000);
    return asked.mock.calls.filter(([made]) => made === ArrayBuffer).length;
  };
  expect([collectionsAfter(1), collectionsAfter(50, 49), collectionsAfter(1, 500, 500)]).toEqual([1, 0, 1]);
});

test('work that only trickles is cleared up after every two minutes or so', () => {
  vi.useFakeTimers();
  const noteWork = collectWasteAfterWork(100);
  noteWork(1);
  vi.advanceTimersByTime(60_000);
  const asked = vi.spyOn(Reflect, 'construct');
  const collectionsAt = (perSecond: number) => {
    asked.mockClear();
    for (let second = 0; second < 600; second++) {
      noteWork(perSecond);
      vi.advanceTimersByTime(1000);
    }
    return asked.mock.calls.filter(([made]) => made === ArrayBuffer).length;
  };
  expect(collectionsAt(1.9)).toBeOneOf([4, 5]);
  expect(collectionsAt(4)).toBeGreaterThan(5);
});
