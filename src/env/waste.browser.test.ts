import { expect, test } from 'vitest';
import { collectWaste } from './waste.ts';

test('the engine collects every time it is asked to, in a thread that holds much too', async () => {
  const held = Array.from({ length: 64 }, () => new Array(128 << 10).fill(0.5));
  let collected = 0;
  const registry = new FinalizationRegistry(() => collected++);
  for (let time = 1; time <= 4; time++) {
    registry.register({}, undefined);
    collectWaste();
    await expect.poll(() => collected).toBe(time);
  }
  expect(held).toHaveLength(64);
});
