import { expect, test } from 'vitest';
import { Simulation } from '../../env/simulated/simulation.ts';
import { Expectations } from './expectations.ts';

test("reports when an owner's pending expectations expire", async () => {
  const simulation = new Simulation();
  const expectations = new Expectations(simulation.env('manager').clock);
  const owner = { metadata: { name: 'web', uid: 'u' } };
  expect(expectations.expiresIn(owner)).toBeUndefined();
  expectations.expectCreations(owner, 1);
  await simulation.run((expectations.expiresIn(owner) as number) - 10);
  expect(expectations.satisfied(owner)).toBe(false);
  await simulation.run(10);
  expect([expectations.satisfied(owner), expectations.expiresIn(owner)]).toEqual([true, undefined]);
});
