// What kube-apiserver keeps, derives or rejects when a built-in object is updated.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { patchTypes } from '../api/patch/index.ts';
import { type Harness, startHarness } from './testing/harness.ts';

let harness: Harness;
beforeAll(async () => {
  harness = await startHarness();
});
afterAll(() => harness.server.stop());

let count = 0;
async function create(collection: string, fields: object) {
  const name = `object-${++count}`;
  const manifest = { metadata: { name }, ...fields };
  expect((await harness.call('POST', collection, manifest)).code).toBe(201);
  return {
    name,
    replace: () => harness.call('PUT', `${collection}/${name}`, manifest),
    patch: (body: object, subresource = '') =>
      harness.call('PATCH', `${collection}/${name}${subresource}`, body, { 'content-type': patchTypes.merge }),
  };
}
const core = (plural: string) => `/api/v1/namespaces/default/${plural}`;
const storage = (plural: string) => `/apis/storage.k8s.io/v1/${plural}`;
const podSpec = {
  serviceAccountName: 'default',
  automountServiceAccountToken: false,
  containers: [{ name: 'web', image: 'nginx' }],
};

test('a pod keeps its priority when it is replaced by its manifest', async () => {
  const pod = await create(core('pods'), { spec: podSpec });
  expect((await pod.replace()).body.spec).toMatchObject({ priority: 0, preemptionPolicy: 'PreemptLowerPriority' });
});

test('podIP and podIPs stay in sync, and podIP wins', async () => {
  const pod = await create(core('pods'), { spec: podSpec });
  const update = async (status: object) => (await pod.patch({ status }, '/status')).body.status;
  expect((await update({ podIPs: [{ ip: '192.0.2.1' }] })).podIP).toBe('192.0.2.1');
  expect((await update({ podIP: '192.0.2.2' })).podIPs).toEqual([{ ip: '192.0.2.2' }]);
});

test('a Service drops the fields that its new type does not use', async () => {
  const service = await create(core('services'), { spec: { type: 'LoadBalancer', ports: [{ port: 80 }] } });
  await service.patch({ status: { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } } }, '/status');
  const { body } = await service.patch({ spec: { type: 'ExternalName', externalName: 'db.example' } });
  expect(body.status).toEqual({ loadBalancer: {} });
  expect(body.spec).not.toHaveProperty('internalTrafficPolicy');
});

test('a status update does not repeat warnings about the spec', async () => {
  const service = await create(core('services'), { spec: { clusterIP: 'None', sessionAffinity: 'ClientIP' } });
  expect((await service.patch({})).headers.get('warning')).toContain('ignored for headless services');
  expect((await service.patch({}, '/status')).headers.get('warning')).toBeNull();
});

test("a namespace's name label cannot be changed through its status", async () => {
  const namespace = await create('/api/v1/namespaces', {});
  const { body } = await namespace.patch(
    { metadata: { labels: { 'kubernetes.io/metadata.name': 'other' } } },
    '/status',
  );
  expect(body.metadata.labels).toEqual({ 'kubernetes.io/metadata.name': namespace.name });
});

test('an immutable quantity may be written in another notation', async () => {
  const spec = (storage: string) => ({ accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } });
  const claim = await create(core('persistentvolumeclaims'), { spec: spec('1Gi') });
  expect((await claim.patch({ spec: spec('1073741824') })).code).toBe(200);
  expect((await claim.patch({ spec: spec('1G') })).code).toBe(422);
});

test.each([
  ['csidrivers', { spec: {} }],
  ['csinodes', { spec: { drivers: [] } }],
  ['namespaces/default/csistoragecapacities', { storageClassName: 'fast' }],
  ['volumeattachments', { spec: { attacher: 'a', nodeName: 'n', source: { persistentVolumeName: 'pv' } } }],
])('replacing %s needs a resourceVersion', async (plural, fields) => {
  const object = await create(storage(plural), fields);
  expect((await object.replace()).body.message).toContain('must be specified for an update');
});

test("any change to a CSIDriver's spec increments its generation", async () => {
  const driver = await create(storage('csidrivers'), { spec: {} });
  expect((await driver.patch({ spec: { storageCapacity: true } })).body.metadata.generation).toBe(1);
});

test('a RuntimeClass is created by PUT and validated on update', async () => {
  const put = (body: object) => harness.call('PUT', '/apis/node.k8s.io/v1/runtimeclasses/gvisor', body);
  const { code, body } = await put({ metadata: { name: 'gvisor' }, handler: 'runsc' });
  expect(code).toBe(201);
  expect((await put({ ...body, scheduling: { tolerations: [{}] } })).body.message).toContain('operator must be Exists');
});

test('an autoscaling/v1 autoscaler without a target aims at 80% CPU', async () => {
  const autoscaler = await create('/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers', {
    spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' } },
  });
  expect((await autoscaler.replace()).body.spec.targetCPUUtilizationPercentage).toBe(80);
});

test('a finalizer needs a domain on a ConfigMap, but not on a PodDisruptionBudget', async () => {
  const add = async (collection: string) =>
    (await (await create(collection, {})).patch({ metadata: { finalizers: ['cleanup'] } })).code;
  expect(await add(core('configmaps'))).toBe(422);
  expect(await add('/apis/policy/v1/namespaces/default/poddisruptionbudgets')).toBe(200);
});

test('a YAML body may be in flow style, up to the depth limit', async () => {
  const post = (text: string) => harness.call('POST', core('configmaps'), text, { 'content-type': 'application/yaml' });
  expect((await post('{metadata: {name: flow}, data: {a: e5, b: .}}')).body.data).toEqual({ a: 'e5', b: '.' });
  expect((await post('['.repeat(2_000_000))).body).toMatchObject({
    code: 400,
    message: expect.stringContaining('exceeded max depth of 256'),
  });
});
