import { expect, test } from 'vitest';
import { AdjustableClock } from './cluster-clock.ts';

const wait = (milliseconds: number) => new Promise<void>((resolve) => setTimeout(resolve, milliseconds));

test('a fast-forward runs its cluster time and returns to the rate before', async () => {
  const broadcast: number[] = [];
  const clock = new AdjustableClock({ broadcast: ({ rate }) => broadcast.push(rate) });
  const began = clock.now();
  await clock.fastForward(2000);
  expect(clock.now() - began).toBeGreaterThanOrEqual(2000);
  expect(broadcast[0]).toBeGreaterThan(1);
  expect([clock.rate, broadcast.at(-1)]).toEqual([1, 1]);
  clock.close();
});

test("a fast-forward is limited by etcd's latency", async () => {
  const rates: number[] = [];
  const clock = new AdjustableClock({ broadcast: ({ rate }) => rates.push(rate), roundTrip: () => wait(250) });
  await clock.fastForward(12_000);
  // 250 ms for an answer leave room for 4 cluster ms per real one
  expect(Math.min(...rates.slice(1, -1))).toBeLessThanOrEqual(4);
  clock.close();
});

test('an unresponsive etcd slows the clock down', async () => {
  const rates: number[] = [];
  const clock = new AdjustableClock({
    broadcast: ({ rate }) => rates.push(rate),
    roundTrip: () => new Promise(() => {}),
  });
  await clock.fastForward(9000);
  expect(rates.slice(0, 4)).toEqual([10, 5, 2.5, 1.25]);
  clock.close();
});

test('a pause leaves cluster time behind, and running ahead catches up', async () => {
  const clock = new AdjustableClock({ broadcast: () => {} });
  expect(clock.behind).toBeLessThan(50);
  clock.setPaused(true);
  await wait(600);
  clock.setPaused(false);
  expect(clock.behind).toBeGreaterThanOrEqual(550);
  await clock.fastForward(clock.behind);
  expect(clock.behind).toBeLessThan(100);
  clock.close();
});

test('closing the clock releases callers waiting for a fast-forward', async () => {
  const clock = new AdjustableClock({ broadcast: () => {} });
  const forward = clock.fastForward(3_600_000);
  clock.close();
  await forward;
  expect(clock.rate).toBe(1);
});
