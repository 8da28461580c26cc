import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { Expectations } from './expectations.ts';

test("reports when an owner's pending expectations expire", async () => {
  const simulation = new Simulation();
  const expectations = new Expectations(simulation.env('manager').clock, { lastSyncResourceVersion: '1' });
  const owner = { metadata: { name: 'web', uid: 'u' } };
  expect(expectations.expiresIn(owner)).toBeUndefined();
  expectations.expectCreations(owner, 1);
  await simulation.run((expectations.expiresIn(owner) as number) - 10);
  expect(expectations.satisfied(owner)).toBe(false);
  await simulation.run(10);
  expect([expectations.satisfied(owner), expectations.expiresIn(owner)]).toEqual([true, undefined]);
});

test.each([
  ['have expired', 1],
  ['were fulfilled by the event of an earlier pod', 0],
])('expectations that %s still wait until the cache has the last creation', async (_, unobserved) => {
  const simulation = new Simulation();
  const cache = { lastSyncResourceVersion: '7' };
  const expectations = new Expectations(simulation.env('manager').clock, cache);
  const owner = { metadata: { name: 'web', uid: 'u' } };
  expectations.expectCreations(owner, unobserved);
  expectations.created(owner, { metadata: { name: 'web-b', resourceVersion: '10' } });
  expectations.created(owner, { metadata: { name: 'web-a', resourceVersion: '9' } });
  await simulation.run(6 * 60_000);
  cache.lastSyncResourceVersion = '9';
  expect([expectations.satisfied(owner), expectations.expiresIn(owner)]).toEqual([false, 5000]);
  cache.lastSyncResourceVersion = '10';
  expect(expectations.satisfied(owner)).toBe(true);
  // As after a restore of etcd.
  cache.lastSyncResourceVersion = '3';
  expect(expectations.satisfied(owner)).toBe(true);
});
