import { expect, test } from 'vitest';
import { createCpuSampler } from './cpu-sample.ts';

/** A clock that is read every 1/64 ms by a thread that is preempted for `gap` ms after every 2 ms. */
function clock(resolution: number, gap: number): () => number {
  let reads = 0;
  return () => Math.floor((++reads / 64 + Math.floor(reads / 128) * gap) / resolution) * resolution;
}

test.each([0.125, 1])('tells running from preemption with a resolution of %f ms', (resolution) => {
  expect(createCpuSampler(clock(resolution, 0))()).toEqual({ running: 5, preempted: 0 });
  const { running, preempted } = createCpuSampler(clock(resolution, 8))()!;
  expect(running / (running + preempted)).toBeLessThan(0.3);
});

test('gives up on a coarse clock, which would look like preemption', () => {
  const coarse = clock(16, 0);
  let reads = 0;
  const sample = createCpuSampler(() => {
    reads++;
    return coarse();
  });
  expect(sample()).toBeUndefined();
  reads = 0;
  expect([sample(), reads]).toEqual([undefined, 0]);
});
