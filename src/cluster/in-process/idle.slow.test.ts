// A whole cluster knows when it is idle, and ends a fast-forward as it would have ended a run of every heartbeat.

import { describe, expect, onTestFinished, test } from 'vitest';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { startCluster } from '../../cli/bridge/library/index.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { formatMicroTime } from '../../kubernetes/api/time.ts';
import type { Faults } from '../cluster.ts';
import { defaultClusterConfig, replicasOfEach } from '../config/config.ts';
import { controllerManagerProcess } from '../processes/kube-controller-manager.ts';
import { schedulerProcess } from '../processes/kube-scheduler.ts';
import { startSimulatedCluster } from './in-process-cluster.ts';
import { MemoryStore } from './memory-store.ts';

const minute = 60_000;
const hour = 60 * minute;
const inDefault = (resource: string, api = 'api/v1') => `/${api}/namespaces/default/${resource}`;
const pods = inDefault('pods');
const nodes = '/api/v1/nodes';
const leases = '/apis/coordination.k8s.io/v1/leases';

const startSmall = () =>
  startSimulatedCluster(
    { network: 'calls' },
    {
      config: { ...defaultClusterConfig, controlPlane: replicasOfEach(1) },
      store: new MemoryStore(),
      components: {
        'kube-controller-manager': controllerManagerProcess({ leaderElect: false }),
        'kube-scheduler': schedulerProcess({ leaderElect: false }),
      },
    },
  );

/** With Raft and leader election. */
const startReplicated = () => startSimulatedCluster({ openDisk: createMemoryDisks().open });

async function open(start = startSmall) {
  const cluster = start();
  onTestFinished(() => cluster.stop());
  const { simulation, faults } = cluster;

  /** Sends a request without running the simulation, as a timer must. */
  const request = (method: string, path: string, body?: object) => {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    return cluster.fetch(path, { method, headers: { 'content-type': type }, body: body && JSON.stringify(body) });
  };

  async function send(method: string, path: string, body?: object) {
    const response = await simulation.finish(request(method, path, body));
    const result = await simulation.finish(response.json());
    expect(response.ok, result.message).toBe(true);
    return result;
  }

  /** Resolves with the virtual ms that it took. */
  async function settle(): Promise<number> {
    const began = simulation.now();
    expect(await simulation.runUntilIdle({ limit: hour })).toBe(true);
    return simulation.now() - began;
  }

  await settle();
  const get = (path: string) => send('GET', path);
  const list = async (path: string) => (await get(path)).items;
  return { simulation, faults, request, send, get, list, settle };
}

type Opened = Awaited<ReturnType<typeof open>>;

const container = { name: 'web', image: 'nginx', resources: { requests: { cpu: '100m' } } };
const pod = (spec = {}) => ({ metadata: { name: 'web' }, spec: { containers: [container], ...spec } });
const deployments = inDefault('deployments', 'apis/apps/v1');
const deployment = {
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: {
      metadata: { labels: { app: 'web' } },
      spec: { containers: [{ ...container, readinessProbe: { exec: { command: ['true'] } } }] },
    },
  },
};

/** A pod that runs `script` with a volume at /data. */
const scriptPod = (script: string, probes = {}, volume: object = { emptyDir: {} }) =>
  pod({
    containers: [
      {
        name: 'web',
        image: 'busybox',
        command: ['sh', '-c', script],
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
        ...probes,
      },
    ],
    volumes: [{ name: 'data', ...volume }],
    nodeName: 'node-1',
  });
/** A probe whose exit code is in /data/code. */
const codeProbe = (periodSeconds: number) => ({
  exec: { command: ['sh', '-c', 'exit $(cat /data/code)'] },
  periodSeconds,
});
const readyCondition = ({ status }: Node | Pod) => status?.conditions?.find(({ type }) => type === 'Ready');

