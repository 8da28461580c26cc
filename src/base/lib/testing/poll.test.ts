import { expect, test } from 'vitest';
import { Simulation } from '../../env/simulated/simulation.ts';
import { poll } from './poll.ts';

test('runs a simulation until the check passes, and returns its result', async () => {
  const clock = new Simulation({ start: 0 });
  expect(await poll(() => clock.now() >= 2500 && clock.now(), { clock, interval: 1000 })).toBe(3000);
});

test("fails with the last error, or the check's source, once the timeout has passed on the clock", async () => {
  const simulation = new Simulation({ start: 0 });
  const { clock } = simulation.env('test');
  const options = { clock, timeout: 2500, interval: 1000 };
  const failing = poll(() => Promise.reject(new Error(`at ${clock.now()}`)), options);
  await expect(simulation.finish(failing)).rejects.toThrow('at 3000');
  await expect(simulation.finish(poll(() => clock.now() < 0, options))).rejects.toThrow(/still false.*clock\.now/);
});
