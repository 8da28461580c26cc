import { beforeAll, describe, expect, test } from 'vitest';
import { path } from '../../api/field-error.ts';
import { crds, named, object, refused, until, withSpec } from '../testing/definitions.ts';
import { type Harness, startHarness } from '../testing/harness.ts';
import { ruleCheck } from './rules.ts';

let api: Harness;
let count = 0;
beforeAll(async () => {
  api = await startHarness();
});

const string = { type: 'string' };
const preserve = { 'x-kubernetes-preserve-unknown-fields': true };
const withDefault = { ...string, default: 'x' };
const keyedList = {
  type: 'array',
  items: object({ name: string }, { required: ['name'] }),
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': ['name'],
};
const rule = (text: string) => ({ 'x-kubernetes-validations': [{ rule: text }] });
const mergePatch = { 'content-type': 'application/merge-patch+json' };

/** Defines a new kind, with operations on one object of it. */
async function define(schema: object, more: object = {}) {
  const plural = `things${++count}`;
  const kind = `Thing${count}`;
  const at = (version = 'v1') => `/apis/example.com/${version}/namespaces/default/${plural}`;
  expect((await api.call('POST', crds, named(plural, kind, schema, more))).body.message).toBeUndefined();
  await until(api, at(), true);
  return {
    at,
    create: (fields: object, version = 'v1') =>
      api.call('POST', at(version), { apiVersion: `example.com/${version}`, kind, metadata: { name: 'a' }, ...fields }),
    patch: (fields: object, suffix = '') => api.call('PATCH', `${at()}/a${suffix}`, fields, mergePatch),
    apply: (fields: object, { version = 'v1', manager = 'test', suffix = '' } = {}) =>
      api.call(
        'PATCH',
        `${at(version)}/a${suffix}?fieldManager=${manager}`,
        { apiVersion: `example.com/${version}`, kind, metadata: { name: 'a' }, ...fields },
        { 'content-type': 'application/apply-patch+yaml' },
      ),
    spec: async (version = 'v1') => (await api.call('GET', `${at(version)}/a`)).body.spec,
    /** Replaces the schema of the storage version v1, and adds v2. */
    async redefine(v1: object, v2 = v1) {
      const versions = Object.entries({ v1, v2 }).map(([name, openAPIV3Schema]) => ({
        name,
        served: true,
        storage: name === 'v1',
        schema: { openAPIV3Schema },
        ...more,
      }));
      await api.call('PATCH', `${crds}/${plural}.example.com`, { spec: { versions } }, mergePatch);
      await until(api, at('v2'), true);
    },
  };
}

test.each<[string, object, unknown, unknown]>([
  ['a null field is dropped', object({ a: string }), { a: null }, {}],
  ['a null map value is dropped', { type: 'object', additionalProperties: string }, { a: null, b: '' }, { b: '' }],
  ['a nullable field stays null', object({ a: { ...string, nullable: true, default: 'x' } }), { a: null }, { a: null }],
  ['a preserved unknown field stays null', object({ a: string }, preserve), { a: null, b: null }, { b: null }],
  ['a null item gets its default', { type: 'array', items: { ...string, default: 'x' } }, [null, 'a'], ['x', 'a']],
  ['a null default is no default', object({ a: { ...string, default: null } }), {}, {}],
  [
    'a list preserves unknown fields of its items',
    { type: 'array', items: object({}), ...preserve },
    [{ a: 1 }],
    [{ a: 1 }],
  ],
  [
    'additionalProperties: true keeps one level',
    { type: 'object', additionalProperties: true },
    { a: { b: 1 } },
    { a: {} },
  ],
  [
    'rules see a null field as absent',
    object({ a: { ...string, nullable: true } }, rule('!has(self.a)')),
    { a: null },
    { a: null },
  ],
  [
    'rules select keywords unescaped',
    object({ namespace: string }, rule("self.namespace == 'a'")),
    { namespace: 'a' },
    { namespace: 'a' },
  ],
  [
    'rules read durations in days',
    { ...string, format: 'duration', ...rule("self == duration('36h')") },
    '1d12h',
    '1d12h',
  ],
  ['a nested allOf may name undeclared fields', object({}, { allOf: [{ properties: { a: { minimum: 1 } } }] }), {}, {}],
])('%s', async (_, schema, spec, expected) => {
  const { code, body, headers } = await (await define(withSpec(schema))).create({ spec });
  expect([code, body.spec]).toEqual([201, expected]);
  expect(headers.get('warning') ?? '').not.toContain('spec.a\\"');
});

