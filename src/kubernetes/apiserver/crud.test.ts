import { beforeAll, describe, expect, test } from 'vitest';
import { type Harness, startHarness } from './testing/harness.ts';

let api: Harness;
beforeAll(async () => {
  api = await startHarness();
});

const configMap = (name: string, data: Record<string, string> = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});
const base = '/api/v1/namespaces/default/configmaps';

/** Reads `count` events of a watch, then closes it. */
async function events(path: string, count: number) {
  const response = await api.raw('GET', path);
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  let text = '';
  while (text.split('\n').length <= count) {
    const { done, value } = await reader.read();
    if (done) break;
    text += new TextDecoder().decode(value);
  }
  await reader.cancel();
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
}

describe('create, read, update, delete', () => {
  test('one of two identical concurrent updates gets a Conflict', async () => {
    const { body } = await api.call('POST', base, configMap('counter', { ships: '3' }));
    const next = { ...configMap('counter', { ships: '4' }), metadata: body.metadata };
    const responses = await Promise.all([1, 2].map(() => api.call('PUT', `${base}/counter`, next)));
    expect(responses.map(({ code }) => code).sort()).toEqual([200, 409]);
  });

  test('an object is created, read, replaced and deleted', async () => {
    const created = await api.call('POST', base, configMap('one', { a: '1' }));
    expect(created.code).toBe(201);
    expect(created.body.metadata).toMatchObject({ name: 'one', namespace: 'default' });
    expect(created.body.metadata.uid).toMatch(/^[0-9a-f-]{36}$/);
    const read = await api.call('GET', `${base}/one`);
    expect(read.body).toEqual(created.body);
    const changed = await api.call('PUT', `${base}/one`, { ...read.body, data: { a: '2' } });
    expect(changed.code).toBe(200);
    expect(Number(changed.body.metadata.resourceVersion)).toBeGreaterThan(Number(read.body.metadata.resourceVersion));
    const stale = await api.call('PUT', `${base}/one`, { ...read.body, data: { a: '3' } });
    expect(stale.code).toBe(409);
    expect(stale.body.message).toBe(
      'Operation cannot be fulfilled on configmaps "one": the object has been modified; please apply your changes to the latest version and try again',
    );
    const gone = await api.call('DELETE', `${base}/one`);
    expect(gone.body).toMatchObject({
      kind: 'Status',
      status: 'Success',
      details: { name: 'one', kind: 'configmaps' },
    });
    const missing = await api.call('GET', `${base}/one`);
    expect(missing.body).toMatchObject({ code: 404, reason: 'NotFound', message: 'configmaps "one" not found' });
  });

  test('a no-op update keeps the resourceVersion', async () => {
    const { body } = await api.call('POST', base, configMap('same', { a: '1' }));
    const again = await api.call('PUT', `${base}/same`, body);
    expect(again.body.metadata.resourceVersion).toBe(body.metadata.resourceVersion);
  });

  test('creating a duplicate name returns AlreadyExists', async () => {
    await api.call('POST', base, configMap('twice'));
    const { code, body } = await api.call('POST', base, configMap('twice'));
    expect(code).toBe(409);
    expect(body).toMatchObject({ reason: 'AlreadyExists', message: 'configmaps "twice" already exists' });
  });

  test('generateName appends five characters', async () => {
    const { body } = await api.call('POST', base, {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { generateName: 'gen-' },
    });
    expect(body.metadata.name).toMatch(/^gen-[a-z0-9]{5}$/);
  });

  test('a dry run writes nothing', async () => {
    const { code } = await api.call('POST', `${base}?dryRun=All`, configMap('dry'));
    expect(code).toBe(201);
    expect((await api.call('GET', `${base}/dry`)).code).toBe(404);
  });

  test('finalizers block deletion until they are removed', async () => {
    await api.call('POST', base, {
      ...configMap('held'),
      metadata: { name: 'held', finalizers: ['example.com/wait'] },
    });
    const marked = await api.call('DELETE', `${base}/held`);
    expect(marked.body.metadata.deletionTimestamp).toBeDefined();
    const released = await api.call(
      'PATCH',
      `${base}/held`,
      { metadata: { finalizers: null } },
      { 'content-type': 'application/merge-patch+json' },
    );
    expect(released.code).toBe(200);
    expect((await api.call('GET', `${base}/held`)).code).toBe(404);
  });

  test('an update cannot set deletionTimestamp, even through a subresource', async () => {
    const spaces = '/api/v1/namespaces';
    await api.call('POST', base, configMap('lasting'));
    const paths = [`${base}/lasting`, ...['', '/status', '/finalize'].map((end) => `${spaces}/kube-public${end}`)];
    for (const path of paths) {
      const one = path.replace(/\/(status|finalize)$/, '');
      const { body } = await api.call('GET', one);
      const metadata = { ...body.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' };
      const response = await api.call('PUT', path, {
        ...body,
        metadata,
        ...(path.endsWith('finalize') && { spec: {} }),
      });
      expect([response.code, response.body.message]).toEqual([
        422,
        expect.stringContaining(
          'metadata.deletionTimestamp: Invalid value: "2026-01-01T00:00:00Z": field is immutable',
        ),
      ]);
      expect((await api.call('GET', one)).body.metadata).toEqual(body.metadata);
    }
    await api.call('DELETE', `${base}/lasting`);
  });
});

describe('lists and watches', () => {
  test('all pages of a list use one revision, despite writes between pages', async () => {
    const ns = '/api/v1/namespaces/kube-public/configmaps';
    for (const name of ['a', 'b', 'c', 'd']) await api.call('POST', ns, configMap(name));
    const first = await api.call('GET', `${ns}?limit=2`);
    expect(first.body.items.map((item: { metadata: { name: string } }) => item.metadata.name)).toEqual(['a', 'b']);
    expect(first.body.metadata.remainingItemCount).toBe(2);
    await api.call('DELETE', `${ns}/c`);
    await api.call('POST', ns, configMap('e'));
    const second = await api.call('GET', `${ns}?limit=2&continue=${first.body.metadata.continue}`);
    expect(second.body.items.map((item: { metadata: { name: string } }) => item.metadata.name)).toEqual(['c', 'd']);
    expect(second.body.metadata.resourceVersion).toBe(first.body.metadata.resourceVersion);
    expect(second.body.metadata.continue).toBeUndefined();
  });

  test('a watch resumes after a resourceVersion without loss', async () => {
    const { body } = await api.call('POST', base, configMap('watched'));
    const from = body.metadata.resourceVersion;
    await api.call('PUT', `${base}/watched`, { ...body, data: { x: 'y' } });
    await api.call('DELETE', `${base}/watched`);
    const seen = await events(`${base}?watch=true&resourceVersion=${from}`, 2);
    expect(seen.map(({ type }) => type)).toEqual(['MODIFIED', 'DELETED']);
  });

  test('a streaming list ends with an annotated bookmark', async () => {
    const seen = await events(
      '/api/v1/namespaces?watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan',
      5,
    );
    expect(seen.map(({ type }) => type)).toEqual(['ADDED', 'ADDED', 'ADDED', 'ADDED', 'BOOKMARK']);
    expect(seen[4].object.metadata.annotations).toEqual({ 'k8s.io/initial-events-end': 'true' });
  });

  test('an object that enters and leaves a selection is ADDED and DELETED', async () => {
    const from = (await api.call('GET', base)).body.metadata.resourceVersion;
    const { body } = await api.call('POST', base, configMap('chosen'));
    const labelled = await api.call('PUT', `${base}/chosen`, {
      ...body,
      metadata: { ...body.metadata, labels: { pick: 'me' } },
    });
    await api.call('PUT', `${base}/chosen`, { ...labelled.body, metadata: { ...labelled.body.metadata, labels: {} } });
    const seen = await events(`${base}?watch=true&resourceVersion=${from}&labelSelector=pick%3Dme`, 2);
    expect(seen.map(({ type }) => type)).toEqual(['ADDED', 'DELETED']);
    expect(seen[1].object.metadata.labels).toEqual({ pick: 'me' });
  });

  test('a field selector on an unsupported field is rejected', async () => {
    const { code, body } = await api.call('GET', `${base}?fieldSelector=spec.foo%3Dbar`);
    expect(code).toBe(400);
    expect(body.message).toContain('"spec.foo" is not a known field selector');
  });
});

describe('pods', () => {
  const pods = '/api/v1/namespaces/default/pods';
  const pod = (name: string) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { containers: [{ name: 'c', image: 'busybox' }], terminationGracePeriodSeconds: 30 },
  });

  test('binding assigns a node once', async () => {
    await api.call('POST', pods, pod('bound'));
    const target = {
      apiVersion: 'v1',
      kind: 'Binding',
      metadata: { name: 'bound' },
      target: { kind: 'Node', name: 'node-1' },
    };
    expect((await api.call('POST', `${pods}/bound/binding`, target)).code).toBe(201);
    const { body } = await api.call('GET', `${pods}/bound`);
    expect(body.spec.nodeName).toBe('node-1');
    expect(body.status.conditions).toMatchObject([{ type: 'PodScheduled', status: 'True' }]);
    const again = await api.call('POST', `${pods}/bound/binding`, target);
    expect(again.code).toBe(409);
    expect(again.body.message).toContain('pod bound is already assigned to node "node-1"');
  });

  test('a bound pod is deleted in two steps, an unbound one at once', async () => {
    const { body } = await api.call('DELETE', `${pods}/bound`);
    expect(body.metadata).toMatchObject({ deletionGracePeriodSeconds: 30 });
    const final = await api.call('DELETE', `${pods}/bound?gracePeriodSeconds=0`);
    expect(final.code).toBe(200);
    expect((await api.call('GET', `${pods}/bound`)).code).toBe(404);
    await api.call('POST', pods, pod('loose'));
    await api.call('DELETE', `${pods}/loose`);
    expect((await api.call('GET', `${pods}/loose`)).code).toBe(404);
  });

  test('a status update ignores changes to the spec', async () => {
    const { body } = await api.call('POST', pods, pod('split'));
    const changed = { ...body, spec: { ...body.spec, nodeName: 'x' }, status: { ...body.status, phase: 'Running' } };
    const status = await api.call('PUT', `${pods}/split/status`, changed);
    expect(status.body.status.phase).toBe('Running');
    expect(status.body.spec.nodeName).toBeUndefined();
  });
});