describe('a cluster is idle', () => {
  test('as soon as a rollout is complete, although its progress deadline has not passed', async () => {
    const { send, get, settle } = await open();
    await send('POST', deployments, deployment);
    expect(await settle()).toBeLessThan(1000);
    expect((await get(`${deployments}/web`)).status.availableReplicas).toBe(1);
    expect(await settle()).toBe(0);
  });

  test('only after the pods of a killed node have been replaced', async () => {
    const { faults, send, list, settle } = await open();
    await send('POST', deployments, deployment);
    await settle();
    faults.kill((await list(pods))[0].spec.nodeName);
    expect((await settle()) / 1000).toSatisfy((seconds) => seconds > 335 && seconds < 365);
    expect((await list(pods)).filter((each: Pod) => isReady(each))).toHaveLength(1);
  });

  test.each<[string, (faults: Required<Faults>) => void]>([
    ['killed', (faults) => faults.kill('node-1')],
    ['cut off', (faults) => faults.cut('node-1', '*')],
    ['frozen', (faults) => faults.setTrouble('node-1', { frozen: true })],
  ])('only after a node that is %s has been tainted, even with a short horizon', async (_, inject) => {
    const { simulation, faults, get } = await open();
    inject(faults);
    await simulation.runUntilIdle({ horizon: 5000, limit: 2 * minute });
    const { spec } = (await get(`${nodes}/node-1`)) as Node;
    expect(spec?.taints?.map(({ effect }) => effect)).toContain('NoExecute');
  });

  test('only after a Node without a kubelet has become Unknown', async () => {
    const { send, get, settle } = await open();
    await send('POST', nodes, { metadata: { name: 'fake' } });
    await settle();
    expect((await get(`${nodes}/fake`)).status.conditions[0].status).toBe('Unknown');
  });

  test('only after a pod on a missing node has been collected', async () => {
    const { send, list, settle } = await open();
    await send('POST', pods, pod({ nodeName: 'missing' }));
    expect(await settle()).toBeGreaterThanOrEqual(40_000);
    expect(await list(pods)).toEqual([]);
  });

  test('only after a quota has released the pod of a lost node', async () => {
    const { faults, send, get, settle } = await open();
    const quotas = inDefault('resourcequotas');
    await send('POST', quotas, { metadata: { name: 'pods' }, spec: { hard: { pods: '1' } } });
    await settle();
    await send('POST', pods, pod({ nodeName: 'node-1' }));
    expect(await settle()).toBeLessThan(2000);
    faults.kill('node-1');
    await settle();
    expect((await get(`${quotas}/pods`)).status.used.pods).toBe('0');
  });

  test.each<[string, (faults: Required<Faults>) => void, (faults: Required<Faults>) => void]>([
    ['a cut', (faults) => faults.cut('node-1', '*'), (faults) => faults.heal('node-1', '*')],
    ['a kill', (faults) => faults.kill('node-1'), (faults) => faults.start('node-1')],
    [
      'a freeze',
      (faults) => faults.setTrouble('node-1', { frozen: true }),
      (faults) => faults.setTrouble('node-1', {}),
    ],
  ])('only after a node has recovered from %s, even with a short horizon', async (_, inject, end) => {
    const { simulation, faults, get } = await open();
    inject(faults);
    await simulation.run(4 * minute);
    end(faults);
    await simulation.runUntilIdle({ horizon: 5000, limit: 5 * minute });
    expect(readyCondition(await get(`${nodes}/node-1`))?.status).toBe('True');
  });

  test('only after a probe has noticed what a script did', async () => {
    const { send, get, settle } = await open();
    const script = 'echo 0 > /data/code; sleep 600; echo 1 > /data/code; sleep infinity';
    await send('POST', pods, scriptPod(script, { readinessProbe: codeProbe(120) }));
    expect(await settle()).toBeGreaterThan(10 * minute);
    expect(isReady(await get(`${pods}/web`))).toBe(false);
  });

  test('only after a failing probe has noticed a repair', async () => {
    const { send, get, settle } = await open();
    const script = 'echo 1 > /data/code; sleep 62; echo 0 > /data/code; sleep infinity';
    await send('POST', pods, scriptPod(script, { readinessProbe: codeProbe(5) }));
    await settle();
    expect(isReady(await get(`${pods}/web`))).toBe(true);
  });

  test.each([
    ['a script loops for ever', scriptPod('while true; do date; sleep 5; done')],
    ['a probe keeps failing', scriptPod('echo 1 > /data/code; sleep infinity', { readinessProbe: codeProbe(5) })],
    [
      'a probe writes a file',
      scriptPod('sleep infinity', { livenessProbe: { exec: { command: ['sh', '-c', 'date > /data/seen'] } } }),
    ],
  ])('although %s', async (_, manifest) => {
    const { send, settle } = await open();
    await send('POST', pods, manifest);
    expect(await settle()).toBeLessThan(15_000);
  });

  test('only after another replica has taken over from a killed leader', async () => {
    const { faults, list, settle } = await open(startReplicated);
    const leader = async () => {
      const lease = (await list(leases)).find(({ metadata }: Pod) => metadata.name === 'kube-scheduler');
      return lease.spec.holderIdentity.split('_')[0];
    };
    const first = await leader();
    faults.kill(first);
    await settle();
    expect(await leader()).not.toBe(first);
  });
});

