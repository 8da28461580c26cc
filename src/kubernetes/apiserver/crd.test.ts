import { beforeAll, describe, expect, test, vi } from 'vitest';
import { crds, named, object, until, withSpec } from './testing/definitions.ts';
import { type Harness, startHarness } from './testing/harness.ts';

let api: Harness;
const crons = '/apis/stable.example.com/v1/namespaces/default/crontabs';

const definition = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'crontabs.stable.example.com' },
  spec: {
    group: 'stable.example.com',
    scope: 'Namespaced',
    names: { plural: 'crontabs', singular: 'crontab', kind: 'CronTab', shortNames: ['ct'] },
    versions: [
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: {
          status: {},
          scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' },
        },
        additionalPrinterColumns: [{ name: 'Spec', type: 'string', jsonPath: '.spec.cronSpec' }],
        selectableFields: [{ jsonPath: '.spec.image' }],
        schema: {
          openAPIV3Schema: {
            type: 'object',
            properties: {
              spec: {
                type: 'object',
                required: ['cronSpec'],
                properties: {
                  cronSpec: { type: 'string', pattern: '^(\\S+ ){4}\\S+$' },
                  image: { type: 'string' },
                  replicas: { type: 'integer', minimum: 1, maximum: 10, default: 1 },
                },
              },
              status: { type: 'object', properties: { replicas: { type: 'integer' } } },
            },
          },
        },
      },
    ],
  },
};

const cron = (name: string, spec: object) => ({
  apiVersion: 'stable.example.com/v1',
  kind: 'CronTab',
  metadata: { name },
  spec,
});
beforeAll(async () => {
  api = await startHarness();
  const { code } = await api.call('POST', crds, definition);
  expect(code).toBe(201);
  await until(api, crons, true);
});

