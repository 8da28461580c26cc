import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { schedule, selectSteps, steps } from './steps.ts';

test('the released step names select one step each', () => {
  for (const name of 'svelte types floors knip lint image unit build size browser e2e'.split(' '))
    expect(selectSteps('quick', [name]), name).toHaveLength(1);
  expect(() => selectSteps('quick', ['unti'])).toThrow('unknown step: unti');
});

test('simulation includes the lessons', () => {
  expect(selectSteps('quick', ['simulation']).map(({ name }) => name)).toEqual(['lessons', 'simulation']);
});

test('every step runs once, after its predecessors, two at a time', async () => {
  const finished: string[] = [];
  let [running, peak] = [0, 0];
  await schedule(steps, 2, async ({ name, after = [] }) => {
    expect(finished).toEqual(expect.arrayContaining(after));
    peak = Math.max(peak, ++running);
    await setImmediate();
    running--;
    finished.push(name);
  });
  expect(finished.sort()).toEqual(steps.map(({ name }) => name).sort());
  expect(peak).toBe(2);
});
