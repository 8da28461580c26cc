import { describe, expect, test } from 'vitest';
import type { DaemonSet, DaemonSetSpec, Node, Pod } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { controllerRevisions, type Draft, daemonSets, events, nodes, pods } from '../../client/index.ts';
import { ControllerCluster, type ControllerClusterOptions } from '../testing/controller-cluster.ts';

const names = ['node-1', 'node-2', 'node-3'];

const node = (name: string, spec: Node['spec'] = {}, labels: Record<string, string> = {}): Draft<Node> => ({
  metadata: { name, labels },
  spec,
});

const agent = (spec: Partial<DaemonSetSpec> = {}): Draft<DaemonSet> => ({
  metadata: { name: 'agent', namespace: 'default' },
  spec: {
    selector: { matchLabels: { app: 'agent' } },
    updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1, maxSurge: 0 } },
    revisionHistoryLimit: 10,
    template: {
      metadata: { name: '', labels: { app: 'agent' } },
      spec: { containers: [{ name: 'main', image: 'agent:1' }] },
    },
    ...spec,
  },
});

async function start(spec: Partial<DaemonSetSpec> = {}, options: ControllerClusterOptions = {}) {
  const cluster = new ControllerCluster({ controllers: ['daemonset-controller'], ...options });
  for (const name of names) await cluster.do(cluster.client.create(nodes, node(name)));
  await cluster.do(cluster.client.create(daemonSets, agent(spec)));
  return cluster;
}

const imageOf = (pod: Pod) => pod.spec.containers[0]?.image;
const present = async (cluster: ControllerCluster) =>
  (await cluster.list(pods)).filter((pod) => !pod.metadata.deletionTimestamp);
const placed = async (cluster: ControllerCluster) =>
  (await present(cluster)).map((pod) => `${pod.spec.nodeName} ${imageOf(pod)}`).sort();
const settled = (cluster: ControllerCluster, count: number, image = 'agent:1') =>
  cluster.until(async () => {
    const all = await cluster.list(pods);
    const { status } = await cluster.get(daemonSets, 'agent');
    const done = all.filter((pod) => isReady(pod) && imageOf(pod) === image && !pod.metadata.deletionTimestamp);
    return all.length === count && done.length === count && (status?.numberAvailable ?? 0) === count;
  });
const setImage = (image: string) => (set: DaemonSet) => {
  set.spec.template.spec!.containers[0]!.image = image;
};

test("a recreated DaemonSet creates pods without waiting for its predecessor's expectations", async () => {
  const cluster = await start();
  await cluster.do(cluster.client.delete(daemonSets, { namespace: 'default', name: 'agent' }));
  const { metadata } = await cluster.do(cluster.client.create(daemonSets, agent()));
  await cluster.simulation.run(5000);
  const own = (await cluster.list(pods)).filter((pod) => pod.metadata.ownerReferences?.[0]?.uid === metadata.uid);
  expect(own.map(({ spec }) => spec.nodeName).sort()).toEqual(names);
});

