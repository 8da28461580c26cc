import { expect, test } from 'vitest';
import type { ContainerState, Pod } from '../../kubernetes/api/generated/types.ts';
import { summarizePod } from '../../kubernetes/api/tables/pods.ts';
import { ageOf, viewPod } from './kube.ts';

const status = (name: string, state: ContainerState, started = false) => ({
  name,
  state,
  started,
  ready: false,
  restartCount: 0,
  image: 'a',
  imageID: '',
});
const waits = (reason: string): ContainerState => ({ waiting: { reason } });
const ended = (exitCode: number, reason?: string): ContainerState => ({
  terminated: { exitCode, ...(reason ? { reason } : {}) },
});

test.each([
  ['Init:0/2', [status('one', { running: {} }), status('two', waits('PodInitializing'))]],
  ['Init:1/2', [status('one', ended(0, 'Completed')), status('two', { running: {} })]],
  ['Init:CrashLoopBackOff', [status('one', waits('CrashLoopBackOff')), status('two', waits('PodInitializing'))]],
  ['Init:Error', [status('one', ended(1, 'Error')), status('two', waits('PodInitializing'))]],
  ['PodInitializing', [status('one', ended(0, 'Completed')), status('two', { running: {} }, true)]],
])('a pod\'s status is "%s", as in kubectl', (word, initContainerStatuses) => {
  const pod = {
    metadata: { name: 'web' },
    spec: {
      nodeName: 'node-1',
      initContainers: [
        { name: 'one' },
        { name: 'two', ...(word === 'PodInitializing' && { restartPolicy: 'Always' }) },
      ],
      containers: [{ name: 'web' }],
    },
    status: {
      phase: 'Pending',
      initContainerStatuses,
      containerStatuses: [status('web', waits('PodInitializing'))],
    },
  } as Pod;
  expect(viewPod(pod).word).toBe(word);
  expect(summarizePod(pod).status).toBe(word);
});

test.each([
  [true, 2, 'ready'],
  [false, 1, 'working'],
])('counts a native sidecar (ready: %s) as kubectl does', (ready, readyContainers, tone) => {
  const pod = {
    metadata: { name: 'web' },
    spec: {
      initContainers: [{ name: 'init' }, { name: 'proxy', restartPolicy: 'Always' }],
      containers: [{ name: 'web' }],
    },
    status: {
      phase: 'Running',
      initContainerStatuses: [
        { ...status('init', ended(0)), ready: true, restartCount: 1 },
        { ...status('proxy', { running: {} }, true), ready, restartCount: 3 },
      ],
      containerStatuses: [{ ...status('web', { running: {} }, true), ready: true }],
    },
  } as Pod;
  expect(viewPod(pod)).toMatchObject({ readyContainers, containers: 2, restarts: 3, tone });
  expect(summarizePod(pod)).toMatchObject({ ready: readyContainers, total: 2, restarts: 3 });
});

test("ages match kubectl's", () => {
  const hour = 3_600_000;
  expect([192_000, 5.25 * hour, 52 * hour, 400 * 24 * hour].map((age) => ageOf(1, 1 + age))).toEqual([
    '3m12s',
    '5h15m',
    '2d4h',
    '400d',
  ]);
  expect(ageOf('2026-01-01T00:00:00Z', Date.parse('2026-01-01T00:00:45Z'))).toBe('45s');
  expect(ageOf(5000, 0)).toBe('0s');
});