describe('a fast-forward', () => {
  test.each([
    ['one etcd in memory', startSmall],
    ['Raft and leader election', startReplicated],
  ])('of a day runs a nightly CronJob on time, and nothing expires but Events: %s', async (_, start) => {
    const { simulation, send, list, settle } = await open(start);
    const containers = [{ name: 'backup', image: 'busybox', command: ['sleep', '90'] }];
    const jobTemplate = { spec: { template: { spec: { restartPolicy: 'Never', containers } } } };
    await send('POST', deployments, deployment);
    await settle();
    await send('POST', inDefault('cronjobs', 'apis/batch/v1'), {
      metadata: { name: 'backup' },
      spec: { schedule: '0 3 * * *', jobTemplate },
    });
    const holders = async () => (await list(leases)).map(({ spec }: { spec: object }) => ({ ...spec, renewTime: 0 }));
    const readySince = async () =>
      (await list(nodes)).map(({ status }: Node) => status?.conditions?.map((each) => each.lastTransitionTime));
    const before = [await holders(), await readySince()];

    await simulation.fastForward(24 * hour);
    expect(await list(inDefault('jobs', 'apis/batch/v1'))).toMatchObject([
      { status: { startTime: '2026-01-01T03:00:00Z', completionTime: '2026-01-01T03:01:30Z' } },
    ]);
    expect([await holders(), await readySince()]).toEqual(before);
    for (const { spec } of await list(leases))
      expect(Date.parse(spec.renewTime) + spec.leaseDurationSeconds * 1000).toBeGreaterThan(simulation.now());
    expect(await list('/api/v1/events')).toEqual([]);
  });
});

/** Sets a case up, and returns a function that reads its outcome. */
type Case = (cluster: Opened) => Promise<() => Promise<unknown>>;

/** A time in an outcome. Heartbeats may be in another phase after a skip, so it may differ by `toleranceMs`. */
class Moment {
  readonly time: number;
  readonly toleranceMs: number;

  constructor(timestamp: string | undefined, toleranceMs = 0) {
    this.time = Date.parse(timestamp ?? '');
    this.toleranceMs = toleranceMs;
  }
}

expect.addEqualityTesters([
  (a, b) => (a instanceof Moment && b instanceof Moment ? Math.abs(a.time - b.time) <= a.toleranceMs : undefined),
]);

/** A kubelet's period, and the node controller's. */
const nodePhaseMs = 16_000;
/** A kubelet syncs each pod once a minute. */
const syncPhaseMs = 70_000;

const nodeOutcome =
  ({ get }: Opened, name = 'node-1', toleranceMs = nodePhaseMs) =>
  async () => {
    const ready = readyCondition(await get(`${nodes}/${name}`));
    return { status: ready?.status, since: new Moment(ready?.lastTransitionTime, toleranceMs) };
  };

const podOutcome =
  ({ get }: Opened, toleranceMs = 0) =>
  async () => {
    const web: Pod = await get(`${pods}/web`);
    const ready = readyCondition(web);
    const restarts = web.status?.containerStatuses?.[0]?.restartCount;
    return { status: ready?.status, since: new Moment(ready?.lastTransitionTime, toleranceMs), restarts };
  };

const watchCase =
  (query: string, toleranceMs: number): Case =>
  async ({ simulation, request }) => {
    const response = await simulation.finish(request('GET', `${pods}?watch=1&${query}`));
    let endedAt: string | undefined;
    void response.text().then(() => {
      endedAt = new Date(simulation.now()).toISOString();
    });
    return async () => ({ hasEnded: endedAt !== undefined, at: new Moment(endedAt, toleranceMs) });
  };

