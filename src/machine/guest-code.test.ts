import { expect, test } from 'vitest';
import { translateUnderLoad } from './guest-code.ts';

test('the emulator translates during long work, not for a burst or a trickle, also where its counter wraps', () => {
  let [instructions, now, translates] = [2 ** 32 - 1e7, 0, true];
  const note = translateUnderLoad((_, off) => {
    translates = off === 0;
  });
  const after = (ms: number, perMs: number) => {
    for (const end = now + ms; now < end; now += 10) {
      instructions = (instructions + 10 * perMs) >>> 0;
      note(instructions, now);
    }
    return translates;
  };
  expect([after(1000, 30_000), after(600_000, 4000)]).toEqual([false, false]);
  expect([after(2000, 30_000), after(60_000, 200_000), after(5000, 0), after(5000, 0)]).toEqual([
    true,
    true,
    true,
    false,
  ]);
});