describe('a DaemonSet', () => {
  test('runs one pod per node as nodes are added and removed, and makes no writes once converged', async () => {
    const cluster = await start();
    expect(await settled(cluster, 3)).toBe(true);
    expect(await placed(cluster)).toEqual(names.map((name) => `${name} agent:1`));
    const [pod] = await cluster.list(pods);
    expect(pod!.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution).toEqual({
      nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: [pod!.spec.nodeName] }] }],
    });
    expect(pod!.spec.tolerations?.map(({ key, effect }) => `${key?.split('/')[1]}:${effect}`)).toEqual([
      'not-ready:NoExecute',
      'unreachable:NoExecute',
      'disk-pressure:NoSchedule',
      'memory-pressure:NoSchedule',
      'pid-pressure:NoSchedule',
      'unschedulable:NoSchedule',
    ]);
    const [revision] = await cluster.list(controllerRevisions);
    expect(revision).toMatchObject({ revision: 1, data: { spec: { template: { $patch: 'replace' } } } });
    expect(revision!.metadata.name).toBe(`agent-${pod!.metadata.labels?.['controller-revision-hash']}`);
    expect((await cluster.get(daemonSets, 'agent')).status).toMatchObject({
      desiredNumberScheduled: 3,
      currentNumberScheduled: 3,
      numberReady: 3,
      updatedNumberScheduled: 3,
      numberAvailable: 3,
    });
    const messages = (await cluster.list(events)).map(({ reason, message }) => `${reason} ${message}`);
    expect(messages).toContain(`SuccessfulCreate Created pod: ${pod!.metadata.name}`);

    await cluster.do(cluster.client.create(nodes, node('node-4')));
    expect(await settled(cluster, 4)).toBe(true);
    await cluster.run(30_000);
    expect(cluster.errors).toEqual([]);
    const before = cluster.api.writes.length;
    await cluster.run(120_000);
    expect(cluster.api.writes.slice(before)).toEqual([]);
  });

  test('respects selector, affinity and taints: NoSchedule keeps an existing pod, NoExecute removes it', async () => {
    const cluster = await start();
    await settled(cluster, 3);
    const taint = (effect: string) => (object: Node) => {
      object.spec = { taints: [{ key: 'busy', value: 'yes', effect }] };
    };
    await cluster.change(nodes, 'node-1', taint('NoSchedule'));
    await cluster.run(3000);
    expect(await placed(cluster)).toHaveLength(3);
    expect((await cluster.get(daemonSets, 'agent')).status).toMatchObject({
      desiredNumberScheduled: 2,
      numberMisscheduled: 1,
    });
    await cluster.change(nodes, 'node-1', taint('NoExecute'));
    expect(await settled(cluster, 2)).toBe(true);
    await cluster.change(nodes, 'node-1', (object) => {
      object.spec = {
        unschedulable: true,
        taints: [{ key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' }],
      };
    });
    expect(await settled(cluster, 3), 'daemons tolerate a cordoned node').toBe(true);

    await cluster.change(daemonSets, 'agent', (set) => {
      set.spec.template.spec!.nodeSelector = { color: 'blue' };
    });
    expect(await cluster.until(async () => (await cluster.list(pods)).length === 0)).toBe(true);
    await cluster.change(nodes, 'node-2', (object) => {
      object.metadata.labels = { color: 'blue' };
    });
    expect(await settled(cluster, 1)).toBe(true);
    expect(await placed(cluster)).toEqual(['node-2 agent:1']);
  });

  test('rolls out one node at a time, never with two pods on a node, and rolls back', async () => {
    const cluster = await start();
    await settled(cluster, 3);
    await cluster.change(daemonSets, 'agent', setImage('agent:2'));
    let fewest = 3;
    const done = await cluster.until(async () => {
      const all = await cluster.list(pods);
      const perNode = new Set(all.map((pod) => pod.spec.nodeName ?? pod.metadata.name));
      expect(perNode.size).toBe(all.length);
      fewest = Math.min(fewest, all.filter((pod) => isReady(pod) && !pod.metadata.deletionTimestamp).length);
      return all.length === 3 && all.every((pod) => imageOf(pod) === 'agent:2' && isReady(pod));
    });
    expect(done).toBe(true);
    expect(fewest).toBe(2);
    await cluster.change(daemonSets, 'agent', setImage('agent:1'));
    expect(await settled(cluster, 3)).toBe(true);
    const revisions = await cluster.list(controllerRevisions);
    expect(revisions.map(({ revision }) => revision).sort()).toEqual([2, 3]);
  });

  test('a revision after one above 2^53 has a higher number', async () => {
    const cluster = await start();
    await settled(cluster, 3);
    const [first] = await cluster.list(controllerRevisions);
    await cluster.do(cluster.client.update(controllerRevisions, { ...first!, revision: 2 ** 60 }));
    await cluster.change(daemonSets, 'agent', setImage('agent:2'));
    await settled(cluster, 3);
    const revisions = await cluster.list(controllerRevisions);
    expect(revisions.map(({ revision }) => revision > 2 ** 60).sort()).toEqual([false, true]);
  });

  test('with maxSurge, the new pod is available before the old one is deleted', async () => {
    const cluster = await start({
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 2 } },
    });
    await settled(cluster, 3);
    await cluster.change(daemonSets, 'agent', setImage('agent:2'));
    let most = 0;
    const done = await cluster.until(async () => {
      const all = await present(cluster);
      most = Math.max(most, all.length);
      const served = new Set(all.filter(isReady).map((pod) => pod.spec.nodeName));
      expect([...served].sort()).toEqual(names);
      return all.length === 3 && all.every((pod) => imageOf(pod) === 'agent:2');
    });
    expect(done).toBe(true);
    expect(most).toBe(5);
  });

  test('does not surge onto a deleted node whose old pod still exists', async () => {
    const cluster = await start({
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 0, maxSurge: 1 } },
    });
    await settled(cluster, 3);
    await cluster.do(cluster.client.delete(nodes, { name: 'node-1' }));
    await cluster.change(daemonSets, 'agent', setImage('agent:2'));
    await cluster.run(10_000);
    expect(await placed(cluster)).toEqual(['node-1 agent:1', 'node-2 agent:2', 'node-3 agent:2']);
  });

  test('OnDelete waits for the pods to be deleted', async () => {
    const cluster = await start({ updateStrategy: { type: 'OnDelete' } });
    await settled(cluster, 3);
    await cluster.change(daemonSets, 'agent', setImage('agent:2'));
    await cluster.run(20_000);
    expect((await placed(cluster)).every((text) => text.endsWith('agent:1'))).toBe(true);
    const [victim] = await cluster.list(pods);
    await cluster.do(cluster.client.delete(pods, victim!.metadata));
    const replaced = await cluster.until(async () =>
      (await placed(cluster)).includes(`${victim!.spec.nodeName} agent:2`),
    );
    expect(replaced).toBe(true);
    expect((await cluster.get(daemonSets, 'agent')).status?.updatedNumberScheduled).toBe(1);
  });

  test('a failing rollout stops at maxUnavailable; failed pods are replaced with exponential backoff', async () => {
    const cluster = await start({}, { pods: { healthy: (pod) => imageOf(pod) !== 'agent:broken' } });
    await settled(cluster, 3);
    await cluster.change(daemonSets, 'agent', setImage('agent:broken'));
    await cluster.run(60_000);
    expect((await placed(cluster)).filter((text) => text.endsWith('broken'))).toHaveLength(1);
    await cluster.change(daemonSets, 'agent', setImage('agent:1'));
    expect(await settled(cluster, 3)).toBe(true);

    const fail = async () => {
      const pod = (await present(cluster)).find(({ spec }) => spec.nodeName === 'node-1');
      if (!pod || pod.status?.phase === 'Failed') return false;
      await cluster.do(cluster.client.updateStatus(pods, { ...pod, status: { ...pod.status, phase: 'Failed' } }));
      return true;
    };
    let failures = 0;
    for (let i = 0; i < 60; i++) {
      if (await fail()) failures++;
      await cluster.run(1000);
    }
    // Replacements come after 0, 1, 3, 7, 15 and 31 s, plus pod startup time.
    expect(failures).toBeGreaterThan(3);
    expect(failures).toBeLessThan(9);
    const failed = (await cluster.list(events)).find(({ reason }) => reason === 'FailedDaemonPod');
    expect(failed?.message).toMatch(/^Found failed daemon pod default\/agent-\w+ on node node-1, will try to kill it$/);
  });
});