test('scale reads and writes replicas', async () => {
  const deployments = '/apis/apps/v1/namespaces/default/deployments';
  await api.call('POST', deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: 'web' } },
      template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'nginx' }] } },
    },
  });
  const scale = await api.call('GET', `${deployments}/web/scale`);
  expect(scale.body).toMatchObject({
    kind: 'Scale',
    spec: { replicas: 2 },
    status: { replicas: 0, selector: 'app=web' },
  });
  const patched = await api.call(
    'PATCH',
    `${deployments}/web/scale`,
    { spec: { replicas: 5 } },
    { 'content-type': 'application/merge-patch+json' },
  );
  expect(patched.body.spec.replicas).toBe(5);
  const { body } = await api.call('GET', `${deployments}/web`);
  expect(body.spec.replicas).toBe(5);
  expect(body.metadata.generation).toBe(2);
  const foreign = { ...scale.body, metadata: { name: 'web', namespace: 'default', uid: 'other' } };
  const refused = await api.call('PUT', `${deployments}/web/scale`, foreign);
  expect([refused.code, refused.body.message]).toEqual([
    409,
    `Operation cannot be fulfilled on deployments/scale.apps "web": Precondition failed: UID in precondition: other, UID in object meta: ${body.metadata.uid}`,
  ]);
  expect((await api.call('GET', `${deployments}/web`)).body.metadata.uid).toBe(body.metadata.uid);
});

