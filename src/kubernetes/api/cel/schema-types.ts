// Converts structural schemas to CEL types, and their values to CEL values (apiserver/pkg/cel/common: SchemaDeclType,
// UnstructuredToVal).
//
// Invariant: both conversions agree, so a field of type timestamp has a timestamp value.

import { bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { JSONSchemaProps } from '../generated/types.ts';
import { fromJson, JsonMap } from './json.ts';
import { parseSchemaDuration, parseTimestamp } from './time-text.ts';
import {
  boolType,
  bytesType,
  doubleType,
  durationType,
  dynType,
  intType,
  listOf,
  mapOf,
  objectType,
  stringType,
  type Type,
  timestampType,
} from './types.ts';
import { AssociativeList, type Value } from './values.ts';

/** The request body limit, which bounds the size of every value. */
const maxRequestSize: number = 3 * 1024 * 1024;
/** What remains inside a pair of quotes or brackets. */
const maxContentSize = maxRequestSize - 2;
const maxBytesPerCharacter = 4;
/** The quotes, colon and comma around a property in JSON. */
const propertyOverhead = 4;
/** The minimum that a map entry adds to the size of its value, as upstream assumes. */
const mapEntryOverhead = 6;
/** Upstream's bounds on the size of these formats in JSON, including the quotes. */
const jsonSizes = { minDuration: 3, maxDuration: 32, date: 12, minDateTime: 21, maxDateTime: 32 };

const reserved = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(
    ' ',
  ),
);
const escapes: Record<string, string> = { __underscores__: '__', __dot__: '.', __dash__: '-', __slash__: '/' };
const escapeSequence = /__(?:underscores|dot|dash|slash)__/g;
const escapableName = /^[a-zA-Z_.\-/][a-zA-Z0-9_.\-/]*$/;

/** A property's name as a CEL field, or undefined if it cannot be one. */
function escapeField(name: string): string | undefined {
  if (reserved.has(name)) return `__${name}__`;
  if (!escapableName.test(name)) return undefined;
  let field = name;
  for (const [sequence, text] of Object.entries(escapes)) field = field.replaceAll(text, sequence);
  return field;
}

/** The property that a CEL field names. */
function unescapeField(name: string): string {
  const word = /^__([a-z]+)__$/.exec(name)?.[1];
  if (word !== undefined && reserved.has(word)) return word;
  return name.replace(escapeSequence, (sequence) => escapes[sequence] ?? sequence);
}

const isSchema = (value: unknown): value is JSONSchemaProps =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const itemsOf = (schema: JSONSchemaProps): JSONSchemaProps | undefined =>
  isSchema(schema.items) ? schema.items : undefined;
export const propertyOf = ({ properties }: JSONSchemaProps, key: string): JSONSchemaProps | undefined =>
  properties && Object.hasOwn(properties, key) ? properties[key] : undefined;
export const valuesOf = (schema: JSONSchemaProps): JSONSchemaProps | undefined =>
  isSchema(schema.additionalProperties) ? schema.additionalProperties : undefined;

/** Adds kind, apiVersion and metadata, which root objects and embedded resources always have. */
function withObjectMeta(schema: JSONSchemaProps): JSONSchemaProps {
  const { kind, apiVersion, metadata } = schema.properties ?? {};
  const { name, generateName } = metadata?.properties ?? {};
  // Declared limits count only if all four are declared.
  if ([kind, apiVersion, name, generateName].every((field) => field?.type === 'string')) return schema;
  const text: JSONSchemaProps = { type: 'string' };
  return {
    ...schema,
    type: 'object',
    properties: {
      ...schema.properties,
      kind: text,
      apiVersion: text,
      metadata: { type: 'object', properties: { name: text, generateName: text } },
    },
  };
}

export interface SchemaType {
  type: Type;
  /** The minimum size of a value's JSON in bytes. */
  minSize: number;
}

const sized = (type: Type, max: number): Type => ({ ...type, max });

/** The type of a schema, or undefined if expressions cannot see its values. `root` for the root of an object. */
export function schemaType(given: JSONSchemaProps, root: boolean, name = 'selfType'): SchemaType | undefined {
  if (given['x-kubernetes-int-or-string']) {
    return {
      type: sized(dynType, given.maxLength === undefined ? maxContentSize : given.maxLength * maxBytesPerCharacter),
      minSize: 1,
    };
  }
  const embedded = given['x-kubernetes-embedded-resource'] === true;
  const schema = root || embedded ? withObjectMeta(given) : given;
  switch (schema.type) {
    case 'array': {
      const items = itemsOf(schema);
      const inner = items && schemaType(items, false, `${name}.@idx`);
      if (!inner) return undefined;
      const max = schema.maxItems ?? Math.floor(maxContentSize / (inner.minSize + 1));
      return { type: listOf(inner.type, Math.max(0, max)), minSize: 2 };
    }
    case 'object':
      return objectOf(schema, name);
    case 'string':
      return stringOf(schema);
    case 'boolean':
      return { type: boolType, minSize: 'true'.length };
    case 'number':
      return { type: doubleType, minSize: 1 };
    case 'integer':
      return { type: intType, minSize: 1 };
    default:
      return undefined;
  }
}

