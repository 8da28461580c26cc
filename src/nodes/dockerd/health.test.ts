// Health checks on a model of an emulated container.

import { expect, test } from 'vitest';
import { sleep } from '../../base/env/clock.ts';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import type { HealthConfig } from '../image-store/oci-image.ts';
import type { ContainerRecord } from './api.ts';
import { monitorHealth } from './health.ts';

/** Each status in 100 s, with the second in which it began. All of the first `emulated` seconds are emulation's. */
async function run(check: HealthConfig, passes: (second: number) => boolean, emulated = 0) {
  const simulation = new Simulation();
  const { clock } = simulation.env('node-1');
  const startedAt = clock.now();
  const seconds = () => (clock.now() - startedAt) / 1000;
  const record: Pick<ContainerRecord, 'config' | 'health'> = {
    config: { Healthcheck: { Test: ['CMD', 'x'], ...check } },
  };
  const read = async () => ({
    now: clock.now(),
    computing: 0,
    emulation: Math.min(seconds(), emulated) * 1000,
    nodeEmulation: 0,
  });
  const exec = async () => ({
    exitCode: passes(seconds()) ? 0 : 1,
    stdout: new Uint8Array(),
    stderr: new Uint8Array(),
  });
  const stop = new AbortController();
  const host = { date: clock, clock: { node: clock, startedAt, read, awaitStart: () => () => {} }, exec };
  monitorHealth(record, host, stop.signal).catch(() => {});
  const began: Record<string, number> = {};
  const watch = async () => {
    for (await sleep(clock, 500); seconds() < 100; await sleep(clock, 1000))
      began[record.health?.status ?? 'none'] ??= Math.floor(seconds());
    stop.abort();
  };
  await simulation.finish(watch());
  const secondOf = (time: number | undefined) => time && Math.floor((time - startedAt) / 1000);
  expect(secondOf(record.health?.unhealthyAt)).toBe(began.unhealthy);
  expect(secondOf(record.health?.firstHealthyAt)).toBe(began.healthy);
  return began;
}

test('by default, three failures 30 s apart make a container unhealthy', async () => {
  expect(await run({}, () => false)).toEqual({ starting: 0, unhealthy: 90 });
});

test('NONE disables the check', async () => {
  expect(await run({ Test: ['NONE'] }, () => false)).toEqual({ none: 0 });
});

test('failures in the start period count only after a success', async () => {
  const check = { StartPeriod: 60e9, Interval: 10e9, Retries: 1 };
  expect(await run(check, (second) => second === 15)).toEqual({ starting: 0, healthy: 15, unhealthy: 25 });
  expect(await run(check, () => false)).toEqual({ starting: 0, unhealthy: 60 });
});

test('time that emulation costs does not use up the retries', async () => {
  expect(await run({ Interval: 2e9 }, (second) => second >= 40, 40)).toEqual({ starting: 0, healthy: 40 });
  expect(await run({ Interval: 2e9 }, () => false, 40)).toEqual({ starting: 0, unhealthy: 46 });
});