/** Each has a name, what its outcome includes, and its steps. */
const cases: [string, object, Case][] = [
  [
    'a node is killed',
    { isEvicted: true },
    async ({ faults, send, get, settle }) => {
      await send('POST', pods, pod({ nodeName: 'node-1' }));
      await settle();
      faults.kill('node-1');
      return async () => {
        const { deletionTimestamp } = (await get(`${pods}/web`)).metadata;
        return { isEvicted: deletionTimestamp !== undefined, at: new Moment(deletionTimestamp) };
      };
    },
  ],
  [
    "a node's clock is set back",
    { status: 'True' },
    async (cluster) => {
      cluster.faults.setTrouble('node-1', { skew: 10 * minute });
      await cluster.simulation.run(20_000);
      cluster.faults.setTrouble('node-1', {});
      return nodeOutcome(cluster);
    },
  ],
  [
    'a cut is healed',
    { status: 'True' },
    async (cluster) => {
      cluster.faults.cut('node-1', '*');
      await cluster.simulation.runUntilIdle({ horizon: 5000, limit: 5 * minute });
      cluster.faults.heal('node-1', '*');
      return nodeOutcome(cluster);
    },
  ],
  ...['node-1', 'kube-controller-manager-1'].map((name): [string, object, Case] => [
    `${name} is frozen for five minutes`,
    { status: 'True' },
    async (cluster) => {
      cluster.faults.setTrouble(name, { frozen: true });
      cluster.simulation.after(5 * minute, () => cluster.faults.setTrouble(name, {}));
      return nodeOutcome(cluster);
    },
  ]),
  [
    'a client stops renewing the Lease of its Node',
    { status: 'Unknown' },
    async (cluster) => {
      const { simulation, request, send } = cluster;
      const nodeLeases = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases';
      const metadata = { name: 'fake' };
      const lease = () => ({ metadata, spec: { renewTime: formatMicroTime(simulation.now()) } });
      await send('POST', nodes, { metadata, status: { conditions: [{ type: 'Ready', status: 'True' }] } });
      await send('POST', nodeLeases, lease());
      for (let ms = 10_000; ms <= 100_000; ms += 10_000)
        simulation.after(ms, () => void request('PATCH', `${nodeLeases}/fake`, lease()));
      return nodeOutcome(cluster, 'fake');
    },
  ],
  [
    "a client overwrites a Node's status",
    { status: 'True' },
    async (cluster) => {
      const status = { conditions: [{ type: 'Ready', status: 'False' }] };
      cluster.simulation.after(5 * minute, () => void cluster.request('PATCH', `${nodes}/node-1/status`, { status }));
      return nodeOutcome(cluster);
    },
  ],
  [
    'a container crashes',
    { status: 'False', restarts: 7 },
    async (cluster) => {
      await cluster.send('POST', pods, scriptPod('false'));
      return podOutcome(cluster, 1000);
    },
  ],
  [
    'a script breaks a slow probe',
    { restarts: 1 },
    async (cluster) => {
      const script = 'echo 0 > /data/code; sleep 125; echo 1 > /data/code; sleep infinity';
      await cluster.send('POST', pods, scriptPod(script, { livenessProbe: codeProbe(120) }));
      return podOutcome(cluster);
    },
  ],
  [
    'a script breaks a probe that has been skipped',
    { status: 'False' },
    async (cluster) => {
      const script = 'echo 0 > /data/code; sleep 500; echo 1 > /data/code; sleep infinity';
      await cluster.send('POST', pods, scriptPod(script, { readinessProbe: codeProbe(45) }));
      return podOutcome(cluster);
    },
  ],
  [
    'another container breaks a probe',
    { status: 'False' },
    async (cluster) => {
      const manifest = scriptPod('echo 0 > /data/code; sleep infinity', { readinessProbe: codeProbe(60) });
      const command = ['sh', '-c', 'sleep 200; echo 1 > /data/code; sleep infinity'];
      const [web] = manifest.spec.containers;
      const containers = [web, { ...web, name: 'writer', command, readinessProbe: undefined }];
      await cluster.send('POST', pods, { ...manifest, spec: { ...manifest.spec, containers } });
      return podOutcome(cluster);
    },
  ],
  [
    'the ConfigMap that a probe reads is changed',
    { status: 'False' },
    async (cluster) => {
      const { simulation, request, send } = cluster;
      const configMaps = inDefault('configmaps');
      await send('POST', configMaps, { metadata: { name: 'code' }, data: { code: '0' } });
      const volume = { configMap: { name: 'code' } };
      await send('POST', pods, scriptPod('sleep infinity', { readinessProbe: codeProbe(60) }, volume));
      simulation.after(100_000, () => void request('PATCH', `${configMaps}/code`, { data: { code: '1' } }));
      return podOutcome(cluster, syncPhaseMs);
    },
  ],
  [
    'a probe keeps failing',
    { reason: 'Unhealthy' },
    async ({ send, list }) => {
      await send('POST', pods, scriptPod('echo 1 > /data/code; sleep infinity', { readinessProbe: codeProbe(70) }));
      return async () => {
        const [{ reason, count }] = await list(`${inDefault('events')}?fieldSelector=reason=Unhealthy`);
        return { reason, count };
      };
    },
  ],
  [
    'a script loops for ever',
    { lines: 10 },
    async ({ simulation, request, send }) => {
      await send('POST', pods, scriptPod('while true; do date; sleep 95; done'));
      return async () => {
        const response = await simulation.finish(request('GET', `${pods}/web/log`));
        const log = await simulation.finish(response.text());
        return { log, lines: log.trim().split('\n').length };
      };
    },
  ],
  ['a watch has a timeout', { hasEnded: true }, watchCase('timeoutSeconds=120', 0)],
  [
    "an informer's watch has a timeout",
    { hasEnded: true },
    watchCase('timeoutSeconds=400&allowWatchBookmarks=true', 15 * minute),
  ],
];

