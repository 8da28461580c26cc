// Conformance: the garbage collector and namespace deletion. Our own tests of the same behaviours, named as the
// official ones.

import { expect, test } from 'vitest';
import { mergePatch, useCluster } from '../support/cluster.ts';
import { type Any, allReady, apps, bare, core, kitOf, set, template } from '../support/workloads.ts';

const cluster = useCluster();
const { must, until, call } = cluster;
const { podsWhen } = kitOf(cluster);

const controller = (name: string, replicas: number) => ({
  metadata: { name },
  spec: { replicas, selector: { app: name }, template: template(name) },
});
const remove = (path: string, propagationPolicy: string) => must(200, 'DELETE', path, { propagationPolicy });
const reference = ({ metadata }: Any, kind: string, more: object = {}) => ({
  apiVersion: 'v1',
  kind,
  name: metadata.name,
  uid: metadata.uid,
  ...more,
});

test('Garbage collector should delete RS created by deployment when not orphaning', async () => {
  const ns = await cluster.namespace();
  await must(201, 'POST', apps(ns, 'deployments'), set('all', { replicas: 2 }));
  await podsWhen(ns, 'all', allReady(2));
  await remove(`${apps(ns, 'deployments')}/all`, 'Background');
  await until(apps(ns, 'replicasets'), ({ body }) => body.items.length === 0);
  await podsWhen(ns, 'all', (pods) => pods.length === 0);
});

test('Garbage collector should orphan RS created by deployment when deleteOptions.PropagationPolicy is Orphan', async () => {
  const ns = await cluster.namespace();
  await must(201, 'POST', apps(ns, 'deployments'), set('kept', { replicas: 2 }));
  await podsWhen(ns, 'kept', allReady(2));
  await remove(`${apps(ns, 'deployments')}/kept`, 'Orphan');
  await until(`${apps(ns, 'deployments')}/kept`, ({ code }) => code === 404);
  const { items } = await must(200, 'GET', apps(ns, 'replicasets'));
  expect(items.map(({ metadata }: Any) => metadata.ownerReferences)).toEqual([undefined]);
  await podsWhen(ns, 'kept', allReady(2));
});

test('Garbage collector should delete pods created by rc when not orphaning', async () => {
  const ns = await cluster.namespace();
  const one = `${core(ns, 'replicationcontrollers')}/rc`;
  await must(201, 'POST', core(ns, 'replicationcontrollers'), controller('rc', 2));
  await podsWhen(ns, 'rc', allReady(2));
  await remove(one, 'Background');
  await podsWhen(ns, 'rc', (pods) => pods.length === 0);
  await must(404, 'GET', one);
});

test('Garbage collector should orphan pods created by rc if delete options say so', async () => {
  const ns = await cluster.namespace();
  const one = `${core(ns, 'replicationcontrollers')}/rc`;
  await must(201, 'POST', core(ns, 'replicationcontrollers'), controller('rc', 5));
  await podsWhen(ns, 'rc', allReady(5));
  await remove(one, 'Orphan');
  await until(one, ({ code }) => code === 404);
  const pods = await podsWhen(ns, 'rc', allReady(5));
  expect(pods.flatMap(({ metadata }) => metadata.ownerReferences ?? [])).toEqual([]);
});

test('Garbage collector should keep the rc around until all its pods are deleted if the deleteOptions says so', async () => {
  const ns = await cluster.namespace();
  const one = `${core(ns, 'replicationcontrollers')}/rc`;
  await must(201, 'POST', core(ns, 'replicationcontrollers'), controller('rc', 3));
  const [held] = await podsWhen(ns, 'rc', allReady(3));
  const pod = `${core(ns, 'pods')}/${held.metadata.name}`;
  await must(200, 'PATCH', pod, { metadata: { finalizers: ['example.com/hold'] } }, mergePatch);
  const going = await remove(one, 'Foreground');
  expect(going.metadata.finalizers).toContain('foregroundDeletion');
  await podsWhen(ns, 'rc', (pods) => pods.length === 1);
  await must(200, 'GET', one);
  await must(200, 'PATCH', pod, { metadata: { finalizers: null } }, mergePatch);
  await until(one, ({ code }) => code === 404);
  await must(404, 'GET', pod);
});