describe('a custom resource', () => {
  test('appears in discovery', async () => {
    const { body } = await api.call('GET', '/apis/stable.example.com/v1');
    expect(body.resources.map(({ name }: { name: string }) => name)).toEqual([
      'crontabs',
      'crontabs/status',
      'crontabs/scale',
    ]);
    const { body: crd } = await api.call('GET', `${crds}/crontabs.stable.example.com`);
    expect(crd.status.conditions).toMatchObject([
      { type: 'NamesAccepted', status: 'True' },
      { type: 'Established', status: 'True' },
    ]);
  });

  test('is defaulted and pruned', async () => {
    const { code, body, headers } = await api.call(
      'POST',
      crons,
      cron('first', { cronSpec: '* * * * */5', image: 'a', extra: 1 }),
    );
    expect(code).toBe(201);
    expect(body.spec).toEqual({ cronSpec: '* * * * */5', image: 'a', replicas: 1 });
    expect(headers.get('warning')).toBe('299 - "unknown field \\"spec.extra\\""');
  });

  test('is validated by its schema', async () => {
    const { code, body } = await api.call('POST', crons, cron('bad', { cronSpec: '* * *', replicas: 50 }));
    expect(code).toBe(422);
    expect(body.message).toContain(
      `spec.cronSpec: Invalid value: "* * *": spec.cronSpec in body should match '^(\\S+ ){4}\\S+$'`,
    );
    expect(body.message).toContain(
      'spec.replicas: Invalid value: 50: spec.replicas in body should be less than or equal to 10',
    );
  });

  test('supports printer columns, the scale subresource and selectable fields', async () => {
    const table = await api.call('GET', crons, undefined, { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' });
    expect(table.body.columnDefinitions.map(({ name }: { name: string }) => name)).toEqual(['Name', 'Spec']);
    const merge = { 'content-type': 'application/merge-patch+json' };
    const scaled = await api.call('PATCH', `${crons}/first/scale`, { spec: { replicas: 3 } }, merge);
    expect(scaled.body.spec.replicas).toBe(3);
    const found = await api.call('GET', `${crons}?fieldSelector=spec.image%3Da`);
    expect(found.body.items).toHaveLength(1);
    const { code, body } = await api.call('GET', `${crons}?fieldSelector=spec.cronSpec%3Da`);
    expect([code, body.message]).toEqual([400, 'field label not supported: spec.cronSpec']);
  });

  test('is deleted with its CRD, and cannot be created while the CRD is terminating', async () => {
    const merge = { 'content-type': 'application/merge-patch+json' };
    await api.call('PATCH', `${crons}/first`, { metadata: { finalizers: ['example.com/hold'] } }, merge);
    await api.call('DELETE', `${crds}/crontabs.stable.example.com`);
    const late = async () =>
      api.call('POST', `${crons}?dryRun=All`, cron('late', { cronSpec: '* * * * */5', image: 'a' }));
    await expect.poll(async () => (await late()).code).not.toBe(201);
    expect((await late()).body).toMatchObject({
      code: 405,
      reason: 'MethodNotAllowed',
      message: 'create not allowed while custom resource definition is terminating',
      details: { group: 'stable.example.com', kind: 'crontabs' },
    });
    await api.call('PATCH', `${crons}/first`, { metadata: { finalizers: null } }, merge);
    await until(api, crons, false);
  });
});

describe('CRD names', () => {
  test('go to the first CRD that requests them', async () => {
    const schema = object({});
    await api.call('POST', crds, named('apples', 'Apple', schema, {}, { shortNames: ['ap'] }));
    await until(api, '/apis/example.com/v1/namespaces/default/apples', true);
    await api.call('POST', crds, named('appels', 'Apple', schema));
    await api.call('POST', crds, named('apes', 'Ape', schema, {}, { shortNames: ['ap'] }));
    const condition = (name: string, type: string) =>
      vi.waitUntil(async () => {
        const { body } = await api.call('GET', `${crds}/${name}.example.com`);
        return body.status?.conditions?.find((each: { type: string }) => each.type === type);
      }, 30_000);
    expect(await condition('appels', 'NamesAccepted')).toMatchObject({
      status: 'False',
      reason: 'ListKindConflict',
      message: '"AppleList" is already in use',
    });
    expect(await condition('appels', 'Established')).toMatchObject({ status: 'False', reason: 'NotAccepted' });
    expect(await condition('apes', 'NamesAccepted')).toMatchObject({
      status: 'False',
      reason: 'ShortNamesConflict',
      message: '"ap" is already in use',
    });
    await until(api, '/apis/example.com/v1/namespaces/default/appels', false);
    // Deleting a CRD releases its names.
    await api.call('DELETE', `${crds}/apples.example.com`);
    await until(api, '/apis/example.com/v1/namespaces/default/appels', true);
  });

  test('and scope are immutable once established', async () => {
    const path = `${crds}/appels.example.com`;
    const { body } = await api.call('GET', path);
    const changed = await api.call('PUT', path, { ...body, spec: { ...body.spec, scope: 'Cluster' } });
    expect(changed.body.message).toContain('spec.scope: Invalid value: "Cluster": field is immutable');
  });
});

describe('versions', () => {
  test('serve the same objects, warn when deprecated, and are recorded in storedVersions', async () => {
    const definition = named('shares', 'Share', withSpec(object({ a: { type: 'string' } })));
    const [first] = definition.spec.versions as unknown as [Record<string, unknown>];
    const spec = {
      ...definition.spec,
      versions: [
        { ...first, name: 'v2' },
        { ...first, name: 'v1', storage: false, deprecated: true },
      ],
    };
    expect((await api.call('POST', crds, { ...definition, spec })).code).toBe(201);
    const v1 = '/apis/example.com/v1/namespaces/default/shares';
    const v2 = v1.replace('v1', 'v2');
    await until(api, v2, true);
    await api.call('POST', v1, {
      apiVersion: 'example.com/v1',
      kind: 'Share',
      metadata: { name: 's' },
      spec: { a: 'x' },
    });
    const old = await api.call('GET', `${v1}/s`);
    expect(old.headers.get('warning')).toBe('299 - "example.com/v1 Share is deprecated; use example.com/v2 Share"');
    expect(old.body.apiVersion).toBe('example.com/v1');
    expect((await api.call('GET', `${v2}/s`)).body).toMatchObject({ apiVersion: 'example.com/v2', spec: { a: 'x' } });
    const path = `${crds}/shares.example.com`;
    const { body } = await api.call('GET', path);
    expect(body.status.storedVersions).toEqual(['v2']);
    const gone = await api.call('PUT', path, {
      ...body,
      spec: { ...body.spec, versions: [{ ...first, name: 'v3' }] },
    });
    expect(gone.body.message).toContain(
      'status.storedVersions[0]: Invalid value: "v2": missing from spec.versions; v2 was previously a storage version',
    );
  });
});

describe('strict validation', () => {
  test('reports unknown fields, including those in metadata and embedded objects', async () => {
    const template = {
      type: 'object',
      'x-kubernetes-embedded-resource': true,
      'x-kubernetes-preserve-unknown-fields': true,
    };
    await api.call('POST', crds, named('holders', 'Holder', withSpec(object({ template, n: { type: 'integer' } }))));
    const holders = '/apis/example.com/v1/namespaces/default/holders';
    await until(api, holders, true);
    const holder = (name: string) =>
      JSON.stringify({
        apiVersion: 'example.com/v1',
        kind: 'Holder',
        metadata: { name, unknownMeta: 1 },
        spec: {
          n: 1,
          extra: true,
          template: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'x', unknownSub: 1 }, data: { a: 'b' } },
        },
      }).replace('"n":1', '"n":1,"n":2');
    const strict = await api.call('POST', `${holders}?fieldValidation=Strict`, holder('h1'));
    expect([strict.code, strict.body.message]).toEqual([
      400,
      'Holder in version "v1" cannot be handled as a Holder: strict decoding error: duplicate field "spec.n", unknown field "metadata.unknownMeta", unknown field "spec.extra", unknown field "spec.template.metadata.unknownSub"',
    ]);
    const lax = await api.call('POST', `${holders}?fieldValidation=Ignore`, holder('h1'));
    expect(lax.code).toBe(201);
    expect(lax.body.spec).toEqual({
      n: 2,
      template: {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: expect.objectContaining({ name: 'x' }),
        data: { a: 'b' },
      },
    });
    const wrong = await api.call('POST', holders, {
      apiVersion: 'example.com/v1',
      kind: 'Holder',
      metadata: { name: 'h2', labels: 'x' },
    });
    expect(wrong.code).toBe(400);
  });
});

