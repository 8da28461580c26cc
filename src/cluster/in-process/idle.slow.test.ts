// A whole cluster knows when it is idle, and ends a fast-forward as it would have ended a run of every heartbeat.

import { describe, expect, onTestFinished, test } from 'vitest';
import type { Node, Pod } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { createMemoryDisks } from '../../env/simulated/memory-disk.ts';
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

  async function send(method: string, path: string, body?: object) {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const init = { method, headers: { 'content-type': type }, body: body && JSON.stringify(body) };
    const response = await simulation.finish(cluster.fetch(path, init));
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
  return { simulation, faults, send, get, list, settle };
}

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

  test('only after a probe has noticed what a script did', async () => {
    const { send, get, settle } = await open();
    const command = ['sh', '-c', 'echo 0 > /data/code; sleep 600; echo 1 > /data/code; sleep infinity'];
    const volumeMounts = [{ name: 'data', mountPath: '/data' }];
    const livenessProbe = { exec: { command: ['sh', '-c', 'exit $(cat /data/code)'] }, periodSeconds: 20 };
    const containers = [{ name: 'web', image: 'busybox', command, livenessProbe, volumeMounts }];
    await send('POST', pods, pod({ containers, volumes: [{ name: 'data', emptyDir: {} }], restartPolicy: 'Never' }));
    expect(await settle()).toBeGreaterThan(10 * minute);
    expect((await get(`${pods}/web`)).status.containerStatuses[0].state).toHaveProperty('terminated');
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

  test('evicts the pods of a killed node when a run does', async () => {
    async function evictionTime(method: 'run' | 'fastForward') {
      const { simulation, faults, send, get, settle } = await open();
      await send('POST', pods, pod({ nodeName: 'node-1' }));
      await settle();
      faults.kill('node-1');
      await simulation[method](10 * minute);
      return Date.parse((await get(`${pods}/web`)).metadata.deletionTimestamp);
    }
    const expected = await evictionTime('run');
    expect(expected).not.toBeNaN();
    expect(await evictionTime('fastForward')).toBe(expected);
  });

  test('restarts a crashing container as often as a run does', async () => {
    async function restarts(method: 'run' | 'fastForward') {
      const { simulation, send, get } = await open();
      await send('POST', pods, pod({ containers: [{ name: 'web', image: 'busybox', command: ['false'] }] }));
      await simulation[method](20 * minute);
      return (await get(`${pods}/web`)).status.containerStatuses[0].restartCount;
    }
    expect(await restarts('fastForward')).toBe(await restarts('run'));
  });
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
