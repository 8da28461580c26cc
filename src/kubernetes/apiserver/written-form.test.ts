// Stored and returned objects, compared with the values that kube-apiserver 1.34.3 returned for the same requests.

import { beforeAll, expect, test } from 'vitest';
import { crds, named, object, until } from './testing/definitions.ts';
import { type Harness, startHarness } from './testing/harness.ts';

let api: Harness;
beforeAll(async () => {
  api = await startHarness();
});

const merge = { 'content-type': 'application/merge-patch+json' };
const here = '/namespaces/default';
const pods = `/api/v1${here}/pods`;
const containers = [{ name: 'c', image: 'nginx' }];
const selector = { matchLabels: { app: 'web' } };
const template = { metadata: { labels: { app: 'web' } }, spec: { containers } };

test.each([
  [`/apis/policy/v1${here}/poddisruptionbudgets`, { selector }],
  [
    `/apis/autoscaling/v2${here}/horizontalpodautoscalers`,
    { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'x' } },
  ],
  [`/apis/networking.k8s.io/v1${here}/ingresses`, { defaultBackend: { service: { name: 's', port: { number: 80 } } } }],
  [`/apis/apps/v1${here}/statefulsets`, { selector, template }],
  [`/apis/apps/v1${here}/daemonsets`, { selector, template }],
  [`/api/v1${here}/resourcequotas`, { hard: { pods: '1' } }],
])('a new object has a zero-valued status: %s', async (path, spec) => {
  const { body } = await api.call('POST', path, { metadata: { name: 'blank' }, spec, status: { replicas: 7 } });
  expect(body.message).toBeUndefined();
  expect(body.status).toEqual(
    {
      PodDisruptionBudget: { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 },
      HorizontalPodAutoscaler: { desiredReplicas: 0, currentMetrics: null },
      Ingress: { loadBalancer: {} },
      StatefulSet: { replicas: 0, availableReplicas: 0 },
      DaemonSet: { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 },
      ResourceQuota: {},
    }[body.kind as string],
  );
});

test('unset timestamps and empty lists without omitempty are null', async () => {
  await api.call('POST', pods, { metadata: { name: 'timeless' }, spec: { containers } });
  const conditions = [{ type: 'lb', status: 'True' }];
  const { body } = await api.call('PATCH', `${pods}/timeless/status`, { status: { conditions } }, merge);
  expect(body.status.conditions).toEqual([
    { type: 'lb', status: 'True', lastProbeTime: null, lastTransitionTime: null },
  ]);
  const slice = { metadata: { name: 'empty' }, addressType: 'IPv4', endpoints: [] };
  const slices = `/apis/discovery.k8s.io/v1${here}/endpointslices`;
  const created = (await api.call('POST', slices, slice)).body;
  expect([created.endpoints, created.ports]).toEqual([null, null]);
  // Writing it back with null or empty lists is a no-op.
  for (const again of [created, { ...created, endpoints: [], ports: [] }])
    expect((await api.call('PUT', `${slices}/empty`, again)).body.metadata.generation).toBe(1);
});

test('fields are in the order of the Go types', async () => {
  const deployment = { metadata: { name: 'ordered' }, spec: { template, selector, replicas: 2 } };
  const { body } = await api.call('POST', `/apis/apps/v1${here}/deployments`, deployment);
  expect(Object.keys(body)).toEqual(['kind', 'apiVersion', 'metadata', 'spec', 'status']);
  expect(Object.keys(body.spec)).toEqual([
    'replicas',
    'selector',
    'template',
    'strategy',
    'revisionHistoryLimit',
    'progressDeadlineSeconds',
  ]);
});

test('a force-deleted pod gets a deletionTimestamp before it is removed', async () => {
  const { metadata } = (await api.call('POST', pods, { metadata: { name: 'forced' }, spec: { containers } })).body;
  const since = `${pods}?watch=1&timeoutSeconds=1&fieldSelector=metadata.name=forced&resourceVersion=`;
  const { code, body } = await api.call('DELETE', `${pods}/forced?gracePeriodSeconds=0`, {
    preconditions: { resourceVersion: metadata.resourceVersion },
  });
  const marks = { deletionGracePeriodSeconds: 0, deletionTimestamp: expect.any(String), generation: 2 };
  expect([code, body.metadata]).toEqual([200, expect.objectContaining(marks)]);
  expect((await api.call('GET', `${pods}/forced`)).code).toBe(404);
  const seen = (await api.raw('GET', since + metadata.resourceVersion)).text();
  await api.simulation.run(1100);
  const events = (await seen)
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(events.map(({ type, object }) => [type, object.metadata.generation])).toEqual([
    ['MODIFIED', 2],
    ['DELETED', 2],
  ]);
});

