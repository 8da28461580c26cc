import { expect, onTestFinished, test, vi } from 'vitest';
import { scheduleMonacoPreload } from './monaco-preload.ts';

test.each([
  { cores: 8, restsAfter: 4000, comesAfter: 250 },
  { cores: 2, restsAfter: 4000, comesAfter: 4500 },
  { cores: 2, restsAfter: Number.POSITIVE_INFINITY, comesAfter: 10_000 },
])('on $cores cores, with a cluster busy for $restsAfter ms, Monaco comes after $comesAfter', async (each) => {
  vi.useFakeTimers({ now: 0 }).stubGlobal('navigator', { hardwareConcurrency: each.cores });
  onTestFinished(() => void vi.useRealTimers().unstubAllGlobals());
  const loadedAt = scheduleMonacoPreload(() => Date.now() >= each.restsAfter).then(() => Date.now());
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await loadedAt).toBe(each.comesAfter);
});