test('a field manager loses the fields that are changed through another version of a built-in kind', async () => {
  const { call } = await startHarness();
  const path = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`;
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const created = await call('POST', `${path('v1')}?fieldManager=old`, {
    metadata: { name: 'owned' },
    spec: { scaleTargetRef, maxReplicas: 5, targetCPUUtilizationPercentage: 50 },
  });
  expect(created.body.metadata.managedFields[0].fieldsV1['f:spec']).toHaveProperty('f:targetCPUUtilizationPercentage');
  const target = { type: 'Utilization', averageUtilization: 70 };
  const metrics = [{ type: 'Resource', resource: { name: 'cpu', target } }];
  const changed = await call(
    'PATCH',
    `${path('v2')}/owned?fieldManager=new`,
    { spec: { metrics } },
    { 'content-type': 'application/merge-patch+json' },
  );
  const fields = Object.fromEntries(
    changed.body.metadata.managedFields.map((entry: { manager: string; apiVersion: string; fieldsV1: object }) => [
      `${entry.manager} ${entry.apiVersion}`,
      Object.keys((entry.fieldsV1 as { 'f:spec': object })['f:spec']),
    ]),
  );
  expect(fields).toEqual({
    'old autoscaling/v1': ['f:maxReplicas', 'f:minReplicas', 'f:scaleTargetRef'],
    'new autoscaling/v2': ['f:metrics'],
  });
});

test('autoscaling/v1 restores v2 fields from valid round-trip annotations', async () => {
  const { call } = await startHarness();
  const path = (version: string) => `/apis/autoscaling/${version}/namespaces/default/horizontalpodautoscalers`;
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const target = { type: 'Utilization', averageUtilization: 70 };
  const memory = { type: 'Resource', resource: { name: 'memory', target } };
  const make = (name: string, metrics: string) =>
    call('POST', path('v1'), {
      metadata: { name, annotations: { 'autoscaling.alpha.kubernetes.io/metrics': metrics } },
      spec: { scaleTargetRef, maxReplicas: 5, targetCPUUtilizationPercentage: 50 },
    });
  const exported = { type: 'Resource', resource: { name: 'memory', targetAverageUtilization: 70 } };
  const responses = [];
  for (const [name, text] of Object.entries({ good: JSON.stringify([exported]), cut: '[{', other: '{"a":1}' }))
    responses.push((await make(name, text)).code);
  expect(responses).toEqual([201, 201, 201]);
  const { body } = await call('GET', path('v2'));
  const resources = body.items.map(({ spec }: { spec: { metrics: (typeof memory)[] } }) =>
    spec.metrics.map(({ resource }) => resource.name),
  );
  expect(resources).toEqual([['cpu'], ['cpu', 'memory'], ['cpu']]);
});
