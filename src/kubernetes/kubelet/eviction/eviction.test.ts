import { expect, test } from 'vitest';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import type { Pod } from '../../api/generated/types.ts';
import type { EventRecorder } from '../../client/record/event-recorder.ts';
import type { KillRequest, PodWorkers } from '../pods/pod-workers.ts';
import { containerNameLabel, podUidLabel } from '../pods/runtime-pod.ts';
import type { UsageMeter } from '../stats/usage.ts';
import { EvictionManager } from './manager.ts';

const Mi = 2 ** 20;

/** A node with 1000 MiB each of memory and disk. Usage of each pod's container and "cache" volume is in MiB. */
function node(
  pods: {
    name: string;
    memory?: number;
    processes?: number;
    root?: number;
    /** What the runtime reports for the writable layer. */
    layer?: number | Error;
    cache?: number;
    spec?: object;
    annotations?: object;
  }[],
  stored = 100,
) {
  const killed = new Map<string, KillRequest>();
  const events: string[] = [];
  const finished = new Set<string>();
  let free = 1000 - stored;
  const active = pods.map(
    ({ name, spec, annotations }) =>
      ({
        metadata: { name, uid: name, annotations },
        spec: { volumes: [{ name: 'cache', emptyDir: {} }], containers: [{ name: 'main' }], ...spec },
      }) as Pod,
  );
  const sizes = new Map(
    pods.flatMap(({ name, root = 0, cache = 0 }) => [
      [`/root/${name}`, root],
      [`/cache/${name}`, cache],
    ]),
  );
  const measured: string[][] = [];
  const signal = new AbortController().signal;
  const clock = new ScaledClock();
  const manager = new EvictionManager({
    meter: {
      read: async () =>
        pods.map(({ name, memory = 1, processes = 1 }) => ({
          containerId: name,
          podUid: name,
          cpuUsageNanos: 0,
          memoryWorkingSetBytes: memory * Mi,
          processCount: processes,
          directories: [`/root/${name}`],
        })),
    } as unknown as UsageMeter,
    runtime: {
      listContainers: async () =>
        pods.map(({ name }) => ({
          id: name,
          state: finished.has(name) ? 'exited' : 'running',
          labels: { [containerNameLabel]: 'main', [podUidLabel]: name },
        })) as never,
      async writableLayerBytes(id) {
        const { layer = 0 } = pods.find(({ name }) => name === id) ?? {};
        if (layer instanceof Error) throw layer;
        return layer * Mi;
      },
      removeContainer: async (id) => {
        free += sizes.get(`/root/${id}`) ?? 0;
      },
    },
    os: {
      disk: async () => ({ capacityBytes: 1000 * Mi, availableBytes: free * Mi }),
      pids: async () => ({
        capacity: 1000,
        available: pods.reduce((left, { processes = 1 }) => left - processes, 1000),
      }),
      run: async ([, , ...paths]) => {
        measured.push(paths);
        const lines = paths.map((path) => `${(sizes.get(path) ?? 0) * 1024}\t${path}\n`);
        return { stdout: new TextEncoder().encode(lines.join('')), stderr: new Uint8Array(), exitCode: 0 };
      },
    },
    clock,
    workers: {
      active: () => active,
      phase: (uid: string) => (finished.has(uid) ? 'finished' : killed.has(uid) ? 'terminating' : 'sync'),
      kill: (uid: string, request: KillRequest) => killed.set(uid, request),
    } as unknown as PodWorkers,
    recorder: {
      event: (about: { metadata: { name: string } }, _: string, reason: string) =>
        events.push(`${about.metadata.name} ${reason}`),
    } as unknown as EventRecorder,
    node: { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-1' }, spec: {} },
    volumePath: (uid) => `/cache/${uid}`,
    memoryBytes: () => 1000 * Mi,
    threshold: undefined,
    idle: false,
    onPressure: () => events.push('told'),
    signal,
  });
  return { manager, killed, events, measured, finished };
}

test('without pressure, evicts nothing and does not measure disk usage', async () => {
  const { manager, killed, events, measured } = node([{ name: 'a', memory: 500, root: 300 }]);
  await manager.synchronize();
  expect([killed.size, events, measured, manager.pressures()]).toEqual([0, [], [], []]);
});

test('evicts pods that exceed an emptyDir, container or pod storage limit', async () => {
  const limits = (size: string) => ({ resources: { limits: { 'ephemeral-storage': size } } });
  const sidecar = { name: 'other', ...limits('100Mi') };
  const { manager, killed, measured } = node([
    { name: 'volume', cache: 11, spec: { volumes: [{ name: 'cache', emptyDir: { sizeLimit: '10Mi' } }] } },
    { name: 'container', root: 11, spec: { containers: [{ name: 'main', ...limits('10Mi') }, sidecar] } },
    { name: 'sum', root: 5, cache: 6, spec: { containers: [{ name: 'main', ...limits('10Mi') }] } },
    { name: 'within', root: 5, cache: 5, spec: { containers: [{ name: 'main', ...limits('10Mi') }] } },
    { name: 'free', root: 50, cache: 50 },
  ]);
  await manager.synchronize();
  expect([...killed].map(([name, { message }]) => [name, message])).toEqual([
    ['volume', 'Usage of EmptyDir volume "cache" exceeds the limit "10Mi". '],
    ['container', 'Container main exceeded its local ephemeral storage limit "10Mi". '],
    ['sum', 'Pod ephemeral local storage usage exceeds the total limit of containers 10Mi. '],
  ]);
  expect(measured.flat()).not.toContain('/root/free');
});

test('a writable layer that cannot be measured does not protect other pods', async () => {
  const spec = { containers: [{ name: 'main', resources: { limits: { 'ephemeral-storage': '10Mi' } } }] };
  const { manager, killed } = node([
    { name: 'unknown', layer: new Error('snapshot does not exist'), spec },
    { name: 'large', layer: 11, spec },
  ]);
  await manager.synchronize();
  expect([...killed.keys()]).toEqual(['large']);
});

test('disk pressure evicts the pod furthest over its request, and stops if that reclaims enough', async () => {
  const requesting = { containers: [{ name: 'main', resources: { requests: { 'ephemeral-storage': '700Mi' } } }] };
  const { manager, killed, events, finished } = node(
    [
      { name: 'asked', root: 600, spec: requesting },
      { name: 'some', cache: 100 },
      { name: 'more', root: 220 },
    ],
    920,
  );
  await manager.synchronize();
  expect([...killed.keys()]).toEqual(['more']);
  expect(killed.get('more')).toMatchObject({
    reason: 'Evicted',
    disruption: 'TerminationByKubelet',
    message:
      'The node was low on resource: ephemeral-storage. Threshold quantity: 100Mi, available: 80Mi. ' +
      'Container main was using 220Mi, request is 0, has larger consumption of ephemeral-storage. ',
  });
  expect(manager.pressures()).toEqual(['DiskPressure']);
  expect(events).toEqual(['told', 'node-1 EvictionThresholdMet', 'more Evicted']);
  await manager.synchronize();
  finished.add('more');
  await manager.synchronize();
  expect([...killed.keys()]).toEqual(['more']);
});

test('memory pressure never evicts static or critical pods', async () => {
  const { manager, killed } = node([
    { name: 'static', memory: 500, annotations: { 'kubernetes.io/config.mirror': 'x' } },
    { name: 'dns', memory: 400, spec: { priority: 2_000_000_000 } },
    { name: 'small', memory: 70 },
  ]);
  await manager.synchronize();
  expect([...killed.keys()]).toEqual(['small']);
});

test('memory pressure evicts pods that exceed their request before low-priority pods', async () => {
  const requesting = { priority: -10, containers: [{ name: 'main', resources: { requests: { memory: '600Mi' } } }] };
  const { manager, killed } = node([
    { name: 'asked', memory: 590, spec: requesting },
    { name: 'greedy', memory: 380 },
  ]);
  await manager.synchronize();
  expect([...killed.keys()]).toEqual(['greedy']);
  expect(manager.pressures()).toEqual(['MemoryPressure']);
});

test('PID pressure evicts the lowest-priority pod with the most processes', async () => {
  const { manager, killed } = node([
    { name: 'important', processes: 600, spec: { priority: 10 } },
    { name: 'few', processes: 20 },
    { name: 'many', processes: 300 },
  ]);
  await manager.synchronize();
  expect(manager.pressures()).toEqual(['PIDPressure']);
  expect([...killed].map(([name, { message }]) => [name, message])).toEqual([
    ['many', 'The node was low on resource: pids. Threshold quantity: 100, available: 80. '],
  ]);
});
