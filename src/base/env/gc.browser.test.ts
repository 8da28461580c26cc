import { expect, test } from 'vitest';
import { collectGarbage } from './gc.ts';

/** Allocates enough for several minor collections, which promote live objects to the old generation. */
function work(): number {
  let last: number[] = [];
  for (let at = 0; at < 2_000_000; at++) last = [at, last.length];
  return last.length;
}

test('collects the old generation on every call, in a busy thread with a large heap', async () => {
  const held = Array.from({ length: 64 }, () => new Array(128 << 10).fill(0.5));
  const old = [{}, {}];
  let collected = 0;
  const registry = new FinalizationRegistry(() => collected++);
  work();
  for (let time = 1; old.length > 0; time++) {
    // In its own task: a stale reference on this stack would keep the object alive through an immediate collection.
    await new Promise((resolve) => {
      setTimeout(() => registry.register(old.pop() as object, undefined));
      setTimeout(resolve);
    });
    collectGarbage();
    work();
    await expect.poll(() => collected).toBe(time);
  }
  expect(held).toHaveLength(64);
});
