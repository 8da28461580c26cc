import { describe, expect, test } from 'vitest';
import { path, renderError } from '../../api/field-error.ts';
import type { JSONSchemaProps } from '../../api/generated/types.ts';
import { schemaErrors } from './schema-check.ts';
import { formatOf } from './string-formats.ts';
import { validateSchema } from './structural.ts';

const spec = (properties: object, more: object = {}) =>
  ({ type: 'object', properties: { spec: { type: 'object', properties, ...more } } }) as unknown as JSONSchemaProps;
const found = (schema: JSONSchemaProps, value: unknown, old?: unknown) =>
  schemaErrors({ spec: value }, schema, path(), old === undefined ? undefined : { spec: old }).map(renderError);

describe('a type error reports the actual type', () => {
  test.each<[object, unknown, string]>([
    [{ type: 'integer' }, 'x', 'Invalid value: "string": spec.a in body must be of type integer: "string"'],
    [{ type: 'string' }, 1, 'Invalid value: "integer": spec.a in body must be of type string: "integer"'],
    [{ type: 'string' }, null, 'Invalid value: "null": spec.a in body must be of type string: "null"'],
    [{ type: 'boolean' }, {}, 'Invalid value: "object": spec.a in body must be of type boolean: "object"'],
    [{ type: 'string' }, [], 'Invalid value: "array": spec.a in body must be of type string: "array"'],
    [
      { 'x-kubernetes-int-or-string': true },
      true,
      'Invalid value: "boolean": spec.a in body must be of type integer,string: "boolean"',
    ],
    [{ type: 'string', format: 'date-time' }, 'x', 'Invalid value: "x": spec.a in body must be of type date-time: "x"'],
  ])('schema %j with value %j', (schema, value, message) => {
    expect(found(spec({ a: schema }), { a: value })).toEqual([`spec.a: ${message}`]);
  });
  test('an integer is also checked against the range of its format', () => {
    const int32 = spec({ a: { type: 'integer', format: 'int32' } });
    const range = '<nil>: Invalid value: "": Checked value must be of type integer';
    expect(found(spec({ a: { type: 'integer' } }), { a: 1.5 })).toEqual([
      'spec.a: Invalid value: "number": spec.a in body must be of type integer: "number"',
      `${range} (default format) in spec.a`,
    ]);
    expect(found(int32, { a: 1.5 })).toEqual([
      'spec.a: Invalid value: "float64": spec.a in body must be of type int32: "float64"',
      `${range} with format int32 in spec.a`,
    ]);
    expect(found(int32, { a: 2 ** 31 })).toEqual([`${range} with format int32 in spec.a`]);
    expect(found(int32, { a: 2 ** 31 - 1 })).toEqual([]);
  });
  test('the enum is also checked', () => {
    expect(found(spec({ a: { type: 'string', enum: ['x'] } }), { a: 1 })).toEqual([
      'spec.a: Invalid value: "integer": spec.a in body must be of type string: "integer"',
      'spec.a: Unsupported value: 1: supported values: "x"',
    ]);
  });
  test('map values have dotted paths', () => {
    expect(found(spec({ m: { type: 'object', additionalProperties: { type: 'string' } } }), { m: { k: 1 } })).toEqual([
      'spec.m.k: Invalid value: "integer": spec.m.k in body must be of type string: "integer"',
    ]);
  });
  test('the root value has an empty path', () => {
    const where = path('spec', 'default');
    expect(schemaErrors('x', { type: 'integer' } as JSONSchemaProps, where).map(renderError)).toEqual([
      'spec.default: Invalid value: "string":  in body must be of type integer: "string"',
    ]);
  });
});

describe('alternatives', () => {
  const both = { properties: { x: { type: 'integer' }, z: { type: 'integer' } }, type: 'object' };
  const one = spec({ oo: { ...both, oneOf: [{ required: ['x'] }, { required: ['z'] }] } });
  test('the closest match is reported when no oneOf schema matches', () => {
    expect(found(one, { oo: {} })).toEqual([
      '<nil>: Invalid value: "": "spec.oo" must validate one and only one schema (oneOf). Found none valid',
      'spec.oo.x: Required value',
    ]);
  });
  test('matching several oneOf schemas is an error', () => {
    expect(found(one, { oo: { x: 1, z: 1 } })).toEqual([
      '<nil>: Invalid value: "": "spec.oo" must validate one and only one schema (oneOf). Found 2 valid alternatives',
    ]);
  });
  test('failures of anyOf, allOf and not are reported', () => {
    const schema = spec({
      any: { type: 'integer', anyOf: [{ minimum: 5 }, { maximum: 2 }] },
      all: { type: 'integer', allOf: [{ minimum: 5 }, { maximum: 9 }] },
      not: { type: 'integer', not: { enum: [3] } },
    });
    expect(found(schema, { any: 4, all: 1, not: 3 })).toEqual([
      '<nil>: Invalid value: "": "spec.any" must validate at least one schema (anyOf)',
      'spec.any: Invalid value: 4: spec.any in body should be greater than or equal to 5',
      'spec.all: Invalid value: 1: spec.all in body should be greater than or equal to 5',
      '<nil>: Invalid value: "": "spec.all" must validate all the schemas (allOf)',
      '<nil>: Invalid value: "": "spec.not" must not validate the schema (not)',
    ]);
    expect(found(schema, { any: 1, all: 6, not: 4 })).toEqual([]);
  });
});

