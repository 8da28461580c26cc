// Probe workers on a model of an emulated container.

import { expect, test } from 'vitest';
import { sleep } from '../../../base/env/clock.ts';
import { Simulation } from '../../../base/env/simulated/simulation.ts';
import { emulationAllowanceMs, emulationSlowdown } from '../../api/emulation.ts';
import type { Pod, Probe } from '../../api/generated/types.ts';
import type { ContainerStatus } from '../../cri/runtime.ts';
import { type ProbeKind, ProbeWorker } from './worker.ts';

interface Program {
  /** The seconds between which it computes. */
  computes?: [from: number, to: number];
  /** The seconds until a probe at second `now` succeeds, or false if it is refused. */
  responds(now: number): number | false;
}

/** What the worker reports in ten minutes, with the second of each report. Repeated successes are left out. */
async function run(kind: ProbeKind, probe: Probe, { computes: [from, to] = [0, 0], responds }: Program) {
  const simulation = new Simulation();
  const { clock } = simulation.env('node-1');
  const startedAt = clock.now();
  const seconds = () => (clock.now() - startedAt) / 1000;
  const reports: string[] = [];
  const report = (what: string) => reports.push(`${what} ${Math.round(seconds())}`);
  let awaiting = 0;
  const worker = new ProbeWorker({
    kind,
    pod: () => ({ metadata: {} }) as Pod,
    container: { name: 'main' },
    probe,
    clock,
    clusterClock: clock,
    status: () => ({ id: 'a', state: 'running', startedAt }) as ContainerStatus,
    started: () => kind !== 'startup' || reports.at(-1)?.startsWith('success') === true,
    containerClock: async () => ({
      node: clock,
      startedAt,
      async read() {
        const computing = Math.max(0, Math.min(seconds(), to) - from) * 1000;
        return { now: clock.now(), computing, emulation: computing * (1 - 1 / emulationSlowdown), nodeEmulation: 0 };
      },
      awaitStart() {
        awaiting++;
        return () => awaiting--;
      },
    }),
    async probeOnce(_, deadline) {
      const delay = responds(seconds());
      const isOk =
        delay !== false &&
        (await sleep(clock, delay * 1000, deadline).then(
          () => true,
          () => false,
        ));
      return { verdict: isOk ? 'success' : 'failure', message: '' };
    },
    onAllowanceExceeded: () => report('exceeded'),
    onResult: (_, { verdict }) => verdict === 'failure' && reports.length < 8 && report('unhealthy'),
    onVerdict: (_, verdict) => report(verdict),
  });
  await simulation.run(600_000);
  worker.stop();
  expect(awaiting).toBe(0);
  return reports;
}

const never = 1e6;
const slowStart: Program = { computes: [0, 120], responds: (now) => now >= 120 && 0 };

test('a slow start fails no liveness probe', async () => {
  expect(await run('liveness', { initialDelaySeconds: 5 }, slowStart)).toEqual([]);
});

test('a slow start uses up as much of a startup probe as it would natively, and is noticed promptly', async () => {
  expect(await run('startup', { periodSeconds: 1 }, slowStart)).toEqual(['unhealthy 0', 'unhealthy 90', 'success 120']);
});

test('a program that natively listens at once is ready without a failure, or the wait for a period', async () => {
  expect(await run('readiness', {}, { computes: [0, 0.9], responds: (now) => now >= 0.9 && 0 })).toEqual(['success 1']);
});

test("a program that sleeps before it listens is ready on upstream's schedule", async () => {
  expect(await run('readiness', {}, { responds: (now) => now >= 1 && 0 })).toEqual(['unhealthy 0', 'success 10']);
});

test('a response that takes long to compute does not time out', async () => {
  expect(await run('liveness', {}, { computes: [0, never], responds: () => 20 })).toEqual([]);
});

test('a probe that timed out is not repeated while the container still computes its response', async () => {
  const sent: number[] = [];
  const responds = (now: number) => (sent.push(Math.round(now)) === 1 ? 120 : 0);
  await run('readiness', {}, { computes: [0, 120], responds });
  expect(sent.slice(0, 2)).toEqual([0, expect.closeTo(121, -0.5)]);
});

test("a wrong port fails on upstream's schedule, after the start", async () => {
  expect(await run('liveness', { initialDelaySeconds: 5 }, { computes: [0, 0.2], responds: () => false })).toEqual([
    'unhealthy 5',
    'unhealthy 15',
    'unhealthy 25',
    'failure 25',
  ]);
});

test.each([
  ['a deadlock', never],
  ['a handler that sleeps too long', 1.2],
])("%s fails on upstream's schedule", async (_, delay) => {
  expect(await run('liveness', {}, { responds: (now) => (now < 15 ? 0 : delay) })).toEqual([
    'unhealthy 21',
    'unhealthy 32',
    'unhealthy 43',
    'failure 43',
  ]);
});

test.each<[string, Program, number]>([
  ['at the start', { computes: [0, never], responds: () => false }, 20],
  ['later', { computes: [15, never], responds: (now) => (now < 15 ? 0 : never) }, 43],
])('an endless loop %s fails within the allowance', async (_, program, upstream) => {
  const reports = await run('liveness', {}, program);
  expect(reports.filter((report) => report.startsWith('exceeded'))).toHaveLength(1);
  expect(Number(/^failure (\d+)$/.exec(reports.at(-1)!)?.[1])).toBeLessThanOrEqual(
    upstream + emulationAllowanceMs / 1000,
  );
});

test("a busy pod that stops being ready leaves on upstream's schedule", async () => {
  const reports = await run('readiness', {}, { computes: [0, never], responds: (now) => now < 15 && 0 });
  expect(reports.slice(0, 5)).toEqual(['success 0', 'unhealthy 20', 'unhealthy 30', 'unhealthy 40', 'failure 40']);
});
