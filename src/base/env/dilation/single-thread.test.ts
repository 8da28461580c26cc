import { expect, onTestFinished, test, vi } from 'vitest';

test('a suspended process loses at most two seconds of elapsed time', async () => {
  vi.resetModules();
  const { dilatedClock } = await import('./clock.ts');
  const { stopTimeWhileSuspended } = await import('./single-thread.ts');
  vi.useFakeTimers({ toFake: ['setInterval'] });
  const real = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => {
    real.mockRestore();
    vi.useRealTimers();
  });
  stopTimeWhileSuspended();
  const began = dilatedClock.now();
  real.mockReturnValue(90_000);
  vi.advanceTimersByTime(1000);
  real.mockReturnValue(90_500);
  expect(dilatedClock.now() - began).toBeCloseTo(2500, 0);
});