test('unknown fields in embedded metadata are reported last', async () => {
  const thing = await define(
    withSpec(object({ a: object({}, { ...preserve, 'x-kubernetes-embedded-resource': true }) })),
  );
  const { headers } = await thing.create({ spec: { a: { apiVersion: 'v1', kind: 'Pod', metadata: { y: 1 } }, z: 1 } });
  expect(headers.get('warning')?.match(/spec[.\w]+/g)).toEqual(['spec.z', 'spec.a.metadata.y']);
});

describe('server-side apply', () => {
  test('rejects a null that other writes drop', async () => {
    const thing = await define(withSpec(object({ a: string })));
    const { body } = await thing.apply({ spec: { a: null } });
    expect(body.message).toContain('spec.a in body must be of type string: "null"');
  });
  test('leaves a null key of a list item to validation', async () => {
    const thing = await define(withSpec(keyedList));
    const { code, body } = await thing.apply({ spec: [{ name: null }] });
    expect([code, body.details.causes[0].field]).toEqual([422, 'spec[0].name']);
  });
  test('accepts a null status if there was none', async () => {
    const thing = await define(object({ status: object({ a: string }) }), { subresources: { status: {} } });
    await thing.create({});
    const { code, body } = await thing.apply({ status: null }, { suffix: '/status' });
    expect([code, body.status]).toEqual([200, undefined]);
  });
  test('counts a field that is pruned on storage as a change', async () => {
    const thing = await define(withSpec({ type: 'object' }));
    await thing.create({ spec: {} });
    const { body } = await thing.apply({ spec: { a: 1 } });
    expect([body.spec, body.metadata.generation]).toEqual([{}, 2]);
  });
  test('adds no defaults if it changes nothing', async () => {
    const thing = await define(withSpec(object({ a: string })));
    await thing.create({ spec: { a: 'a' } });
    await thing.redefine(withSpec(object({ a: string })), withSpec(object({ a: string, b: withDefault })));
    expect((await thing.apply({ spec: { a: 'a' } }, { version: 'v2' })).body.metadata.generation).toBe(1);
  });
  test('keeps a default in an object that a manager of another version owns', async () => {
    const schema = withSpec(object({ a: string, b: { ...keyedList, default: [{ name: 'b' }] } }));
    const thing = await define(schema);
    await thing.redefine(schema);
    await thing.apply({ spec: { a: 'a' } }, { version: 'v2' });
    await thing.apply({ spec: {} }, { manager: 'other' });
    expect((await thing.apply({}, { version: 'v2' })).body.spec).toEqual({ b: [{ name: 'b' }] });
  });
  test('keeps an object that had only empty lists before', async () => {
    const thing = await define(withSpec(object({ a: string, b: keyedList })));
    await thing.create({ spec: { b: [] } });
    await thing.apply({ spec: { a: 'a' } });
    await thing.redefine(withSpec(object({ b: keyedList })));
    expect((await thing.apply({})).body.spec).toEqual({ b: [] });
  });
  test('removes an object that is left with only empty lists', async () => {
    const thing = await define(withSpec(object({ a: string, b: keyedList })));
    await thing.create({ spec: { b: [] } });
    await thing.apply({ spec: { a: 'a' } });
    const { code, body } = await thing.apply({});
    expect([code, body.spec]).toEqual([200, undefined]);
  });
});

test('the fields of an object that becomes a scalar lose their owner', async () => {
  const thing = await define(withSpec(preserve));
  await thing.create({ spec: { a: 1 } });
  const { managedFields } = (await thing.patch({ spec: 1 })).body.metadata;
  expect(managedFields).toEqual([expect.objectContaining({ fieldsV1: { 'f:spec': {} } })]);
});

