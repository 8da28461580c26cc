import { expect, onTestFinished, test } from 'vitest';
import { compileTranslationsAtOnce, translateUnderLoad } from './guest-code.ts';

const emptyModule = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0);

test('the emulator translates nothing at its start, a little for bursts, and all during long work', async () => {
  const { instantiate } = WebAssembly;
  onTestFinished(() => void Object.assign(WebAssembly, { instantiate }));
  compileTranslationsAtOnce();
  // the count of instructions wraps on the way
  let [instructions, now, may] = [2 ** 32 - 1e7, 0, true];
  const note = translateUnderLoad((_, off) => {
    may = off === 0;
  });
  /** Slices of 10 ms, in each of which there is something to translate. */
  const made = async (ms: number, instructionsPerMs: number) => {
    let count = 0;
    for (const end = now + ms; now < end; now += 10) {
      instructions = (instructions + 10 * instructionsPerMs) >>> 0;
      note(instructions, now);
      if (may && (await WebAssembly.instantiate(emptyModule))) count++;
    }
    return count;
  };
  expect([await made(1000, 30_000), await made(4000, 0)]).toEqual([0, 0]);
  expect([await made(1100, 4000), await made(60_000, 4000), await made(60_000, 4000)]).toEqual([10, 90, 0]);
  await made(2000, 30_000);
  expect(await made(1000, 200_000)).toBe(100);
  await made(16_000, 0);
  expect(await made(1000, 30_000)).toBe(0);
});
