import { expect, test } from 'vitest';
import type { Container, Pod } from '../../../kubernetes/api/generated/types.ts';
import { formatTime } from '../../../kubernetes/api/time.ts';
import { observeTiming } from './observed-timing.ts';
import { readyAt } from './probes.ts';
import { chooseTiming } from './timing.ts';

const at = (seconds: number) => formatTime(Date.UTC(2026, 0, 1) + seconds * 1000);
const probe = (settings: object = {}) => ({ tcpSocket: { port: 80 }, ...settings });
const everySecond = { readinessProbe: probe({ periodSeconds: 1 }) };

/** A pod that was scheduled at second 0. */
function podOf(container: Partial<Container>, started: number, ready: number, restartCount = 0): Pod {
  const conditions = [
    { type: 'PodScheduled', status: 'True', lastTransitionTime: at(0) },
    { type: 'ContainersReady', status: 'True', lastTransitionTime: at(ready) },
    { type: 'Ready', status: 'True', lastTransitionTime: at(9999) },
  ];
  const containerStatuses = [{ name: 'app', restartCount, state: { running: { startedAt: at(started) } } }];
  const spec = { containers: [{ name: 'app', ...container }] };
  return { metadata: { name: 'web', uid: `${ready}` }, spec, status: { conditions, containerStatuses } } as Pod;
}

const observe = (...pods: Pod[]) => observeTiming(pods, new Map());

test.each<[string, Partial<Container>, number, number]>([
  ['a probe that passes at once', { readinessProbe: probe() }, 0, 0],
  ['the third probe', { readinessProbe: probe() }, 20, 19_500],
  ['an initial delay', { readinessProbe: probe({ initialDelaySeconds: 7, periodSeconds: 3 }) }, 10, 9500],
  ['a probe that emulation repeated early', { readinessProbe: probe() }, 3, 0],
  ['a success threshold', { readinessProbe: probe({ periodSeconds: 2, successThreshold: 3 }) }, 8, 3500],
  ['a startup probe', { startupProbe: probe({ periodSeconds: 5, failureThreshold: 30 }), ...everySecond }, 15, 14_500],
  ['a liveness probe that passes earlier', { livenessProbe: probe({ periodSeconds: 2 }), ...everySecond }, 30, 3500],
])('the simulated pod is Ready when the real one was: %s', (_, container, seconds, expectedStartupMs) => {
  const pod = podOf(container, 2, 2 + seconds);
  const { launchMs, startupMs } = chooseTiming(pod, {}, observe(pod)).timing;
  expect(startupMs).toBe(expectedStartupMs);
  expect(launchMs + readyAt(pod.spec, startupMs)).toBe((2 + seconds) * 1000);
});

test('--startup replaces all of the observed start-up', () => {
  const pod = podOf({ livenessProbe: probe({ periodSeconds: 2 }), ...everySecond }, 2, 32);
  expect(chooseTiming(pod, { startupMs: 1000 }, observe(pod)).timing).toMatchObject({
    launchMs: 2000,
    startupMs: 1000,
  });
});

test('a timestamp that was rounded down does not cost a whole period', () => {
  expect(observe(podOf({ readinessProbe: probe() }, 2, 11))).toEqual({ launchMs: 2000, startupMs: 9500 });
});

test('without a probe only the launch is observed', () => {
  expect(observe(podOf({}, 3, 3))).toEqual({ launchMs: 3000 });
});

test('a slow first launch counts only for its init containers and a short setup', () => {
  const pod = podOf({}, 40, 40);
  expect(observe(pod)).toEqual({ launchMs: 3000 });
  const state = { terminated: { exitCode: 0, startedAt: at(19), finishedAt: at(39) } };
  const status = { ...pod.status, initContainerStatuses: [{ name: 'migrate', restartCount: 0, state }] };
  expect(observe({ ...pod, status } as Pod)).toEqual({ launchMs: 23_000 });
});

test('a restart or a reload of the page is no launch', () => {
  expect(observe(podOf(everySecond, 40, 44, 1))).toEqual({ startupMs: 3500 });
  expect(observe(podOf(everySecond, 5000, 5004))).toEqual({ startupMs: 3500 });
  expect(observe(podOf(everySecond, 5000, 6, 1))).toEqual({});
});

test('becoming Ready for the second time is no start-up', () => {
  const flapped = podOf(everySecond, 2, 200);
  expect(observe(flapped, podOf(everySecond, 2, 6)).startupMs).toBe(3500);
  expect(observe(podOf(everySecond, 2, 4000))).toEqual({ launchMs: 2000 });
  expect(observeTiming([flapped], new Map([['200', Date.parse(at(190))]]))).toEqual({ launchMs: 2000 });
  expect(observeTiming([flapped], new Map([['200', Date.parse(at(2))]])).startupMs).toBe(197_500);
});
