// Disruptions of a complete cluster, with Raft, leader election and the conductor, as in a replay.

import { beforeAll, expect, it, vi } from 'vitest';
import { singleControlPlane, useSimulatedCluster } from '../../../cluster/testing/simulated-cluster.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { controlPlaneOutageMs, type Disruption } from '../report.ts';
import { budget, deployment } from '../testing/scenarios.ts';
import { injectDisruptions } from './disrupt.ts';

const { cluster, pass, send } = useSimulatedCluster(singleControlPlane);
const web = { kind: 'Deployment', namespace: 'default', name: 'web' };
const container = { readinessProbe: undefined };

const inject = (disruption: Disruption, signal?: AbortSignal) =>
  injectDisruptions(cluster, [disruption], { nodes: [], signal });

async function podsOf(app: string): Promise<Pod[]> {
  return (await send('GET', `/api/v1/namespaces/default/pods?labelSelector=app%3D${app}`)).items;
}

const namesOf = async (app: string) => (await podsOf(app)).map(({ metadata }) => metadata.name);

beforeAll(async () => {
  // The selector of `web` also matches the pods of `canary`, whose names come first.
  const labels = { app: 'web', track: 'canary' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'nginx' }] } };
  const canary = deployment('canary', { spec: { selector: { matchLabels: labels }, template } });
  for (const each of [deployment('web', { container }), canary, deployment('db', { container })])
    await send('POST', '/apis/apps/v1/namespaces/default/deployments', each);
  await send('POST', '/apis/policy/v1/namespaces/default/poddisruptionbudgets', budget('db', { minAvailable: 1 }));
  await pass(10);
});

it("waits at the gates of a paused cluster, and then deletes the workload's own pod", async () => {
  const [canary, old] = await namesOf('web');
  cluster.conductor.pause(['write']);
  const { done } = inject({ type: 'deletePod', workload: web });
  const finished = vi.fn();
  void done.then(finished);
  await pass(3);
  expect(finished).not.toHaveBeenCalled();

  cluster.conductor.resume();
  await cluster.simulation.finish(done);
  await pass(40);
  const names = await namesOf('web');
  expect(names).toContain(canary);
  expect(names).not.toContain(old);
});

it('records the evictions that a budget refuses, until it is aborted', async () => {
  const [db] = await podsOf('db');
  const controller = new AbortController();
  const injection = inject({ type: 'drainNode', node: db!.spec.nodeName! }, controller.signal);
  await pass(12);
  expect(injection.isDraining()).toBe(true);
  expect(injection.refusedEvictions()).toEqual([{ namespace: 'default', pod: db!.metadata.name }]);

  controller.abort();
  await cluster.simulation.finish(injection.done);
  expect(injection.isDraining()).toBe(false);
});

it('rejects if a command fails', async () => {
  const { done } = inject({ type: 'rollout', workload: { ...web, name: 'missing' } });
  await expect(cluster.simulation.finish(done)).rejects.toThrow('deployments.apps "missing" not found');
});

it("starts the control plane again when the cluster's own clock has advanced", async () => {
  let now = 0;
  const { fetch, faults } = cluster;
  const target = { fetch, faults, processes: () => cluster.processes(), clock: { now: () => now } };
  const killed = () => cluster.processes().flatMap(({ state, role }) => (state === 'killed' ? role : []));
  const { done } = injectDisruptions(target, [{ type: 'loseControlPlane' }], { nodes: [] });

  now = controlPlaneOutageMs - 1;
  await new Promise((resolve) => setTimeout(resolve, 120));
  expect(killed()).toEqual(['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']);
  now++;
  await done;
  expect(killed()).toEqual([]);
});
