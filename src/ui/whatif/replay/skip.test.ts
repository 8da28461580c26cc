import { expect, test } from 'vitest';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { Conductor } from '../../../base/trace/conductor.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { LiveState } from './live-outcome.ts';
import { maxSkipMs, skipWait } from './skip.ts';

const forwardRate = 40;
const sampleIntervalMs = 100;

/** In a cluster whose components do nothing. Resolves with the cluster time and the real time at which it ended. */
async function skip(stateAt: (time: number) => Partial<LiveState>) {
  const timers = new Simulation({ seed: 1, start: 0 });
  let time = 0;
  let forward: { until: number; done(): void } | undefined;
  let live = stateAt(0) as LiveState;

  function fastForward(milliseconds: number): Promise<void> {
    forward?.done();
    forward = undefined;
    if (milliseconds === 0) return Promise.resolve();
    return new Promise((done) => {
      forward = { until: time + milliseconds, done };
    });
  }

  function tick() {
    time += forward ? forwardRate : 1;
    if (forward && time >= forward.until) void fastForward(0);
    if (timers.now() % sampleIntervalMs === 0) live = stateAt(time) as LiveState;
    timers.after(1, tick);
  }

  tick();
  const cluster = {
    clock: { now: () => time, fastForward },
    conductor: new Conductor(),
    trace: { subscribe: () => () => {} },
    onProcesses(notify: (all: []) => void) {
      notify([]);
      return () => {};
    },
  } as unknown as Cluster;
  const { signal } = new AbortController();
  await timers.finish(skipWait(cluster, { timers, signal, live: () => live, fastForward, awaitsPause: true }));
  expect(forward).toBeUndefined();
  return { time, realTime: timers.now() };
}

test('it stops just after a pod begins to serve', async () => {
  const { time, realTime } = await skip((now) =>
    now < 60_500 ? { working: 0, nextTime: 60_000 } : { working: 1, nextTime: 100_000 },
  );
  expect(time).toBeGreaterThanOrEqual(60_500);
  expect(time).toBeLessThan(61_000);
  expect(realTime).toBeLessThan(3000);
});

test('it stops at the end of the replay', async () => {
  const { time } = await skip((now) => ({ nextTime: 20_000, isFinished: now >= 20_000 }));
  expect(Math.round(time / 1000)).toBe(20);
});

test('a long wait is skipped in parts', async () => {
  const { time } = await skip(() => ({ nextTime: 3600_000 }));
  expect(Math.round(time / 1000)).toBe(maxSkipMs / 1000);
});

test('the wait of a cycle is skipped although its replay has finished', async () => {
  const { time, realTime } = await skip((now) => ({ nextTime: 0, isFinished: true, working: now < 60_000 ? 1 : 0 }));
  expect(time).toBeGreaterThanOrEqual(60_000);
  expect(realTime).toBeLessThan(3000);
});