test('deleting a Job without a propagationPolicy warns that its pods are orphaned', async () => {
  const jobs = `/apis/batch/v1${here}/jobs`;
  const spec = { template: { spec: { containers, restartPolicy: 'Never' } } };
  const { body } = await api.call('POST', jobs, { metadata: { name: 'job' }, spec });
  expect(body.spec.manualSelector).toBe(false);
  const warned = async (query: string) =>
    (await api.call('DELETE', `${jobs}/job?dryRun=All${query}`)).headers.get('warning');
  expect(await warned('')).toContain('child pods are preserved by default when jobs are deleted');
  expect(await warned('&propagationPolicy=Background')).toBeNull();
});

test("a Job without labels inherits its pod template's, including generated ones", async () => {
  const jobs = `/apis/batch/v1${here}/jobs`;
  const spec = { template: { ...template, spec: { containers, restartPolicy: 'Never' } } };
  const labelled = async (name: string, labels?: object) =>
    Object.keys((await api.call('POST', jobs, { metadata: { name, labels }, spec })).body.metadata.labels).sort();
  const added = ['batch.kubernetes.io/controller-uid', 'batch.kubernetes.io/job-name', 'controller-uid', 'job-name'];
  expect(await labelled('bare')).toEqual(['app', ...added]);
  expect(await labelled('own', { app: 'web' })).toEqual(['app']);
});

test('binding a pod does not increment its generation', async () => {
  await api.call('POST', pods, { metadata: { name: 'bound' }, spec: { containers } });
  await api.call('POST', `${pods}/bound/binding`, { metadata: { name: 'bound' }, target: { name: 'n' } });
  const { metadata, spec, status } = (await api.call('GET', `${pods}/bound`)).body;
  expect([metadata.generation, spec.nodeName]).toEqual([1, 'n']);
  expect(status.conditions).toEqual([
    { type: 'PodScheduled', status: 'True', lastProbeTime: null, lastTransitionTime: expect.any(String) },
  ]);
});

test("the manager that writes a Secret's stringData owns its data", async () => {
  const secret = { metadata: { name: 's' }, data: { a: 'AA==' }, stringData: { b: 'ü' } };
  const { body } = await api.call('POST', `/api/v1${here}/secrets`, secret);
  expect([body.data, body.stringData]).toEqual([{ a: 'AA==', b: 'w7w=' }, undefined]);
  expect(body.metadata.managedFields[0].fieldsV1).toEqual({
    'f:data': { '.': {}, 'f:a': {}, 'f:b': {} },
    'f:type': {},
  });
});

test('empty ownerReferences are rejected', async () => {
  const metadata = { name: 'owned', ownerReferences: [{}] };
  const { body } = await api.call('POST', `/api/v1${here}/configmaps`, { metadata });
  const causes = (body.details.causes as { field: string; message: string }[]).map((cause) => Object.values(cause));
  expect(causes).toEqual([
    ['FieldValueInvalid', 'Invalid value: "": version must not be empty', 'metadata.ownerReferences.apiVersion'],
    ['FieldValueInvalid', 'Invalid value: "": must not be empty', 'metadata.ownerReferences.kind'],
    ['FieldValueInvalid', 'Invalid value: "": must not be empty', 'metadata.ownerReferences.name'],
    ['FieldValueInvalid', 'Invalid value: "": must not be empty', 'metadata.ownerReferences.uid'],
  ]);
});

test('discovery reports the storageVersionHash', async () => {
  const hashes = async (path: string) =>
    Object.fromEntries(
      ((await api.call('GET', path)).body.resources as { name: string; storageVersionHash?: string }[]).map(
        ({ name, storageVersionHash }) => [name, storageVersionHash],
      ),
    );
  expect(await hashes('/api/v1')).toMatchObject({ configmaps: 'qFsyl6wFWjQ=', events: 'r2yiGXH7wu8=' });
  expect((await hashes('/apis/events.k8s.io/v1'))['events']).toBe('r2yiGXH7wu8=');
  expect((await hashes('/apis/autoscaling/v1'))['horizontalpodautoscalers']).toBe('qwQve8ut294=');
  // All versions of a custom resource report the same hash.
  const v2 = { name: 'v2', served: true, storage: false, schema: { openAPIV3Schema: object({}) } };
  const definition = named('boats', 'Boat', object({}));
  definition.spec.versions.push(v2);
  await api.call('POST', crds, definition);
  for (const version of ['v1', 'v2']) {
    await until(api, `/apis/example.com/${version}${here}/boats`, true);
    expect(await hashes(`/apis/example.com/${version}`)).toEqual({ boats: 'tqdf5nBpA9c=' });
  }
});
