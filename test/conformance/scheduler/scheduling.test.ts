// Conformance: scheduler predicates and preemption. Our own tests, named after the official ones.

import { beforeAll, describe, expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { plainCluster } from '../support/plain-cluster.ts';
import { type Any, allReady, apps, bare, conditionOf, core, kitOf, set } from '../support/workloads.ts';

const cluster = useCluster({ ...plainCluster, hollowNodes: 2 });
const { must, until } = cluster;
const { podsWhen } = kitOf(cluster);

const resource = 'example.com/fakecpu';
const requesting = (amount: string) => ({
  containers: [
    { name: 'c', image: 'nginx', resources: { requests: { [resource]: amount }, limits: { [resource]: amount } } },
  ],
});
const pod = (name: string, amount: string, more: object = {}) => bare(name, { ...requesting(amount), ...more });
const unschedulable = (ns: string, name: string, text: string) =>
  until(`${core(ns, 'pods')}/${name}`, ({ body }) => {
    const condition = conditionOf(body, 'PodScheduled');
    return condition?.reason === 'Unschedulable' && condition.message.includes(text);
  });
let nodes: string[];

/** Both nodes get ten units of an extended resource that only these tests request. */
beforeAll(async () => {
  const { body } = await until('/api/v1/nodes', (response) => response.body.items?.length === 2);
  nodes = body.items.map(({ metadata }: Any) => metadata.name);
  for (const node of nodes) {
    await must(
      200,
      'PATCH',
      `/api/v1/nodes/${node}/status`,
      { status: { capacity: { [resource]: '10' } } },
      mergePatch,
    );
    await until(`/api/v1/nodes/${node}`, (response) => response.body.status.allocatable[resource] === '10');
  }
  for (const [name, value] of [
    ['low', 1],
    ['medium', 2],
    ['high', 3],
  ])
    await must(201, 'POST', '/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: `e2e-${name}` }, value });
});

describe('SchedulerPredicates', () => {
  test('SchedulerPredicates [Serial] validates resource limits of pods that are allowed to run', async () => {
    const ns = await cluster.namespace();
    for (const nodeName of nodes)
      await must(201, 'POST', core(ns, 'pods'), pod(`fills-${nodeName}`, '7', { nodeName }));
    for (const node of nodes) await podsWhen(ns, `fills-${node}`, allReady(1));
    await must(201, 'POST', core(ns, 'pods'), pod('extra', '5'));
    await unschedulable(ns, 'extra', `0/2 nodes are available: 2 Insufficient ${resource}.`);
    await must(200, 'DELETE', `/api/v1/namespaces/${ns}`);
    await until(`/api/v1/namespaces/${ns}`, ({ code }) => code === 404);
  });

  test('SchedulerPredicates [Serial] validates that NodeSelector is respected if not matching', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', core(ns, 'pods'), bare('picky', { nodeSelector: { label: 'nonempty' } }));
    await unschedulable(ns, 'picky', "didn't match Pod's node affinity/selector");
  });

  test('SchedulerPredicates [Serial] validates that NodeSelector is respected if matching', async () => {
    const ns = await cluster.namespace();
    const label = { 'kubernetes.io/e2e-label': '42' };
    await must(200, 'PATCH', `/api/v1/nodes/${nodes[1]}`, { metadata: { labels: label } }, mergePatch);
    await must(201, 'POST', core(ns, 'pods'), bare('picky', { nodeSelector: label }));
    expect((await podsWhen(ns, 'picky', allReady(1)))[0].spec.nodeName).toBe(nodes[1]);
  });

  test('SchedulerPredicates [Serial] validates that there exists conflict between pods with same hostPort and protocol but one using 0.0.0.0 hostIP', async () => {
    const ns = await cluster.namespace();
    const ports = (hostIP: string) => [{ containerPort: 80, hostPort: 54322, protocol: 'TCP', hostIP }];
    const on = (name: string, hostIP: string) =>
      bare(name, {
        nodeSelector: { 'kubernetes.io/hostname': nodes[0] },
        containers: [{ name: 'c', image: 'nginx', ports: ports(hostIP) }],
      });
    await must(201, 'POST', core(ns, 'pods'), on('all', '0.0.0.0'));
    await podsWhen(ns, 'all', allReady(1));
    await must(201, 'POST', core(ns, 'pods'), on('one', '127.0.0.1'));
    await unschedulable(ns, 'one', "1 node(s) didn't have free ports for the requested pod ports");
  });
});

describe('SchedulerPreemption', () => {
  /**
   * Fills two nodes with low and medium priority pods, then adds a higher one. Returns the namespace and the victims.
   */
  async function preempt(priorityClassName: string, space?: string): Promise<{ victim: Any; ns: string }> {
    const ns = await cluster.namespace();
    const path = core(ns, 'pods');
    for (const [i, nodeName] of nodes.entries()) {
      const name = i === 0 ? 'low' : 'medium';
      await must(201, 'POST', path, {
        ...pod(name, '7', { nodeName, priorityClassName: `e2e-${name}` }),
        metadata: { name, labels: { app: name }, finalizers: ['example.com/seen'] },
      });
      await podsWhen(ns, name, allReady(1));
    }
    const where = core(space ?? ns, 'pods');
    await must(201, 'POST', where, pod('urgent', '7', { priorityClassName }));
    const { body: victim } = await until(`${path}/low`, ({ body }) => body.metadata.deletionTimestamp !== undefined);
    await must(200, 'PATCH', `${path}/low`, { metadata: { finalizers: null } }, mergePatch);
    await until(`${where}/urgent`, ({ body }) => conditionOf(body, 'Ready')?.status === 'True');
    await podsWhen(ns, 'medium', allReady(1));
    await must(200, 'PATCH', `${path}/medium`, { metadata: { finalizers: null } }, mergePatch);
    await must(200, 'DELETE', `${where}/urgent`);
    await must(200, 'DELETE', `${path}/medium`);
    await podsWhen(ns, 'medium', (pods) => pods.length === 0);
    await until(`${where}/urgent`, ({ code }) => code === 404);
    return { victim, ns };
  }

  test('SchedulerPreemption [Serial] validates basic preemption works', async () => {
    await preempt('e2e-high');
  });

  test('SchedulerPreemption [Serial] validates lower priority pod preemption by critical pod', async () => {
    await preempt('system-cluster-critical', 'kube-system');
  });

  test('SchedulerPreemption [Serial] validates pod disruption condition is added to the preempted pod', async () => {
    const { victim } = await preempt('e2e-high');
    expect(conditionOf(victim, 'DisruptionTarget')).toMatchObject({ status: 'True', reason: 'PreemptionByScheduler' });
  });

  test('SchedulerPreemption [Serial] PreemptionExecutionPath runs ReplicaSets to verify preemption running path', async () => {
    const ns = await cluster.namespace();
    const sizes = { low: 5, medium: 4, high: 1 };
    for (const [name, replicas] of Object.entries(sizes)) {
      const spec = pod(name, '1', {
        priorityClassName: `e2e-${name}`,
        nodeSelector: { 'kubernetes.io/hostname': nodes[0] },
      }).spec;
      const template = { metadata: { labels: { app: name } }, spec };
      await must(201, 'POST', apps(ns, 'replicasets'), set(name, { replicas, template }));
      await podsWhen(ns, name, allReady(replicas));
    }
    // The node is full: each more pod of the highest priority costs one of the lowest.
    await must(200, 'PATCH', `${apps(ns, 'replicasets')}/high`, { spec: { replicas: 4 } }, mergePatch);
    await podsWhen(ns, 'high', allReady(4));
    await podsWhen(ns, 'low', (pods) => pods.filter(({ spec }) => spec.nodeName).length === 2);
    await podsWhen(ns, 'medium', allReady(4));
  });
});
