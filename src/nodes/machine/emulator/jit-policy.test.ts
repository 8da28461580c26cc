import { expect, test } from 'vitest';
import { instructionsSince, translateUnderLoad } from './jit-policy.ts';

/**
 * A fake guest that compiles a translation in every second sampled slice. `after` runs it at a rate in instructions per
 * ms, and returns whether the JIT was enabled near the end.
 */
function guest() {
  const counts = { count: 0, all: 0, cleared: 0, shown: 0 };
  let [now, sampledAt] = [0, Number.NEGATIVE_INFINITY];
  const note = translateUnderLoad({
    setJitConfig(_, off) {
      if (off) return;
      sampledAt = now;
      if (++counts.shown % 2 === 0) Object.assign(counts, { count: counts.count + 1, all: counts.all + 1 });
    },
    count: () => counts.count,
    clear: () => Object.assign(counts, { count: 0, cleared: counts.cleared + 1 }),
  });
  const after = (ms: number, perMs: number) => {
    const slice = perMs > 5000 ? 1 : 10;
    for (const end = now + ms; now < end; now += slice) note(slice * perMs, now);
    return now - sampledAt < 500;
  };
  return { after, made: counts };
}

test('under sustained load, the JIT samples one slice in 32', () => {
  const { after, made } = guest();
  after(5000, 60_000);
  const before = made.shown;
  after(3200, 60_000);
  expect(made.shown - before).toBe(100);
});

test('the JIT is enabled under sustained load, but not for a burst or light load', () => {
  const { after } = guest();
  expect([after(1000, 30_000), after(600_000, 4000)]).toEqual([false, false]);
  expect([after(2000, 30_000), after(60_000, 200_000), after(5000, 0), after(5000, 0)]).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

test('translations from short bursts are bounded, and evicted at most every two minutes', () => {
  const { after, made } = guest();
  let most = 0;
  for (let burst = 0; burst < 240; burst++) {
    after(3000, 30_000);
    after(12_000, 1000);
    most = Math.max(most, made.count);
  }
  expect(most).toBeLessThan(made.all / 20);
  expect(made.cleared).toBeGreaterThan(25);
  expect(made.cleared).toBeLessThanOrEqual(30);
});

test('translations from a long computation survive a long idle period and a short burst', () => {
  const { after, made } = guest();
  after(20_000, 100_000);
  after(3_600_000, 0);
  after(2000, 30_000);
  after(60_000, 0);
  expect(made.count).toBeGreaterThan(300);
  expect(made.cleared).toBe(0);
});

test('under continuous load, translations are evicted every ten minutes', () => {
  const { after, made } = guest();
  after(590_000, 60_000);
  expect(made.cleared).toBe(0);
  after(1_220_000, 60_000);
  expect(made.cleared).toBe(3);
});

test.each([20, 100, 180])('translations from a burst every %d seconds are bounded', (seconds) => {
  const { after, made } = guest();
  let most = 0;
  for (let time = 0; time < 7200; time += seconds) {
    after(5000, 40_000);
    after((seconds - 5) * 1000, 1000);
    most = Math.max(most, made.count);
  }
  expect(most).toBeLessThan(made.all / 6);
});

test('instruction counts survive counter overflow', () => {
  const counts = [2 ** 32 - 30, 2 ** 32 - 10, 5, 5];
  const doneSince = instructionsSince(() => counts.shift() ?? 0);
  expect([doneSince(), doneSince(), doneSince()]).toEqual([20, 15, 0]);
});