test('server-side apply merges lists by their list-map keys', async () => {
  const item = object({ name: { type: 'string' }, weight: { type: 'integer' } }, { required: ['name'] });
  const parts = { type: 'array', items: item, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] };
  await api.call(
    'POST',
    crds,
    named('stacks', 'Stack', withSpec(object({ parts, plain: { type: 'array', items: { type: 'string' } } }))),
  );
  const stacks = '/apis/example.com/v1/namespaces/default/stacks';
  await until(api, stacks, true);
  const apply = (manager: string, spec: object) =>
    api.call(
      'PATCH',
      `${stacks}/s?fieldManager=${manager}`,
      { apiVersion: 'example.com/v1', kind: 'Stack', metadata: { name: 's' }, spec },
      { 'content-type': 'application/apply-patch+yaml' },
    );
  expect((await apply('one', { parts: [{ name: 'a', weight: 1 }] })).code).toBe(201);
  const both = await apply('two', { parts: [{ name: 'b', weight: 2 }] });
  expect(both.body.spec.parts).toEqual([
    { name: 'a', weight: 1 },
    { name: 'b', weight: 2 },
  ]);
  expect(both.body.metadata.managedFields[0].fieldsV1['f:spec']['f:parts']).toHaveProperty([
    'k:{"name":"a"}',
    'f:weight',
  ]);
  const conflict = await apply('two', { parts: [{ name: 'a', weight: 5 }] });
  expect([conflict.code, conflict.body.message]).toEqual([
    409,
    'Apply failed with 1 conflict: conflict with "one": .spec.parts[name="a"].weight',
  ]);
  const gone = await apply('one', { parts: [] });
  expect(gone.body.spec.parts).toEqual([{ name: 'b', weight: 2 }]);
});

test('a CRD whose deletion is blocked by finalizers does not delay other CRDs', async () => {
  const path = (plural: string) => `/apis/example.com/v1/namespaces/default/${plural}`;
  await api.call('POST', crds, named('anchors', 'Anchor', object({})));
  await until(api, path('anchors'), true);
  const held = { apiVersion: 'example.com/v1', kind: 'Anchor', metadata: { name: 'a', finalizers: ['example.com/x'] } };
  expect((await api.call('POST', path('anchors'), held)).code).toBe(201);
  await api.call('DELETE', `${crds}/anchors.example.com`);
  await api.call('POST', crds, named('boats', 'Boat', object({})));
  await until(api, path('boats'), true);
  expect((await api.call('GET', `${path('anchors')}/a`)).body.metadata.deletionTimestamp).toBeDefined();
});