test('a string gets its first error, other values all of theirs', () => {
  const schema = spec({
    s: { type: 'string', minLength: 2, pattern: '^[a-z]+$' },
    n: { type: 'integer', minimum: 1, maximum: 10, multipleOf: 2 },
    f: { type: 'number', multipleOf: 0.1 },
    m: { type: 'object', maxProperties: 1, additionalProperties: { type: 'string' } },
    l: { type: 'array', maxItems: 1, items: { type: 'string' } },
  });
  expect(found(schema, { s: 'A', n: 11, f: 0.3, m: { a: 1, b: 'x' }, l: [1, 'a'] })).toEqual([
    'spec.s: Invalid value: "A": spec.s in body should be at least 2 chars long',
    'spec.n: Invalid value: 11: spec.n in body should be a multiple of 2',
    'spec.n: Invalid value: 11: spec.n in body should be less than or equal to 10',
    'spec.m: Too many: 2: must have at most 1 item',
    'spec.m.a: Invalid value: "integer": spec.m.a in body must be of type string: "integer"',
    'spec.l[0]: Invalid value: "integer": spec.l[0] in body must be of type string: "integer"',
    'spec.l: Too many: 2: must have at most 1 item',
  ]);
});

test('metadata is validated against the schema, with ratcheting', () => {
  const schema = {
    type: 'object',
    properties: { metadata: { type: 'object', properties: { name: { type: 'string', maxLength: 3 } } } },
  } as unknown as JSONSchemaProps;
  const named = (name: string) => ({ apiVersion: 'v1', kind: 'K', metadata: { name } });
  expect(schemaErrors(named('long'), schema, path()).map(renderError)).toEqual([
    'metadata.name: Too long: may not be more than 3 bytes',
  ]);
  expect(schemaErrors({ ...named('long'), spec: 1 }, schema, path(), named('long'))).toEqual([]);
});

test('validates embedded objects and the uniqueness of list items', () => {
  const schema = {
    type: 'object',
    properties: {
      emb: { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
      set: { type: 'array', items: { type: 'string' }, 'x-kubernetes-list-type': 'set' },
      map: {
        type: 'array',
        items: { type: 'object', properties: { k: { type: 'string' } } },
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['k'],
      },
    },
  } as unknown as JSONSchemaProps;
  const value = {
    emb: { apiVersion: '', kind: 'A_b', metadata: { name: 'a/b', labels: { a: '?' } } },
    set: ['a', 'a', 'a'],
    map: [{ k: 'x' }, { k: 'x' }],
  };
  const errors = (given: unknown, old?: unknown) => validateSchema(given, schema, path(), old).map(renderError);
  expect(errors(value)).toEqual([
    'emb.apiVersion: Invalid value: "": must not be empty',
    expect.stringContaining(
      'emb.kind: Invalid value: "A_b": may have mixed case, but should otherwise match: a DNS-1035 label',
    ),
    `emb.metadata.name: Invalid value: "a/b": may not contain '/'`,
    expect.stringContaining('emb.metadata.labels'),
    'set[1]: Duplicate value: "a"',
    'map[1]: Duplicate value: {"k":"x"}',
  ]);
  expect(errors({ emb: {} })).toEqual(['emb.apiVersion: Required value', 'emb.kind: Required value']);
  expect(errors({ set: ['b', 'b'] }, { set: ['a', 'a'] })).toEqual([]);
});

test.each([
  ['date-time', '2026-11-22T00:00:00Z', '2026-11-22'],
  ['date', '2024-02-29', '2023-02-29'],
  ['duration', '1h30m', '1 fortnight'],
  ['duration', '22 ns', '1x'],
  ['ipv4', '10.0.0.01', '10.0.0.256'],
  ['duration', '1d12h', 'soon'],
  ['hostname', 'a-b-c.example', 'a-b-c'],
  ['byte', 'YQ==', ''],
  ['uri', '/a b', 'http://a b'],
  ['ipv6', '2001:db8::1', '10.0.0.1'],
  ['cidr', '10.0.0.0/8', '10.0.0.0'],
  ['mac', '00:11:22:aa:bb:cc', '00:11:22'],
  ['mac', '0011.22aa.bbcc', '0011.22aa'],
  ['hostname', 'a-b.example.com', '-a.example.com'],
  ['uri', 'https://example.com/x', 'example.com'],
  ['email', 'a@b.c', 'a.b.c'],
  ['uuid', '123e4567-e89b-12d3-a456-426614174000', '123e4567'],
  ['uuid4', '123e4567-e89b-42d3-a456-426614174000', '123e4567-e89b-12d3-a456-426614174000'],
  ['hexcolor', '#ffF', '#ff'],
  ['rgbcolor', 'rgb(1, 2, 255)', 'rgb(1,2,256)'],
  ['isbn', '978-0321751041', '978-0321751042'],
  ['isbn10', '0321751043', '0321751044'],
  ['creditcard', '4111 1111 1111 1111', '4111 1111 1111 1112'],
  ['byte', 'aGk=', 'aGk'],
  ['k8s-short-name', 'a-b', 'a.b'],
  ['k8s-long-name', 'a.b', 'a_b'],
])('format %s accepts %s and rejects %s', (name, good, bad) => {
  expect([formatOf(name)?.(good), formatOf(name)?.(bad)]).toEqual([true, false]);
});