describe('status', () => {
  const schema = object({ spec: string, status: string });
  test('the subresource ignores everything else, and owns nothing else', async () => {
    const thing = await define(schema, { subresources: { status: {} } });
    const created = (await thing.create({ spec: 'old' })).body;
    const metadata = { labels: { a: 'b' }, annotations: { a: 'b' }, finalizers: ['example.com/a'] };
    const { body } = await thing.patch({ metadata, spec: 'new', status: 'ready' }, '/status');
    const managedFields = [
      ...created.metadata.managedFields,
      expect.objectContaining({ fieldsV1: { 'f:status': {} } }),
    ];
    expect(body).toEqual({
      ...created,
      status: 'ready',
      metadata: { ...created.metadata, resourceVersion: expect.any(String), managedFields },
    });
  });
  test('without the subresource a change of status increments the generation', async () => {
    const thing = await define(schema);
    await thing.create({});
    expect((await thing.patch({ status: 'ready' })).body.metadata.generation).toBe(2);
  });
});

describe('after a change of the schema', () => {
  test('reads, field selectors and updates see the object pruned and defaulted', async () => {
    const thing = await define(withSpec(object({ a: string, b: string })), {
      selectableFields: [{ jsonPath: '.spec.b' }],
    });
    await thing.create({ spec: { a: 'removed' } });
    await thing.redefine(withSpec(object({ b: { ...string, default: 'new' } }, rule('self == oldSelf'))));
    expect(await thing.spec()).toEqual({ b: 'new' });
    expect((await api.call('GET', `${thing.at()}?fieldSelector=spec.b=new`)).body.items[0].spec).toEqual({ b: 'new' });
    const { code, body } = await thing.patch({ metadata: { labels: { a: 'b' } } }, '?fieldValidation=Strict');
    expect([code, body.metadata.generation]).toEqual([200, 1]);
  });
  test('the storage version decides what is stored and what is defaulted on read', async () => {
    const thing = await define(object({}));
    await thing.redefine(
      withSpec(object({ a: { ...string, default: 'v1' } })),
      withSpec(object({ a: string, b: { ...string, default: 'v2' } })),
    );
    await thing.create({ spec: { b: 'lost' } }, 'v2');
    expect(await thing.spec('v2')).toEqual({ a: 'v1' });
  });
  test('the manager of a field in a map that becomes atomic owns the whole map', async () => {
    const thing = await define(withSpec(object({ a: string })));
    await thing.create({ spec: { a: '' } });
    await thing.redefine(withSpec(object({ a: string }, { 'x-kubernetes-map-type': 'atomic' })));
    expect((await thing.patch({})).body.metadata.managedFields[0].fieldsV1).toEqual({ 'f:spec': {} });
  });
  test('the manager of a field in an embedded resource that becomes atomic owns the whole resource', async () => {
    const embedded = { type: 'object', ...preserve, 'x-kubernetes-embedded-resource': true };
    const thing = await define(withSpec(embedded));
    await thing.create({ spec: { apiVersion: 'v1', kind: 'Pod' } });
    await thing.redefine(withSpec({ ...embedded, 'x-kubernetes-map-type': 'atomic' }));
    expect((await thing.patch({})).body.metadata.managedFields[0].fieldsV1).toEqual({ 'f:spec': {} });
  });
  test('ownership stays if the map that becomes atomic has no schema for its values', async () => {
    const thing = await define(withSpec({ type: 'object', ...preserve }));
    const { managedFields } = (await thing.create({ spec: { a: '' } })).body.metadata;
    await thing.redefine(withSpec({ type: 'object', ...preserve, 'x-kubernetes-map-type': 'atomic' }));
    expect((await thing.patch({})).body.metadata.managedFields).toEqual(managedFields);
  });
  test("ownership stays if the map is atomic only in a version that is not the manager's", async () => {
    const thing = await define(object({}));
    const spec = object({ a: string });
    await thing.redefine(withSpec({ ...spec, 'x-kubernetes-map-type': 'atomic' }), withSpec(spec));
    const { managedFields } = (await thing.create({ spec: { a: '' } }, 'v2')).body.metadata;
    expect((await thing.patch({})).body.metadata.managedFields).toEqual(managedFields);
  });
  test('a write to /status warns of a new rule that the spec fails', async () => {
    const thing = await define(withSpec(string), { subresources: { status: {} } });
    await thing.create({ spec: 'a' });
    await thing.redefine(withSpec({ ...string, ...rule("self != 'a'") }));
    expect((await thing.patch({}, '/status')).headers.get('warning')).toContain("failed rule: self != 'a'");
  });
  test('a rejected write still warns of a new rule that an unchanged field fails', async () => {
    const thing = await define(withSpec(object({ a: string })));
    await thing.create({ spec: { a: 'a' } });
    const notA = { ...string, ...rule("self != 'a'") };
    await thing.redefine(withSpec(object({ a: notA, b: notA })));
    const { code, headers } = await thing.patch({ spec: { b: 'a' } });
    expect([code, headers.get('warning')]).toEqual([422, expect.stringContaining('spec.a: ')]);
  });
  test('reordering a list with keys is not a change that must satisfy a new limit', async () => {
    const thing = await define(withSpec(keyedList));
    await thing.create({ spec: [{ name: 'a' }, { name: 'b' }] });
    await thing.redefine(withSpec({ ...keyedList, maxItems: 1 }));
    expect((await thing.patch({ spec: [{ name: 'b' }, { name: 'a' }] })).code).toBe(200);
    expect((await thing.patch({ spec: [{ name: 'b' }, { name: 'c' }] })).code).toBe(422);
  });
});

