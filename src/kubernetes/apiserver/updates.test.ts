// What kube-apiserver keeps, derives or rejects when a built-in object is updated.

import { afterAll, beforeAll, expect, test } from 'vitest';
import type { StatusCause } from '../api/generated/types.ts';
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

test('a LoadBalancer that allocates no node ports releases those that an update omits', async () => {
  const spec = { type: 'LoadBalancer', ports: [{ port: 80 }] };
  const service = await create(core('services'), { spec });
  const { body } = await service.patch({ spec: { ...spec, allocateLoadBalancerNodePorts: false } });
  expect(body.spec.ports).toEqual([{ port: 80, protocol: 'TCP', targetPort: 80 }]);
});

test('a headless PreferDualStack Service keeps both families when it gets a selector', async () => {
  const service = await create(core('services'), { spec: { clusterIP: 'None', ipFamilyPolicy: 'PreferDualStack' } });
  expect((await service.patch({ spec: { selector: { app: 'web' } } })).body.spec.ipFamilies).toEqual(['IPv4', 'IPv6']);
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

const template = { metadata: { labels: { app: 'web' } }, spec: podSpec };
const workload = { selector: { matchLabels: { app: 'web' } }, template };
const apps = (plural: string) => `/apis/apps/v1/namespaces/default/${plural}`;
const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

test('a LimitRange without limits has null, and admits pods', async () => {
  const range = await create(core('limitranges'), { spec: { limits: [] } });
  expect((await range.replace()).body.spec).toEqual({ limits: null });
  await create(core('pods'), { spec: podSpec });
});

test("a DaemonSet's template generation cannot be changed through its status", async () => {
  const set = await create(apps('daemonsets'), { spec: workload });
  const { body } = await set.patch({ metadata: { annotations: null } }, '/status');
  expect(body.metadata.annotations).toEqual({ 'deprecated.daemonset.template.generation': '1' });
});

test("a dropped topology increments an EndpointSlice's generation", async () => {
  const addresses = ['192.0.2.1'];
  const slice = await create(slices, { addressType: 'IPv4', endpoints: [{ addresses }] });
  const { body } = await slice.patch({ endpoints: [{ addresses, deprecatedTopology: { a: 'b' } }] });
  expect([body.metadata.generation, body.endpoints]).toEqual([2, [{ addresses, conditions: {} }]]);
});

const event = {
  eventTime: '2026-01-02T03:04:05.000006Z',
  type: 'Normal',
  reason: 'Started',
  action: 'Start',
  reportingController: 'example.com/a',
  reportingInstance: 'a',
};
const exists = { operator: 'Exists' };

test.each<[string, string, object, object]>([
  [
    'scheduling.tolerations[1]: Duplicate value',
    '/apis/node.k8s.io/v1/runtimeclasses',
    { handler: 'runsc' },
    { scheduling: { tolerations: [exists, exists] } },
  ],
  [
    'spec.updateStrategy.rollingUpdate.maxUnavailable: Required value: cannot be 0 when maxSurge is 0',
    '/apis/apps/v1/namespaces/default/daemonsets',
    {
      spec: {
        selector: { matchLabels: { a: 'b' } },
        template: { metadata: { labels: { a: 'b' } }, spec: podSpec },
        updateStrategy: { type: 'OnDelete', rollingUpdate: {} },
      },
    },
    { spec: { updateStrategy: { type: 'RollingUpdate' } } },
  ],
  [
    'metadata.finalizers[0]: Invalid value',
    '/apis/events.k8s.io/v1/namespaces/default/events',
    event,
    { metadata: { finalizers: ['cleanup'] } },
  ],
])('an update is rejected with %s', async (error, collection, fields, patch) => {
  const { body } = await (await create(collection, fields)).patch(patch);
  expect(body).toMatchObject({ code: 422, message: expect.stringContaining(error) });
});

test.each<[string[], string, object, object, string?]>([
  [
    ['volumeBindingMode NotSupported', 'volumeBindingMode Invalid'],
    storage('storageclasses'),
    { provisioner: 'a' },
    { volumeBindingMode: '' },
  ],
  [
    ['spec.schedulingGates[1] Duplicate', 'spec.schedulingGates[1].name Forbidden'],
    core('pods'),
    { spec: podSpec },
    { spec: { schedulingGates: [{ name: 'a' }, { name: 'a' }] } },
  ],
  [['ports[0].protocol NotSupported'], slices, { addressType: 'IPv4' }, { ports: [{ protocol: '' }] }],
  [
    ['spec.scopeSelector.matchExpressions.scopeName Invalid'],
    core('resourcequotas'),
    {},
    { spec: { hard: { pods: '1' }, scopeSelector: { matchExpressions: [{ scopeName: 'web', ...exists }] } } },
  ],
  [
    [
      'spec.template.spec.volumes[0].persistentVolumeClaim.claimName Required',
      'spec.template.spec.volumes[0].name Required',
      'spec Forbidden',
    ],
    apps('statefulsets'),
    { spec: workload },
    { spec: { volumeClaimTemplates: [{}] } },
  ],
  [
    ['status.resourceClaimStatuses[0].name Invalid'],
    core('pods'),
    { spec: { ...podSpec, resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpu' }] } },
    { status: { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: 'a/b' }] } },
    '/status',
  ],
  [
    ['scheduling.tolerations[1] Duplicate', 'handler Invalid'],
    '/apis/node.k8s.io/v1/runtimeclasses',
    { handler: 'runsc' },
    { handler: 'runc', scheduling: { tolerations: [exists, exists] } },
  ],
])('a rejection lists exactly %j', async (expected, collection, fields, patch, subresource) => {
  const { body } = await (await create(collection, fields)).patch(patch, subresource);
  const causes: StatusCause[] = body.details.causes;
  expect(causes.map(({ field, reason }) => `${field} ${reason?.replace('FieldValue', '')}`)).toEqual(expected);
});

test('a YAML body may be in flow style, up to the depth limit', async () => {
  const post = (text: string) => harness.call('POST', core('configmaps'), text, { 'content-type': 'application/yaml' });
  expect((await post('{metadata: {name: flow}, data: {a: e5, b: .}}')).body.data).toEqual({ a: 'e5', b: '.' });
  expect((await post('['.repeat(2_000_000))).body).toMatchObject({
    code: 400,
    message: expect.stringContaining('exceeded max depth of 256'),
  });
});
