import { expect, test } from 'vitest';
import { SlowdownPolicy } from './policy.ts';

/** The slowdown after a second in which each thread got `share` of one of two CPUs. */
function afterSamples(share: number, threads: (string | undefined)[], count = 4) {
  const policy = new SlowdownPolicy(2);
  for (const emulator of threads)
    for (let i = 0; i < count; i++) policy.add(1000, { running: 5, preempted: 5 / share - 5 }, emulator);
  return { policy, slowdown: policy.slowdownAt(1000) };
}

test.each([
  [1, 1],
  [0.45, 1],
  [0.2, 2.5],
  [0.001, 10],
])('a share of %f slows time by %f', (share, slowdown) => {
  expect(afterSamples(share, ['node-1']).slowdown).toBe(slowdown);
  expect(afterSamples(share, [undefined]).slowdown).toBe(slowdown);
});

test('a few bad samples do not slow time', () => {
  expect(afterSamples(0.05, ['node-1'], 3).slowdown).toBe(1);
});

test('eight nodes that keep each other from two CPUs do not slow time', () => {
  const nodes = Array.from({ length: 8 }, (_, i) => `node-${i + 1}`);
  expect(afterSamples(0.25, nodes).slowdown).toBe(1);
});

test('time recovers gradually once no thread is busy', () => {
  const { policy } = afterSamples(0.1, ['node-1']);
  const seconds = [2, 3, 4, 5, 6, 7, 8];
  expect(seconds.map((second) => policy.slowdownAt(second * 1000))).toEqual([5, 5, 5, 3.3, 2.2, 1.5, 1]);
});
