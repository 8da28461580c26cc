import { expect, test } from 'vitest';
import { instructionsSince, translateUnderLoad } from './guest-code.ts';

/** A guest whose emulator makes a translation in each second slice that it is shown. `after`: works so many instructions a ms for a while; says whether one was shown near the end. */
function guest() {
  const made = { count: 0, all: 0, cleared: 0, shown: 0 };
  let [now, shownAt] = [0, Number.NEGATIVE_INFINITY];
  const note = translateUnderLoad({
    setJitConfig(_, off) {
      if (off) return;
      shownAt = now;
      if (++made.shown % 2 === 0) Object.assign(made, { count: made.count + 1, all: made.all + 1 });
    },
    count: () => made.count,
    clear: () => Object.assign(made, { count: 0, cleared: made.cleared + 1 }),
  });
  const after = (ms: number, perMs: number) => {
    const slice = perMs > 5000 ? 1 : 10;
    for (const end = now + ms; now < end; now += slice) note(slice * perMs, now);
    return now - shownAt < 500;
  };
  return { after, made };
}

test('of long work the emulator is shown one slice in 32', () => {
  const { after, made } = guest();
  after(5000, 60_000);
  const before = made.shown;
  after(3200, 60_000);
  expect(made.shown - before).toBe(100);
});

test('the emulator translates during long work, not for a burst or a trickle', () => {
  const { after } = guest();
  expect([after(1000, 30_000), after(600_000, 4000)]).toEqual([false, false]);
  expect([after(2000, 30_000), after(60_000, 200_000), after(5000, 0), after(5000, 0)]).toEqual([
    true,
    true,
    true,
    false,
  ]);
});

test('what short spells leave behind does not pile up, and is not dropped more often than every two minutes', () => {
  const { after, made } = guest();
  let most = 0;
  for (let spell = 0; spell < 240; spell++) {
    after(3000, 30_000);
    after(12_000, 1000);
    most = Math.max(most, made.count);
  }
  expect(most).toBeLessThan(made.all / 20);
  expect(made.cleared).toBeGreaterThan(25);
  expect(made.cleared).toBeLessThanOrEqual(30);
});

test('what a long computation made outlasts a long rest and a short spell', () => {
  const { after, made } = guest();
  after(20_000, 100_000);
  after(3_600_000, 0);
  after(2000, 30_000);
  after(60_000, 0);
  expect(made.count).toBeGreaterThan(300);
  expect(made.cleared).toBe(0);
});

test('what work without end leaves behind is dropped every ten minutes', () => {
  const { after, made } = guest();
  after(590_000, 60_000);
  expect(made.cleared).toBe(0);
  after(1_220_000, 60_000);
  expect(made.cleared).toBe(3);
});

test.each([20, 100, 180])('what a burst every %d seconds leaves behind does not pile up', (seconds) => {
  const { after, made } = guest();
  let most = 0;
  for (let time = 0; time < 7200; time += seconds) {
    after(5000, 40_000);
    after((seconds - 5) * 1000, 1000);
    most = Math.max(most, made.count);
  }
  expect(most).toBeLessThan(made.all / 6);
});

test('instructions are counted also where the counter wraps', () => {
  const counts = [2 ** 32 - 30, 2 ** 32 - 10, 5, 5];
  const doneSince = instructionsSince(() => counts.shift() ?? 0);
  expect([doneSince(), doneSince(), doneSince()]).toEqual([20, 15, 0]);
});
