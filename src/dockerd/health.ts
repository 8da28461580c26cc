// Runs a container's health check, in container time like the kubelet's probes. See docs/learning/time.md.

import type { ContainerClock } from '../cri/container-clock.ts';
import { ProbeClock } from '../cri/probe-clock.ts';
import type { ExecResult } from '../cri/runtime.ts';
import { type Clock, sleep } from '../env/clock.ts';
import { concat } from '../lib/encoding/bytes.ts';
import { messageOf } from '../lib/errors.ts';
import type { ContainerRecord, Health } from './api.ts';

interface HealthHost {
  date: Pick<Clock, 'now'>;
  clock: ContainerClock;
  exec(command: string[], timeoutSeconds: number, deadline: AbortSignal): Promise<ExecResult>;
}

/** The least ms before a failure that came too early is tried again. */
const minRetryMs = 1000;

/** Updates `record.health` until `signal` aborts, and then rejects. Resolves at once if there is no check. */
export async function monitorHealth(
  record: Pick<ContainerRecord, 'config' | 'health'>,
  { date, clock, exec }: HealthHost,
  signal: AbortSignal,
): Promise<void> {
  const { Healthcheck: check = {}, Shell = ['/bin/sh', '-c'] } = record.config;
  const [kind, ...words] = check.Test ?? [];
  if (kind !== 'CMD' && kind !== 'CMD-SHELL') return;
  const health: Health = { status: 'starting', failingStreak: 0, log: record.health?.log ?? [] };
  record.health = health;
  const timeout = (check.Timeout || 30e9) / 1e6;
  const probe = async (deadline: AbortSignal) => {
    try {
      const { exitCode, stdout, stderr } = await exec(
        kind === 'CMD' ? words : [...Shell, ...words],
        timeout / 1000,
        deadline,
      );
      return { exitCode, output: new TextDecoder().decode(concat([stdout, stderr]).subarray(0, 4096)) };
    } catch (error) {
      return {
        exitCode: -1,
        output: deadline.aborted ? `Health check exceeded timeout (${timeout / 1000}s)` : messageOf(error),
      };
    }
  };
  /** Container time at the last result that counted. */
  let age = 0;
  const inStartPeriod = () => health.status === 'starting' && age < (check.StartPeriod ?? 0) / 1e6;
  const nextInterval = () => (inStartPeriod() ? check.StartInterval || 5e9 : check.Interval || 30e9) / 1e6;
  const probeClock = new ProbeClock(clock, nextInterval(), () => {});
  try {
    for (let delay = nextInterval(); ; ) {
      await sleep(clock.node, delay, signal);
      const start = date.now();
      const result = await probeClock.withTimeout(timeout, probe);
      const before = age;
      age += nextInterval();
      const earlyBy = result.exitCode && (await probeClock.earlyBy(nextInterval(), health.status === 'healthy'));
      signal.throwIfAborted();
      if (earlyBy > 0) age = before;
      else {
        health.log = [...health.log.slice(-4), { start, end: date.now(), ...result }];
        if (result.exitCode === 0) {
          probeClock.reset();
          Object.assign(health, { status: 'healthy', failingStreak: 0 });
        } else if (!inStartPeriod() && ++health.failingStreak >= (check.Retries || 3)) health.status = 'unhealthy';
      }
      delay = Math.min(earlyBy > 0 ? Math.max(earlyBy, minRetryMs) : Infinity, nextInterval());
    }
  } finally {
    probeClock.reset();
  }
}