test.each(cases)('a skip does not change what happens when %s', async (_, expected, setUp) => {
  async function outcomeOf(method: 'run' | 'fastForward') {
    const cluster = await open();
    const read = await setUp(cluster);
    await cluster.simulation[method](15 * minute);
    return read();
  }
  const unskipped = await outcomeOf('run');
  expect(unskipped).toMatchObject(expected);
  expect(await outcomeOf('fastForward')).toEqual(unskipped);
});

test('a skip does not change what happens when kubectl exec breaks a probe', async () => {
  async function restartTime(stepMs: number) {
    const web = scriptPod('echo 0 > /data/code; sleep infinity', { livenessProbe: codeProbe(60) });
    await using cluster = await startCluster({
      time: 'virtual',
      manifests: [{ apiVersion: 'v1', kind: 'Pod', ...web }],
    });
    await cluster.clock.fastForward(5000);
    await cluster.kubectl(['exec', 'web', '--', 'sh', '-c', 'echo 1 > /data/code']);
    for (let passed = 0; passed < 10 * minute; passed += stepMs) await cluster.clock.fastForward(stepMs);
    const { status }: Pod = await (await cluster.fetch(`${pods}/web`)).json();
    return status?.containerStatuses?.[0]?.lastState?.terminated?.finishedAt;
  }
  const unskipped = await restartTime(10_000);
  expect(unskipped).toBeDefined();
  expect(await restartTime(10 * minute)).toBe(unskipped);
});

test('an autoscaler is work until it has scaled up, and again until its stabilization window has passed', async () => {
  const { simulation, send, get, list, settle } = await open();
  const setLoad = async (cpu: string) => {
    for (const { metadata } of await list(pods))
      await send('PATCH', `${pods}/${metadata.name}`, { metadata: { annotations: { 'usage.drydock.dev/cpu': cpu } } });
  };
  const replicas = async () => (await get(`${deployments}/web`)).spec.replicas;
  await send('POST', deployments, deployment);
  await send('POST', inDefault('horizontalpodautoscalers', 'apis/autoscaling/v1'), {
    metadata: { name: 'web' },
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 3 },
  });
  await settle();
  await setLoad('900m');
  await settle();
  expect(await replicas()).toBe(3);
  await simulation.fastForward(hour);
  await setLoad('0');
  expect(await settle()).toBeGreaterThan(4 * minute);
  expect(await replicas()).toBe(1);
});
