// Random CRD schemas, and random values that mostly fit them.

import { pick, type Random, randomInt } from '../../../src/base/env/random.ts';
import { itemsOf, schemaType, valuesOf } from '../../../src/kubernetes/api/cel/schema-types.ts';
import type { JSONSchemaProps as Schema } from '../../../src/kubernetes/api/generated/types.ts';

export const chance = (random: Random, probability: number) => random.next() < probability;
const rule = (text: string, more = {}) => ({ 'x-kubernetes-validations': [{ rule: text, ...more }] });
const preserve = { 'x-kubernetes-preserve-unknown-fields': true };

/** By format; the first is valid. */
const strings: Record<string, string[]> = {
  date: ['2024-02-29', '2023-02-29'],
  'date-time': ['2024-01-01T00:00:00Z', '2024-01-01t00:00:00.5+01:00', '2024-01-01T00:00:00', ''],
  duration: ['1h', '3 days', '1d12h', 'soon'],
  byte: ['YQ==', 'YQ', ''],
  ipv4: ['10.0.0.1', '010.0.0.1', '::1'],
  cidr: ['10.0.0.0/8', '010.0.0.0/8', '10.0.0.0'],
  hostname: ['example.com', 'a-b-c', '-a', 'a.b', '10.0.0.12'],
  uri: ['https://example.com', '/a b', 'a'],
};

const constraints: Record<string, object[]> = {
  string: [
    { maxLength: 2 },
    { minLength: 1 },
    { pattern: '^[a-z]+$' },
    { enum: ['a', 'b', 'web'] },
    { not: { enum: ['b'] } },
    rule("self != 'b'"),
  ],
  integer: [
    { minimum: 0 },
    { maximum: 4, exclusiveMaximum: true },
    { multipleOf: 2 },
    { anyOf: [{ minimum: 4 }, { maximum: 1 }] },
    rule('self >= oldSelf'),
    rule('self < 4', { reason: 'FieldValueForbidden' }),
  ],
  // Whole bounds only: upstream truncates a fractional bound when the value is an integer.
  number: [{ minimum: 1 }, { maximum: 100 }, { multipleOf: 2 }, { enum: [0.5, 0.25] }],
  boolean: [{ enum: [true] }, rule('self || !oldSelf.hasValue()', { optionalOldSelf: true })],
  array: [{ minItems: 1 }, { maxItems: 2 }, rule('size(self) != 2')],
  object: [
    { required: ['a'] },
    { minProperties: 1 },
    { maxProperties: 2 },
    preserve,
    { 'x-kubernetes-map-type': 'atomic' },
    { oneOf: [{ required: ['a'] }, { required: ['b'] }] },
    { allOf: [{ properties: { c: { minimum: 1 } } }] },
    rule('self == oldSelf'),
    rule('has(self.a)', { fieldPath: '.a' }),
  ],
};

/** Each makes most schemas invalid. */
const mistakes: object[] = [
  { type: undefined },
  { type: 'array' },
  { uniqueItems: true },
  { additionalProperties: false },
  { default: { z: 1 } },
  { default: 'b' },
  { pattern: '(' },
  { 'x-kubernetes-list-type': 'map' },
  { 'x-kubernetes-list-type': 'set' },
  { 'x-kubernetes-embedded-resource': true },
  { anyOf: [{ type: 'integer' }, { type: 'string' }] },
  { not: { default: 0 } },
  rule('self'),
  rule('true', { fieldPath: '.z' }),
];

const leaves: object[] = [
  ...['string', 'string', 'string', 'integer', 'integer', 'integer', 'number', 'boolean'].map((type) => ({ type })),
  { 'x-kubernetes-int-or-string': true },
  preserve,
  { type: 'object', additionalProperties: true },
  { type: 'object', 'x-kubernetes-embedded-resource': true, ...preserve },
  { type: 'array', items: { type: 'string' }, 'x-kubernetes-list-type': 'set' },
];