test.each([
  ['preserved unknown fields', object({ b: string }, { ...preserve, ...rule('self == oldSelf') })],
  [
    'fields of atomic maps',
    object({ a: { ...string, ...rule('self == oldSelf') } }, { 'x-kubernetes-map-type': 'atomic' }),
  ],
])('transition rules cover %s', async (_, schema) => {
  const thing = await define(withSpec(schema));
  await thing.create({ spec: { a: 'old' } });
  expect((await thing.patch({ spec: { a: 'new' } })).body.message).toContain('failed rule: self == oldSelf');
});

test.each([
  ['default: Invalid value: "a": failed rule: self != \'a\'', { ...string, default: 'a', ...rule("self != 'a'") }],
  ['unable to convert structural schema to CEL declarations', { ...preserve, ...rule('true') }],
  ['not.default: Forbidden: must be undefined to be structural', { type: 'integer', not: { default: 0 } }],
  ["shouldn't contain duplicates", { type: 'array', items: string, uniqueItems: true, default: ['a', 'a'] }],
  ["applied to '(list(string), int)'", { ...string, ...rule('[?self] + 1 == []') }],
  ["expected type 'optional_type(!error!)' but found '!error!'", { ...string, ...rule('[?missing] == []') }],
  ["1:9: expected type 'bool' but found 'string'", { ...string, ...rule('true && self') }],
  ["expected type 'dyn' but found 'string'", { ...string, ...rule("self in [dyn(1), 'a']") }],
  [
    'decimal clause can only be used on integers, was given string',
    { ...string, ...rule("'%d'.format([self]) == ''") },
  ],
])('a definition is rejected with %s', async (message, schema) => {
  expect(await refused(api, named('invalids', 'Invalid', withSpec(schema)))).toContain(message);
});

test('a definition is stored without the empty keywords of its list items', async () => {
  const schema = withSpec({ type: 'array', items: object({}, { required: [], nullable: false }) });
  const { body } = await api.call('POST', crds, named('lists', 'ListHolder', schema));
  expect(body.spec.versions[0].schema.openAPIV3Schema.properties.spec.items).toEqual({ type: 'object' });
});

test('a stored rule still runs if its literals would be rejected in a new one', () => {
  const check = ruleCheck({ ...string, ...rule("self in [dyn(1), 'a']") }, false);
  expect(['a', 'b'].map((value) => check?.(value, undefined, path('spec')).errors.length)).toEqual([0, 1]);
});
