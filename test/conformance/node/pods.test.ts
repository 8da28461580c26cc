// Conformance: pod lifecycle, RuntimeClasses and taints. Our own tests, named after the official ones.

import { describe, expect, test } from 'vitest';
import { mergePatch, strategicPatch, useCluster } from '../support/cluster.ts';
import { plainCluster } from '../support/plain-cluster.ts';
import { type Any, allReady, bare, conditionOf, core, isReady, kitOf } from '../support/workloads.ts';

const cluster = useCluster({ ...plainCluster, hollowNodes: 2 });
const { must, until, watch } = cluster;
const { podsWhen } = kitOf(cluster);

test('Conformance Tests should have at least two untainted nodes', async () => {
  const free = (node: Any) => isReady(node) && !node.spec.taints;
  await until('/api/v1/nodes', ({ body }) => body.items.filter(free).length === 2);
});

describe('Pods', () => {
  test('Pods should get a host IP', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', core(ns, 'pods'), bare('placed'));
    const [{ status, spec }] = await podsWhen(ns, 'placed', allReady(1));
    const node = await must(200, 'GET', `/api/v1/nodes/${spec.nodeName}`);
    expect(status.hostIP).toBe(node.status.addresses.find(({ type }: Any) => type === 'InternalIP').address);
    expect(status.hostIPs).toEqual([{ ip: status.hostIP }]);
  });

  test('Pods should be submitted and removed', async () => {
    const ns = await cluster.namespace();
    const path = core(ns, 'pods');
    const { metadata } = await must(200, 'GET', path);
    const watching = await watch(
      `${path}?watch=1&labelSelector=app%3Dseen&resourceVersion=${metadata.resourceVersion}`,
    );
    await must(201, 'POST', path, bare('seen', { terminationGracePeriodSeconds: 30 }));
    expect((await watching.next()).type).toBe('ADDED');
    await podsWhen(ns, 'seen', allReady(1));
    await must(200, 'DELETE', `${path}/seen`);
    let last = await watching.next();
    for (; last.type !== 'DELETED'; last = await watching.next()) expect(last.type).toBe('MODIFIED');
    watching.stop();
    expect(last.object.metadata.deletionTimestamp).toBeDefined();
  });

  test('Pods should be updated', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/changed`;
    await must(201, 'POST', core(ns, 'pods'), bare('changed'));
    await podsWhen(ns, 'changed', allReady(1));
    await must(200, 'PATCH', one, { metadata: { labels: { time: 'now' } } }, mergePatch);
    expect((await must(200, 'GET', `${core(ns, 'pods')}?labelSelector=time%3Dnow`)).items).toHaveLength(1);
  });

  test('Pods should allow activeDeadlineSeconds to be updated', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/limited`;
    await must(201, 'POST', core(ns, 'pods'), bare('limited', { activeDeadlineSeconds: 3600 }));
    await podsWhen(ns, 'limited', allReady(1));
    await must(200, 'PATCH', one, { spec: { activeDeadlineSeconds: 1 } }, mergePatch);
    await until(one, ({ body }) => body.status.phase === 'Failed' && body.status.reason === 'DeadlineExceeded');
  });

  test('Pods should delete a collection of pods', async () => {
    const ns = await cluster.namespace();
    const path = core(ns, 'pods');
    for (const name of ['one', 'two', 'three'])
      await must(201, 'POST', path, bare(name, {}, { labels: { app: 'many' } }));
    await podsWhen(ns, 'many', allReady(3));
    await must(200, 'DELETE', `${path}?labelSelector=app%3Dmany`);
    await podsWhen(ns, 'many', (pods) => pods.length === 0);
  });

  test('Pods should run through the lifecycle of Pods and PodStatus', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/life`;
    await must(201, 'POST', core(ns, 'pods'), bare('life', { readinessGates: [{ conditionType: 'e2e' }] }));
    await until(one, ({ body }) => body.status.phase === 'Running');
    const containers = [{ name: 'c', image: 'nginx:1.27' }];
    await must(200, 'PATCH', one, { metadata: { labels: { patched: 'yes' } }, spec: { containers } }, strategicPatch);
    await until(one, ({ body }) => body.status.containerStatuses[0].restartCount === 1);
    const { status } = await must(200, 'GET', one);
    expect(conditionOf({ status }, 'Ready').status).toBe('False');
    const conditions = [...status.conditions, { type: 'e2e', status: 'True' }];
    await must(200, 'PATCH', `${one}/status`, { status: { conditions } }, mergePatch);
    await until(one, ({ body }) => isReady(body));
    await must(200, 'DELETE', `${core(ns, 'pods')}?labelSelector=patched%3Dyes`);
    await until(one, ({ code }) => code === 404);
  });

  test('Pods should patch a pod status', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/told`;
    await must(201, 'POST', core(ns, 'pods'), bare('told'));
    await podsWhen(ns, 'told', allReady(1));
    const condition = { type: 'StatusPatched', status: 'True' };
    const current = await must(200, 'GET', `${one}/status`);
    const conditions = [...current.status.conditions, condition];
    const patched = await must(200, 'PATCH', `${one}/status`, { status: { conditions } }, mergePatch);
    expect(conditionOf(patched, condition.type)).toMatchObject(condition);
  });

  const generations = (ns: string, name: string, wanted: number) =>
    until(
      `${core(ns, 'pods')}/${name}`,
      ({ body }) => body.metadata.generation === wanted && body.status.observedGeneration === wanted,
    );

  test('Pods Extended (pod generation) Pod Generation pod generation should start at 1 and increment per update', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/counted`;
    await must(201, 'POST', core(ns, 'pods'), bare('counted'));
    await podsWhen(ns, 'counted', allReady(1));
    await generations(ns, 'counted', 1);
    await must(200, 'PATCH', one, { spec: { containers: [{ name: 'c', image: 'nginx:1.27' }] } }, strategicPatch);
    await generations(ns, 'counted', 2);
    await must(200, 'PATCH', one, { metadata: { annotations: { no: 'matter' } } }, mergePatch);
    expect((await must(200, 'GET', one)).metadata.generation).toBe(2);
    await must(200, 'PATCH', one, { spec: { activeDeadlineSeconds: 5000 } }, mergePatch);
    await generations(ns, 'counted', 3);
  });

  test('Pods Extended (pod generation) Pod Generation custom-set generation on new pods and graceful delete', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/own`;
    await must(201, 'POST', core(ns, 'pods'), bare('own', {}, { generation: 100, finalizers: ['example.com/hold'] }));
    await generations(ns, 'own', 1);
    await podsWhen(ns, 'own', allReady(1));
    await must(200, 'DELETE', `${one}?gracePeriodSeconds=1`);
    expect((await must(200, 'GET', one)).metadata.generation).toBe(2);
    await must(200, 'PATCH', one, { metadata: { finalizers: null } }, mergePatch);
    await until(one, ({ code }) => code === 404);
  });

  test('Pods Extended (pod generation) Pod Generation issue 500 podspec updates and verify generation and observedGeneration eventually converge', async () => {
    const ns = await cluster.namespace();
    const one = `${core(ns, 'pods')}/often`;
    await must(201, 'POST', core(ns, 'pods'), bare('often', { activeDeadlineSeconds: 10_000 }));
    await podsWhen(ns, 'often', allReady(1));
    for (let i = 1; i <= 500; i++)
      await must(200, 'PATCH', one, { spec: { activeDeadlineSeconds: 10_000 - i } }, mergePatch);
    await generations(ns, 'often', 501);
  });
});