test('deleting a CRD with no served versions still deletes its objects', async () => {
  const path = '/apis/example.com/v1/namespaces/default/rafts';
  const rafts = named('rafts', 'Raft', object({}));
  await api.call('POST', crds, rafts);
  await until(api, path, true);
  await api.call('POST', path, { apiVersion: 'example.com/v1', kind: 'Raft', metadata: { name: 'a' } });
  const merge = { 'content-type': 'application/merge-patch+json' };
  const versions = rafts.spec.versions.map((version) => ({ ...version, served: false }));
  const patched = await api.call('PATCH', `${crds}/rafts.example.com`, { spec: { versions } }, merge);
  expect(patched.code, patched.body.message).toBe(200);
  await until(api, path, false);
  await api.call('DELETE', `${crds}/rafts.example.com`);
  await until(api, `${crds}/rafts.example.com`, false);
  await api.call('POST', crds, rafts);
  await until(api, path, true);
  expect((await api.call('GET', path)).body.items).toEqual([]);
});

test('a CRD named like a built-in resource neither shadows it nor deletes its objects', async () => {
  const ingresses = '/apis/networking.k8s.io/v1/namespaces/default/ingresses';
  const ingress = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'Ingress',
    metadata: { name: 'web' },
    spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
  };
  expect((await api.call('POST', ingresses, ingress)).code).toBe(201);
  const same = named('ingresses', 'Ingress', object({}));
  const name = 'ingresses.networking.k8s.io';
  const annotations = { 'api-approved.kubernetes.io': 'https://example.com/approved' };
  const { code } = await api.call('POST', crds, {
    ...same,
    metadata: { name, annotations },
    spec: { ...same.spec, group: 'networking.k8s.io' },
  });
  expect(code).toBe(201);
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect((await api.call('POST', ingresses, { ...ingress, metadata: { name: 'bad' }, spec: {} })).code).toBe(422);
  await api.call('DELETE', `${crds}/${name}`);
  await until(api, `${crds}/${name}`, false);
  expect((await api.call('GET', `${ingresses}/web`)).code).toBe(200);
});

test('deleting a CRD that shares a built-in storage prefix keeps the built-in objects', async () => {
  const annotations = { 'api-approved.kubernetes.io': 'https://example.com/approved' };
  await api.call('POST', crds, named('canoes', 'Canoe', object({})));
  const same = named('customresourcedefinitions', 'CustomResourceDefinition', object({}));
  const name = 'customresourcedefinitions.apiextensions.k8s.io';
  const { code, body } = await api.call('POST', crds, {
    ...same,
    metadata: { name, annotations },
    spec: { ...same.spec, group: 'apiextensions.k8s.io' },
  });
  expect(code, body.message).toBe(201);
  await new Promise((resolve) => setTimeout(resolve, 100));
  await api.call('DELETE', `${crds}/${name}`);
  await until(api, `${crds}/${name}`, false);
  const canoes = (await api.call('GET', `${crds}/canoes.example.com`)).body;
  expect(canoes.metadata?.deletionTimestamp, canoes.message).toBeUndefined();
  expect(canoes.kind).toBe('CustomResourceDefinition');
});

test('a watch from an old resourceVersion decodes events with the current CRD', async () => {
  const path = '/apis/example.com/v1/namespaces/default/skiffs';
  const skiffs = named('skiffs', 'Skiff', withSpec(object({ oars: { type: 'integer' } })));
  await api.call('POST', crds, skiffs);
  await until(api, path, true);
  const since = (await api.call('GET', path)).body.metadata.resourceVersion;
  await api.call('POST', path, { apiVersion: 'example.com/v1', kind: 'Skiff', metadata: { name: 'a' }, spec: {} });
  const seen = async () => {
    const response = await api.raw('GET', `${path}?watch=1&resourceVersion=${since}&timeoutSeconds=1`);
    const text = response.text();
    await api.simulation.run(1100);
    return JSON.parse(await text).object.spec;
  };
  expect(await seen()).toEqual({});
  const schema = { openAPIV3Schema: withSpec(object({ oars: { type: 'integer', default: 2 } })) };
  const versions = [{ ...skiffs.spec.versions[0], schema }];
  const merge = { 'content-type': 'application/merge-patch+json' };
  expect((await api.call('PATCH', `${crds}/skiffs.example.com`, { spec: { versions } }, merge)).code).toBe(200);
  await vi.waitFor(async () => expect((await api.call('GET', `${path}/a`)).body.spec).toEqual({ oars: 2 }));
  expect(await seen()).toEqual({ oars: 2 });
});