/** `mistakeRate` is per node. */
export function randomSchema(random: Random, depth: number, mistakeRate = 0): Schema {
  const child = () => randomSchema(random, depth - 1, mistakeRate);
  const leaf = () =>
    chance(random, 0.15) ? { type: 'string', format: pick(random, Object.keys(strings)) } : pick(random, leaves);
  const object = () => ({ type: 'object', properties: { a: child(), b: child() } });
  const map = () => ({ type: 'object', maxProperties: 5, additionalProperties: child() });
  const list = () => ({ type: 'array', maxItems: 5, items: child() });
  const keyedList = () => ({
    type: 'array',
    maxItems: 5,
    items: { type: 'object', required: ['name'], properties: { name: { type: 'string' }, a: child() } },
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': ['name'],
  });
  const schema: Schema = {
    ...pick(random, depth > 0 ? [leaf, object, object, map, list, keyedList] : [leaf])(),
  } as Schema;
  if (chance(random, 0.35) && schemaType(schema, false)) constrain(random, schema);
  if (chance(random, 0.15)) schema.nullable = true;
  if (chance(random, 0.15)) Object.assign(schema, { default: randomValue(random, schema, 0) });
  return Object.assign(
    schema,
    schemaType(schema, false) && schema.type && chance(random, mistakeRate) && pick(random, mistakes),
  );
}

const constrain = (random: Random, schema: Schema) =>
  Object.assign(schema, pick(random, constraints[schema.type ?? ''] ?? [{}]));

/** A later revision: some fields are gone, some have a new constraint or default. */
export function revisedSchema(random: Random, schema: Schema): Schema {
  const revised = { ...schema };
  const items = itemsOf(schema);
  if (items) revised.items = revisedSchema(random, items);
  if (schema.properties) {
    const retained = Object.entries(schema.properties).filter(([name]) => name.length > 1 || chance(random, 0.8));
    revised.properties = Object.fromEntries(
      retained.map(([name, property]) => [name, revisedSchema(random, property)]),
    );
  } else if (chance(random, 0.2)) constrain(random, revised);
  else if (chance(random, 0.25)) Object.assign(revised, { default: randomValue(random, schema, 0) });
  return revised;
}

export const anyValue = (random: Random): unknown =>
  pick(random, [null, null, null, 'a', 1, 1.5, true, [], [{ z: null }], {}, { z: { y: 1 } }]);

/** `noise` is the probability, per node, of a value that ignores the schema. */
export function randomValue(random: Random, schema: Schema, noise: number): unknown {
  if (chance(random, noise)) return anyValue(random);
  const child = (its: Schema = {}) => randomValue(random, its, noise);
  if (schema['x-kubernetes-int-or-string']) return pick(random, [1, '10%']);
  if (schema['x-kubernetes-embedded-resource']) {
    const odd = [{ z: 1 }, { name: 'a/b' }, { namespace: 'A' }, { creationTimestamp: null }, null];
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: chance(random, noise * 5) ? pick(random, odd) : { name: 'a' },
      a: child(),
    };
  }
  switch (schema.type) {
    case 'string': {
      const formatted = strings[schema.format ?? ''];
      return formatted && chance(random, 0.7)
        ? formatted[0]
        : pick(random, formatted ?? ['a', 'b', 'c', 'web', 'éé', '']);
    }
    case 'integer':
      return pick(random, [0, 1, 2, 2, 4, -2, 2 ** 32]);
    case 'number':
      return pick(random, [0.5, 1, 2, 0.25, 200.5]);
    case 'boolean':
      return chance(random, 0.7);
    case 'array':
      return Array.from({ length: randomInt(random, 3) }, () => child(itemsOf(schema)));
    case 'object': {
      const properties = Object.entries(schema.properties ?? { a: valuesOf(schema), b: valuesOf(schema) });
      const present = properties.filter(([name]) => schema.required?.includes(name) || chance(random, 0.65));
      return {
        ...Object.fromEntries(present.map(([name, its]) => [name, child(its)])),
        ...(chance(random, noise) && { z: 1 }),
      };
    }
    default:
      return anyValue(random);
  }
}