function objectOf(schema: JSONSchemaProps, name: string): SchemaType | undefined {
  const values = valuesOf(schema);
  if (values) {
    const inner = schemaType(values, false, `${name}.@elem`);
    if (!inner) return undefined;
    const max = schema.maxProperties ?? Math.floor(maxContentSize / (inner.minSize + mapEntryOverhead));
    return { type: mapOf(stringType, inner.type, Math.max(0, max)), minSize: 2 };
  }
  const fields: [string, Type][] = [];
  let minSize = 2;
  for (const [property, propertySchema] of Object.entries(schema.properties ?? {})) {
    const field = escapeField(property);
    const inner = schemaType(propertySchema, false, `${name}.${field ?? property}`);
    if (!inner) continue;
    if (field !== undefined) fields.push([field, inner.type]);
    if (schema.required?.includes(property) && propertySchema.default === undefined) {
      minSize += property.length + inner.minSize + propertyOverhead;
    }
  }
  return { type: objectType(name, fields), minSize };
}

function stringOf(schema: JSONSchemaProps): SchemaType {
  const { maxLength } = schema;
  switch (schema.format) {
    case 'byte':
      return { type: sized(bytesType, maxLength ?? maxContentSize), minSize: 2 };
    case 'duration':
      return { type: sized(durationType, jsonSizes.maxDuration), minSize: jsonSizes.minDuration };
    case 'date':
      return { type: sized(timestampType, jsonSizes.date), minSize: jsonSizes.date };
    case 'date-time':
      return { type: sized(timestampType, jsonSizes.maxDateTime), minSize: jsonSizes.minDateTime };
    default:
      return { type: sized(stringType, maxStringSize(schema)), minSize: 2 };
  }
}

function maxStringSize(schema: JSONSchemaProps): number {
  if (schema.maxLength !== undefined) return schema.maxLength * maxBytesPerCharacter;
  if (!schema.enum) return maxContentSize;
  const sizes = schema.enum.map((each) => (typeof each === 'string' ? new TextEncoder().encode(each).length : 0));
  return Math.max(0, ...sizes);
}

/** The maximum number of evaluations of a rule whose enclosing lists and maps are unbounded. */
export const unboundedCardinality = ({ minSize }: SchemaType): number => Math.floor(maxRequestSize / (minSize + 1));

/** Converts a value by its schema. Undefined if it is not accessible to expressions. */
export function schemaValue(value: unknown, schema: JSONSchemaProps | undefined, root = false): Value | undefined {
  if (value === null) return null;
  if (value === undefined || !schema) return undefined;
  if (schema['x-kubernetes-int-or-string']) return fromJson(value);
  const embedded = root || schema['x-kubernetes-embedded-resource'] === true;
  if (Array.isArray(value)) return listValue(value, schema);
  if (typeof value === 'object') {
    return mapValue(value as Record<string, unknown>, embedded ? withObjectMeta(schema) : schema);
  }
  if (typeof value === 'string') return textValue(value, schema);
  if (typeof value === 'number') return schema.type === 'number' ? value : fromJson(value);
  return fromJson(value);
}

function mapValue(value: Record<string, unknown>, schema: JSONSchemaProps): Value {
  const values = valuesOf(schema);
  if (values) return new JsonMap(value, (item) => schemaValue(item, values));
  if (!schema.properties && schema['x-kubernetes-preserve-unknown-fields']) return fromJson(value);
  // A null field counts as absent.
  return new JsonMap(value, (item, key) => schemaValue(item ?? undefined, propertyOf(schema, key)), unescapeField);
}

function listValue(value: unknown[], schema: JSONSchemaProps): Value {
  const inner = itemsOf(schema);
  const items = value.map((item) => schemaValue(item, inner) ?? null);
  const type = schema['x-kubernetes-list-type'];
  if (type === 'set') return AssociativeList.make(items, (item) => identityText(item));
  if (type !== 'map') return items;
  const keys = schema['x-kubernetes-list-map-keys'] ?? [];
  return AssociativeList.make(items, (item) =>
    keys.map((key) => identityText(item instanceof JsonMap ? (item.raw[key] as Value) : null)).join(' '),
  );
}

function identityText(item: unknown): string {
  if (typeof item === 'bigint') return String(item);
  if (item instanceof JsonMap) return JSON.stringify(item.raw);
  return JSON.stringify(item ?? null);
}

function textValue(value: string, { format }: JSONSchemaProps): Value {
  switch (format) {
    case 'byte':
      return attempt(() => bytesOfBase64(value)) ?? value;
    case 'duration':
      return parseSchemaDuration(value) ?? value;
    case 'date':
      return parseTimestamp(`${value}T00:00:00Z`) ?? value;
    case 'date-time':
      return parseTimestamp(value) ?? value;
    default:
      return value;
  }
}
