// Controllers that undo each other's work are slowed down, and ordinary work is not.

import { expect, onTestFinished, test, vi } from 'vitest';
import { WorkQueue } from '../../kubernetes/client/index.ts';
import { defaultClusterConfig, replicasOfEach } from '../config/config.ts';
import { tightLimits } from '../processes/kube-controller-manager.ts';
import { startSimulatedCluster } from './in-process-cluster.ts';
import { MemoryStore } from './memory-store.ts';

vi.setConfig({ testTimeout: 120_000 });

const apps = '/apis/apps/v1/namespaces/default';
const pods = '/api/v1/namespaces/default/pods';
const minute = 60_000;

function workload(name: string, spec: object, podSpec: object = {}) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: 'nginx' }], ...podSpec } };
  return { metadata: { name }, spec: { selector: { matchLabels: labels }, template, ...spec } };
}

/** Requests take no time, so a loop without a limit would stop the clock. */
async function open() {
  const config = { ...defaultClusterConfig, controlPlane: replicasOfEach(1) };
  const cluster = startSimulatedCluster({ network: 'calls' }, { config, store: new MemoryStore() });
  onTestFinished(() => cluster.stop());
  const { simulation } = cluster;
  async function send(method: string, path: string, body?: object) {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const init = { method, headers: { 'content-type': type }, body: body && JSON.stringify(body) };
    const response = await simulation.finish(cluster.fetch(path, init));
    const result = await simulation.finish(response.json());
    expect(response.ok, result.message).toBe(true);
    return result;
  }
  const podUids = new Set<string | undefined>();
  cluster.trace.subscribe((events) => {
    for (const { gate, subject } of events)
      if (gate === 'committed' && subject?.kind === 'Pod') podUids.add(subject.uid);
  });
  await simulation.run(20_000);
  const ready = async (path: string) => (await send('GET', path)).status.readyReplicas;
  return { simulation, send, ready, podsCreated: () => podUids.size };
}

test('a loop of evictions is slowed, leaves other workloads alone, and ends when its spec is corrected', async () => {
  const { simulation, send, ready, podsCreated } = await open();
  await send('PATCH', '/api/v1/nodes/node-1', { spec: { taints: [{ key: 'maintenance', effect: 'NoExecute' }] } });
  await send('POST', `${apps}/deployments`, workload('loop', { replicas: 3 }, { nodeName: 'node-1' }));
  await simulation.run(minute);
  const afterBurst = podsCreated();
  expect(afterBurst).toBeLessThan(150);
  await simulation.run(2 * minute);
  expect(podsCreated() - afterBurst).toBeGreaterThan(10);
  expect(podsCreated() - afterBurst).toBeLessThan(70);

  await send('POST', `${apps}/deployments`, workload('other', { replicas: 20 }));
  await send('PATCH', `${apps}/deployments/loop`, { spec: { template: { spec: { nodeName: 'node-2' } } } });
  await simulation.run(5000);
  expect(await ready(`${apps}/deployments/other`)).toBe(20);
  await simulation.run(minute);
  expect(await ready(`${apps}/deployments/loop`)).toBe(3);
});

test('a loop of rejected pods leaves a bounded number of them', async () => {
  const { simulation, send, podsCreated } = await open();
  const podSpec = { nodeName: 'node-1', nodeSelector: { disk: 'ssd' } };
  await send('POST', `${apps}/deployments`, workload('loop', { replicas: 3 }, podSpec));
  await simulation.run(10 * minute);
  expect(podsCreated()).toBeGreaterThan(tightLimits.terminatedPodGcThreshold + 50);
  expect((await send('GET', pods)).items.length).toBeLessThan(tightLimits.terminatedPodGcThreshold + 20);
});

test('no step of a long rollout, or of repeated scaling, is delayed', async () => {
  const { simulation, send, ready } = await open();
  const delayed = vi.spyOn(WorkQueue.prototype, 'putBack');
  onTestFinished(() => delayed.mockRestore());
  const replicas = 30;
  const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  await send('POST', `${apps}/deployments`, workload('web', { replicas, strategy }));
  await send('POST', `${apps}/statefulsets`, workload('db', { replicas }));
  const containers = [{ name: 'job', image: 'busybox', command: ['true'] }];
  const job = { completions: replicas, template: { spec: { containers, restartPolicy: 'Never' } } };
  await send('POST', '/apis/batch/v1/namespaces/default/jobs', { metadata: { name: 'job' }, spec: job });
  await simulation.run(2 * minute);
  for (const path of ['deployments/web', 'statefulsets/db'])
    await send('PATCH', `${apps}/${path}`, { spec: { template: { metadata: { annotations: { version: '2' } } } } });
  await simulation.run(2 * minute);
  expect((await send('GET', `${apps}/statefulsets/db`)).status.updatedReplicas).toBe(replicas);
  expect((await send('GET', '/apis/batch/v1/namespaces/default/jobs/job')).status.succeeded).toBe(replicas);
  for (let round = 0; round < 10; round++) {
    await send('PATCH', `${apps}/deployments/web`, { spec: { replicas: round % 2 ? replicas : 1 } });
    await simulation.run(2000);
  }
  expect(await ready(`${apps}/deployments/web`)).toBe(replicas);
  expect(delayed.mock.calls.map(([{ key }]) => key)).toEqual([]);
});