test("Garbage collector should not delete dependents that have both valid owner and owner that's waiting for dependents to be deleted", async () => {
  const ns = await cluster.namespace();
  const path = core(ns, 'replicationcontrollers');
  await must(201, 'POST', path, controller('going', 4));
  const staying = await must(201, 'POST', path, controller('staying', 0));
  const pods = await podsWhen(ns, 'going', allReady(4));
  const shared = pods.slice(0, 2).map(({ metadata }) => metadata.name as string);
  for (const name of shared) {
    const one = `${core(ns, 'pods')}/${name}`;
    const { metadata } = await must(200, 'GET', one);
    const ownerReferences = [...metadata.ownerReferences, reference(staying, 'ReplicationController')];
    await must(200, 'PATCH', one, { metadata: { ownerReferences } }, mergePatch);
  }
  await remove(`${path}/going`, 'Foreground');
  await until(`${path}/going`, ({ code }) => code === 404);
  const left = await podsWhen(ns, 'going', (items) => items.length === 2);
  expect(left.map(({ metadata }) => metadata.name).sort()).toEqual(shared.sort());
  for (const { metadata } of left) expect(metadata.ownerReferences.map(({ name }: Any) => name)).toEqual(['staying']);
});

test('Garbage collector should not be blocked by dependency circle', async () => {
  const ns = await cluster.namespace();
  const path = core(ns, 'pods');
  const created: Any[] = [];
  for (const name of ['pod1', 'pod2', 'pod3']) created.push(await must(201, 'POST', path, bare(name)));
  for (const [i, { metadata }] of created.entries()) {
    const ownerReferences = [reference(created[(i + 2) % 3], 'Pod', { blockOwnerDeletion: true })];
    await must(200, 'PATCH', `${path}/${metadata.name}`, { metadata: { ownerReferences } }, mergePatch);
  }
  await remove(`${path}/pod1`, 'Foreground');
  await until(path, ({ body }) => body.items.length === 0);
});

test('Namespaces [Serial] should ensure that all pods are removed when a namespace is deleted', async () => {
  const ns = await cluster.namespace();
  await must(201, 'POST', core(ns, 'pods'), bare('one'));
  await podsWhen(ns, 'one', allReady(1));
  await must(200, 'DELETE', `/api/v1/namespaces/${ns}`);
  await until(`/api/v1/namespaces/${ns}`, ({ code }) => code === 404);
  await must(201, 'POST', '/api/v1/namespaces', { metadata: { name: ns } });
  expect((await must(200, 'GET', core(ns, 'pods'))).items).toEqual([]);
});

test('Namespaces [Serial] should ensure that all services are removed when a namespace is deleted', async () => {
  const ns = await cluster.namespace();
  await must(201, 'POST', core(ns, 'services'), { metadata: { name: 'one' }, spec: { ports: [{ port: 80 }] } });
  await must(200, 'DELETE', `/api/v1/namespaces/${ns}`);
  await until(`/api/v1/namespaces/${ns}`, ({ code }) => code === 404);
  await must(201, 'POST', '/api/v1/namespaces', { metadata: { name: ns } });
  expect((await must(200, 'GET', core(ns, 'services'))).items).toEqual([]);
});

test('Namespaces [Serial] should apply a finalizer to a Namespace', async () => {
  const ns = await cluster.namespace();
  const one = `/api/v1/namespaces/${ns}`;
  const space = await must(200, 'GET', one);
  space.spec.finalizers.push('e2e.example.com/fake');
  const held = await must(200, 'PUT', `${one}/finalize`, space);
  expect(held.spec.finalizers).toEqual(['kubernetes', 'e2e.example.com/fake']);
  await must(200, 'DELETE', one);
  await until(one, ({ body }) => body.spec.finalizers.join() === 'e2e.example.com/fake');
  const left = await must(200, 'GET', one);
  await call('PUT', `${one}/finalize`, { ...left, spec: { finalizers: [] } });
  await until(one, ({ code }) => code === 404);
});
