import { expect, test } from 'vitest';
import { startCluster } from '../testing/cluster.ts';
import { Ticker } from './ticker.ts';

function start(slack: number) {
  const world = { now: 0, ticks: 0, timer: undefined as { due: number; fire(): void } | undefined };
  const ticker = new Ticker(
    {
      now: () => world.now,
      after(milliseconds, fire) {
        world.timer = { due: world.now + milliseconds, fire };
        return () => {
          world.timer = undefined;
        };
      },
      slack: () => slack,
      tick: () => void world.ticks++,
    },
    100,
  );
  return { world, ticker };
}

test('wakes once per batch of ticks', () => {
  const { world } = start(3);
  expect(world.timer?.due).toBe(300);
  world.now = 300;
  world.timer?.fire();
  expect([world.ticks, world.timer?.due]).toEqual([3, 600]);
});

test('catchUp delivers due ticks and reschedules without drift', () => {
  const { world, ticker } = start(4);
  for (const [now, ticks, due] of [
    [99, 0, 400],
    [250, 2, 600],
    [299, 2, 600],
    [550, 5, 900],
  ] as const) {
    world.now = now;
    ticker.catchUp();
    expect([world.ticks, world.timer?.due]).toEqual([ticks, due]);
  }
});

test('a stalled thread receives only the planned ticks', () => {
  const { world, ticker } = start(4);
  world.now = 60_000;
  ticker.catchUp();
  ticker.catchUp();
  expect([world.ticks, world.timer?.due]).toEqual([4, 60_400]);
});

test('delivers no ticks after stop', () => {
  const { world, ticker } = start(1);
  ticker.stop();
  world.now = 500;
  ticker.catchUp();
  expect([world.ticks, world.timer]).toEqual([0, undefined]);
});

test('with batched ticks, failover usually takes one election timeout', async () => {
  const took: number[] = [];
  for (let seed = 1; seed <= 60; seed++) {
    const cluster = await startCluster({ seed, config: { heartbeatTicks: 3 } });
    const { clock } = cluster.env;
    const killedAt = clock.now() + 2000 + 7 * seed;
    clock.after(killedAt - clock.now(), () => {});
    await cluster.until(() => clock.now() >= killedAt);
    const dead = cluster.leader();
    cluster.kill(dead);
    const others = cluster.names.filter((name) => name !== dead);
    await cluster.until(() => others.some((name) => cluster.member(name).inspect().role === 'leader'));
    took.push(clock.now() - killedAt);
  }
  // in virtual time: ten to twenty ticks after the last heartbeat, unless the vote is split
  expect(Math.min(...took)).toBeGreaterThan(600);
  expect(took.filter((ms) => ms < 2000).length).toBeGreaterThanOrEqual(50);
});
