import { describe, expect, test } from 'vitest';
import type { ContainerState, ContainerStatus, Pod, PodSpec } from '../../api/generated/types.ts';
import type { RuntimePod } from '../pods/runtime-pod.ts';
import { containerStatuses } from './container-statuses.ts';
import { endedBy } from './ended-by.ts';
import { podPhase } from './generate.ts';
import { jsonEqual } from './json-equal.ts';
import { changes } from './manager.ts';

function pod(spec: Partial<PodSpec>): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p' },
    spec: { containers: [{ name: 'a' }, { name: 'b' }], ...spec },
  };
}

const status = (name: string, state: ContainerState, lastState: ContainerState = {}): ContainerStatus => ({
  name,
  state,
  lastState,
  image: '',
  imageID: '',
  ready: false,
  restartCount: 0,
});
const runs: ContainerState = { running: {} };
const ended = (exitCode: number): ContainerState => ({ terminated: { exitCode } });
const waits: ContainerState = { waiting: {} };

describe('phase', () => {
  test.each<[string, string, ContainerState, ContainerState, boolean, string]>([
    ['both run', 'Always', runs, runs, false, 'Running'],
    ['one waits for its first start', 'Always', runs, waits, false, 'Pending'],
    ['one has exited', 'Never', runs, ended(0), false, 'Running'],
    ['both succeeded', 'Never', ended(0), ended(0), false, 'Succeeded'],
    ['one failed', 'Never', ended(0), ended(1), false, 'Failed'],
    ['both succeeded and will be restarted', 'Always', ended(0), ended(0), false, 'Running'],
    ['one failed and will be restarted', 'OnFailure', ended(0), ended(1), false, 'Running'],
    ['torn down after success', 'Always', ended(0), ended(0), true, 'Succeeded'],
    ['torn down with a failure', 'Always', ended(0), ended(137), true, 'Failed'],
  ])('%s', (_, restartPolicy, a, b, terminal, wanted) => {
    expect(podPhase(pod({ restartPolicy }), [], [status('a', a), status('b', b)], terminal)).toBe(wanted);
  });

  test('a container waiting to restart counts as stopped, not pending', () => {
    expect(podPhase(pod({}), [], [status('a', runs), status('b', waits, ended(1))], false)).toBe('Running');
  });

  test('init containers keep the pod Pending or fail it', () => {
    const init = [{ name: 'i' }];
    const none = [status('a', waits), status('b', waits)];
    expect(podPhase(pod({ initContainers: init }), [status('i', runs)], none, false)).toBe('Pending');
    expect(podPhase(pod({ initContainers: init, restartPolicy: 'Never' }), [status('i', ended(1))], none, false)).toBe(
      'Failed',
    );
    expect(
      podPhase(pod({ initContainers: init }), [status('i', ended(0))], [status('a', runs), status('b', runs)], false),
    ).toBe('Running');
  });
});

test('a pod stays Running while a restarted sidecar awaits its startup probe', () => {
  const initContainers = [{ name: 's', restartPolicy: 'Always', startupProbe: {} }];
  const again = { ...status('s', runs, ended(1)), started: false };
  const phase = (regular: ContainerState) =>
    podPhase(pod({ initContainers }), [again], [status('a', regular), status('b', regular)], false);
  expect([phase(runs), phase(waits)]).toEqual(['Running', 'Pending']);
});