describe('RuntimeClass', () => {
  test.each([
    ['and initialize its Overhead', { podFixed: { cpu: '5m', memory: '1Mi' } }],
    ['without PodOverhead', undefined],
  ])('RuntimeClass should schedule a Pod requesting a RuntimeClass %s', async (_, overhead) => {
    const ns = await cluster.namespace();
    const metadata = { name: `class-of-${ns}` };
    await must(201, 'POST', '/apis/node.k8s.io/v1/runtimeclasses', { metadata, handler: 'runc', overhead });
    const created = await must(201, 'POST', core(ns, 'pods'), bare('classy', { runtimeClassName: metadata.name }));
    expect(created.spec.overhead).toEqual(overhead?.podFixed);
    await podsWhen(ns, 'classy', allReady(1));
  });
});

describe('NoExecuteTaintManager', () => {
  const key = 'kubernetes.io/e2e-evict-taint-key';
  const tolerating = (tolerationSeconds: number) => ({
    tolerations: [{ key, operator: 'Exists', effect: 'NoExecute', tolerationSeconds }],
  });
  const taint = (node: string, taints: object[] | null) =>
    must(200, 'PATCH', `/api/v1/nodes/${node}`, { spec: { taints } }, mergePatch);

  test('NoExecuteTaintManager Single Pod [Serial] removing taint cancels eviction [Disruptive]', async () => {
    const ns = await cluster.namespace();
    await must(201, 'POST', core(ns, 'pods'), bare('stays', tolerating(5)));
    const [{ spec, metadata }] = await podsWhen(ns, 'stays', allReady(1));
    await taint(spec.nodeName, [{ key, value: 'evictTaintVal', effect: 'NoExecute' }]);
    await taint(spec.nodeName, null);
    await new Promise((resolve) => setTimeout(resolve, 6000));
    expect((await podsWhen(ns, 'stays', allReady(1)))[0].metadata.uid).toBe(metadata.uid);
  });

  test('NoExecuteTaintManager Multiple Pods [Serial] evicts pods with minTolerationSeconds [Disruptive]', async () => {
    const ns = await cluster.namespace();
    const [node] = (await must(200, 'GET', '/api/v1/nodes')).items;
    const { name } = node.metadata;
    await must(201, 'POST', core(ns, 'pods'), bare('soon', { ...tolerating(1), nodeName: name }));
    await must(201, 'POST', core(ns, 'pods'), bare('late', { ...tolerating(300), nodeName: name }));
    for (const app of ['soon', 'late']) await podsWhen(ns, app, allReady(1));
    await taint(name, [{ key, value: 'evictTaintVal', effect: 'NoExecute' }]);
    await podsWhen(ns, 'soon', (pods) => pods.length === 0);
    await podsWhen(ns, 'late', allReady(1));
    await taint(name, null);
  });
});
