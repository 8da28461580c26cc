// Runs a container's health check, in container time like the kubelet's probes. See docs/learning/time.md.

import { type Clock, sleep } from '../../base/env/clock.ts';
import { concat } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { nanosecondsPerMs } from '../../base/lib/go-duration.ts';
import type { ContainerClock } from '../../kubernetes/cri/container-clock.ts';
import { ProbeClock } from '../../kubernetes/cri/probe-clock.ts';
import type { ExecResult } from '../../kubernetes/cri/runtime.ts';
import type { HealthConfig } from '../image-store/oci-image.ts';
import type { ContainerRecord, Health } from './api.ts';

interface HealthHost {
  date: Pick<Clock, 'now'>;
  clock: ContainerClock;
  exec(command: string[], timeoutSeconds: number, deadline: AbortSignal): Promise<ExecResult>;
}

/** The minimum delay before a check that failed too early is retried. */
const minRetryMs = 1000;
const maxOutputBytes = 4096;
const maxLogEntries = 5;

const toMs = (nanoseconds?: number) => (nanoseconds ?? 0) / nanosecondsPerMs;

/** Applies Docker's defaults, and converts durations to ms. */
export function healthSettings(check: HealthConfig) {
  return {
    timeout: toMs(check.Timeout) || 30_000,
    interval: toMs(check.Interval) || 30_000,
    startPeriod: toMs(check.StartPeriod),
    startInterval: toMs(check.StartInterval) || 5000,
    retries: check.Retries || 3,
  };
}

async function runCheck(exec: HealthHost['exec'], command: string[], timeoutSeconds: number, deadline: AbortSignal) {
  try {
    const { exitCode, stdout, stderr } = await exec(command, timeoutSeconds, deadline);
    const output = concat([stdout, stderr]).subarray(0, maxOutputBytes);
    return { exitCode, output: new TextDecoder().decode(output) };
  } catch (error) {
    const output = deadline.aborted ? `Health check exceeded timeout (${timeoutSeconds}s)` : messageOf(error);
    return { exitCode: -1, output };
  }
}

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

  const { timeout, interval, startPeriod, startInterval, retries } = healthSettings(check);
  const command = kind === 'CMD' ? words : [...Shell, ...words];
  const probe = (deadline: AbortSignal) => runCheck(exec, command, timeout / 1000, deadline);

  /** Container time at the last result that counted. */
  let age = 0;
  const inStartPeriod = () => health.status === 'starting' && age < startPeriod;
  const nextInterval = () => (inStartPeriod() ? startInterval : interval);
  const probeClock = new ProbeClock(clock, nextInterval(), () => {});

  function recordResult(entry: Health['log'][number]): void {
    health.log = [...health.log, entry].slice(-maxLogEntries);
    if (entry.exitCode === 0) {
      probeClock.reset();
      health.status = 'healthy';
      health.failingStreak = 0;
      health.firstHealthyAt ??= entry.end;
    } else if (!inStartPeriod()) {
      health.failingStreak++;
      if (health.failingStreak !== retries) return;
      health.status = 'unhealthy';
      health.unhealthyAt = entry.end;
    }
  }

  try {
    let delay = nextInterval();
    while (true) {
      await sleep(clock.node, delay, signal);
      const start = date.now();
      const result = await probeClock.withTimeout(timeout, probe);
      const previousAge = age;
      age += nextInterval();

      // A failure that came too early in container time does not count, and is tried again.
      let earlyBy = 0;
      if (result.exitCode !== 0) earlyBy = await probeClock.earlyBy(nextInterval(), health.status === 'healthy');
      signal.throwIfAborted();
      if (earlyBy > 0) {
        age = previousAge;
        delay = Math.min(Math.max(earlyBy, minRetryMs), nextInterval());
      } else {
        recordResult({ start, end: date.now(), ...result });
        delay = nextInterval();
      }
    }
  } finally {
    probeClock.reset();
  }
}