describe('the status patch', () => {
  const reported = {
    phase: 'Running',
    podIP: '10.244.1.2',
    podIPs: [{ ip: '10.244.1.2' }],
    conditions: [{ type: 'Ready', status: 'True' }],
  };

  test('is empty if nothing changed, treating absent and empty fields as equal', () => {
    expect(changes(reported, structuredClone(reported))).toEqual({});
    expect(changes(reported, { ...reported, containerStatuses: [], reason: '' })).toEqual({});
  });
  test('contains only changed fields, with null for removals', () => {
    expect(changes({ ...reported, reason: 'x' }, { ...reported, phase: 'Failed' })).toEqual({
      phase: 'Failed',
      reason: null,
    });
  });
  test('replaces the old pod IP', () => {
    expect(changes(reported, { ...reported, podIPs: [{ ip: '10.244.1.9' }] })).toEqual({
      podIPs: [{ $patch: 'replace' }, { ip: '10.244.1.9' }],
    });
  });
  test("clears a condition's old reason and message", () => {
    const why = { reason: 'ContainersNotReady', message: 'containers with unready status: [a]' };
    const unready = { ...reported, conditions: [{ type: 'Ready', status: 'False', ...why }] };
    expect(changes(unready, reported)).toEqual({
      conditions: [{ type: 'Ready', status: 'True', reason: null, message: null }],
    });
  });
  test('ignores conditions owned by other components', () => {
    const others = { ...reported, conditions: [...reported.conditions, { type: 'example.org/gate', status: 'True' }] };
    expect(changes(others, reported)).toEqual({});
    const unready = { ...reported, conditions: [{ type: 'Ready', status: 'False' }] };
    expect(changes(others, unready)).toEqual({ conditions: [{ type: 'Ready', status: 'False' }] });
  });
});

test('jsonEqual ignores null fields, but not zero, false or list order', () => {
  expect(jsonEqual({ a: [1, { b: null, c: 1 }] }, { a: [1, { c: 1 }] })).toBe(true);
  expect(jsonEqual({ a: 0 }, {})).toBe(false);
  expect(jsonEqual([1, 2], [2, 1])).toBe(false);
  expect(jsonEqual(undefined, false)).toBe(false);
});

test('node-pressure eviction sets DisruptionTarget; eviction for exceeding a limit does not', () => {
  const kill = { reason: 'Evicted', message: 'The node was low on resource: memory. ' };
  const before = { phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }] };
  expect(endedBy(kill, before, 0)).toEqual({ ...before, ...kill, phase: 'Failed' });
  expect(endedBy({ ...kill, disruption: 'TerminationByKubelet' }, before, 0)).toMatchObject({
    conditions: [
      { type: 'Ready' },
      { type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet', message: kill.message },
    ],
  });
  expect(endedBy({ graceSeconds: 1 }, before, 0)).toBe(before);
});

describe('containers', () => {
  const one = (runtimePod: Partial<RuntimePod>, old: ContainerStatus[] = []) => {
    const example = pod({
      containers: [{ name: 'a' }],
      securityContext: { runAsUser: 1000, runAsGroup: 3000, supplementalGroups: [4000], fsGroup: 2000 },
    });
    const [found] = containerStatuses(
      {
        pod: example,
        runtimePod: runtimePod as RuntimePod,
        runtimeName: 'crun',
        oldStatuses: () => old,
        failure: () => undefined,
        terminationMessage: () => '',
      },
      'container',
    );
    return found;
  };

  test('a running container that disappears waits to restart, with lastState ContainerStatusUnknown', () => {
    const sandboxes = [{ state: 'ready' }] as RuntimePod['sandboxes'];
    const found = one({ sandboxes, containers: [] }, [{ ...status('a', { running: {} }), restartCount: 2 }]);
    expect(found).toMatchObject({
      restartCount: 3,
      state: { waiting: { reason: 'ContainerCreating' } },
      lastState: {
        terminated: {
          reason: 'ContainerStatusUnknown',
          exitCode: 137,
          message: 'The container could not be located when the pod was deleted.  The container used to be Running',
        },
      },
    });
  });

  test('the status reports the user and all groups', () => {
    const container = { metadata: { name: 'a', attempt: 0 }, state: 'running', startedAt: 0, annotations: {} };
    const found = one({ sandboxes: [], containers: [container] as unknown as RuntimePod['containers'] });
    expect(found?.user).toEqual({ linux: { uid: 1000, gid: 3000, supplementalGroups: [3000, 4000, 2000] } });
  });
});
