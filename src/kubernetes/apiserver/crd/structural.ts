// Prunes, defaults and validates custom resources by their structural schema
// (apiextensions-apiserver/pkg/apiserver/schema).

import { isObject } from '../../../base/lib/is-object.ts';
import { itemsOf, propertyOf, valuesOf } from '../../api/cel/schema-types.ts';
import { duplicate, type FieldErrorList, type FieldPath, invalid, required } from '../../api/field-error.ts';
import type { JSONSchemaProps, ObjectMeta } from '../../api/generated/types.ts';
import { isDns1035Label, isDns1123Label } from '../../api/names.ts';
import { isValidPathSegmentName } from '../../api/paths.ts';
import { setOwn } from '../../api/serializer/decode.ts';
import { validateAnnotations, validateLabels } from '../../api/validation/common.ts';
import { deepCopy } from '../object.ts';
import { schemaErrors } from './schema-check.ts';

type Flag = 'preserve-unknown-fields' | 'embedded-resource' | 'int-or-string';
const hasFlag = (schema: JSONSchemaProps, name: Flag) => schema[`x-kubernetes-${name}`] === true;

/** A schema and every schema within it. */
export function subschemas(value: unknown): JSONSchemaProps[] {
  if (!isObject(value)) return [];
  const schema = value as JSONSchemaProps;
  const { items, not, additionalProperties, allOf, anyOf, oneOf, properties } = schema;
  const children = [items, not, additionalProperties, allOf, anyOf, oneOf, Object.values(properties ?? {})].flat();
  return [schema, ...children.flatMap(subschemas)];
}

// Implicit fields of root and embedded objects.
const implicitFields = new Set(['apiVersion', 'kind', 'metadata']);

interface PruneOptions {
  /** The value is a part of an object: apiVersion, kind and metadata are not implied. */
  partial?: boolean;
  /** Drops nothing, for a caller that only decodes metadata. */
  keep?: boolean;
  /** Decodes the metadata of embedded objects. */
  metadata?: (value: unknown, at: string) => unknown;
}

/** Drops unknown fields and non-nullable nulls without a default, in place. Returns the unknown paths, sorted. */
export function prune(
  root: unknown,
  rootSchema: JSONSchemaProps | undefined,
  { partial, keep, metadata }: PruneOptions = {},
): string[] {
  const unknown: string[] = [];
  function visit(value: unknown, schema: JSONSchemaProps, at: string, inPreservedList = false): void {
    const preserve = inPreservedList || hasFlag(schema, 'preserve-unknown-fields');
    if (Array.isArray(value))
      for (const [i, item] of value.entries()) visit(item, itemsOf(schema) ?? {}, `${at}[${i}]`, preserve);
    if (!isObject(value)) return;
    const isRoot = !partial && value === root;
    const isResource = isRoot || hasFlag(schema, 'embedded-resource');
    for (const [key, item] of Object.entries(value)) {
      const path = at === '' ? key : `${at}.${key}`;
      const fieldSchema = propertyOf(schema, key) ?? valuesOf(schema);
      const forbidsNull = fieldSchema && !fieldSchema.nullable && fieldSchema.default === undefined;
      if (item === null && !keep && forbidsNull) {
        delete value[key];
      } else if (isResource && implicitFields.has(key)) {
        if (!isRoot && key === 'metadata' && metadata) value[key] = metadata(item ?? {}, at);
      } else if (fieldSchema || schema.additionalProperties !== undefined) {
        visit(item, fieldSchema ?? {}, path);
      } else if (!preserve && !keep) {
        delete value[key];
        unknown.push(path);
      }
    }
  }
  if (rootSchema) visit(root, rootSchema, '');
  return unknown.sort();
}

/** Fills in defaults, in place. A null where the schema has a default and does not allow null counts as absent. */
export function applyDefaults(value: unknown, schema: JSONSchemaProps | undefined): void {
  if (!schema || typeof value !== 'object' || value === null) return;
  const children = value as Record<string, unknown>;
  if (isObject(value)) {
    for (const [key, property] of Object.entries(schema.properties ?? {})) {
      if (property.default !== undefined && !Object.hasOwn(value, key)) setOwn(value, key, deepCopy(property.default));
    }
  }
  for (const key of Object.keys(children)) {
    const child = Array.isArray(value) ? itemsOf(schema) : (propertyOf(schema, key) ?? valuesOf(schema));
    if (children[key] === null && child?.default !== undefined && !child.nullable)
      setOwn(children, key, deepCopy(child.default));
    applyDefaults(children[key], child);
  }
}

/** Validates the schema, embedded objects and list uniqueness. `old` enables ratcheting. */
export function validateSchema(
  value: unknown,
  schema: JSONSchemaProps | undefined,
  at: FieldPath,
  old?: unknown,
): FieldErrorList {
  return [
    ...schemaErrors(value, schema, at, old),
    ...embeddedErrors(value, schema, at),
    ...listTypeErrors(value, schema, at, old),
  ];
}

/** Visits each object and array that the schema describes, with its path. */
function walk(
  value: unknown,
  schema: JSONSchemaProps | undefined,
  at: FieldPath,
  visit: (value: object, schema: JSONSchemaProps, at: FieldPath) => void,
): void {
  if (!schema || typeof value !== 'object' || value === null) return;
  visit(value, schema, at);
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries())
      walk(item, schema.items as JSONSchemaProps | undefined, at.index(i), visit);
    return;
  }
  const rest = valuesOf(schema);
  for (const [key, item] of Object.entries(value)) {
    const fieldSchema = propertyOf(schema, key);
    walk(item, fieldSchema ?? rest, fieldSchema ? at.child(key) : at.key(key), visit);
  }
}

/** An embedded resource needs an apiVersion, a kind and valid metadata. */
export function embeddedErrors(value: unknown, schema: JSONSchemaProps | undefined, at: FieldPath): FieldErrorList {
  const errors: FieldErrorList = [];
  walk(value, schema, at, (part, partSchema, where) => {
    if (!hasFlag(partSchema, 'embedded-resource') || !isObject(part)) return;
    for (const field of ['apiVersion', 'kind']) {
      if (part[field] === undefined) errors.push(required(where.child(field)));
    }
    for (const [field, given] of Object.entries(part)) {
      if (field === 'metadata') metadataErrors(errors, given, where.child(field));
      else if (field === 'apiVersion' || field === 'kind') typeMetaErrors(errors, field, given, where.child(field));
    }
  });
  return errors;
}

function typeMetaErrors(errors: FieldErrorList, field: 'apiVersion' | 'kind', given: unknown, at: FieldPath): void {
  if (typeof given !== 'string') {
    errors.push(invalid(at, given, 'must be a string'));
  } else if (given === '') {
    errors.push(invalid(at, given, 'must not be empty'));
  } else if (field === 'apiVersion') {
    if (given.split('/').length > 2) errors.push(invalid(at, given, `unexpected GroupVersion string: ${given}`));
  } else {
    const problems = isDns1035Label(given.toLowerCase());
    const start = 'may have mixed case, but should otherwise match: ';
    if (problems.length > 0) errors.push(invalid(at, given, start + problems.join(',')));
  }
}

function metadataErrors(errors: FieldErrorList, given: unknown, at: FieldPath): void {
  if (!isObject(given)) return;
  const { name, namespace, labels, annotations } = given as Partial<ObjectMeta>;
  if (name) {
    for (const problem of isValidPathSegmentName(name)) errors.push(invalid(at.child('name'), name, problem));
  }
  if (namespace)
    for (const problem of isDns1123Label(namespace)) errors.push(invalid(at.child('namespace'), namespace, problem));
  if (labels) validateLabels(errors, labels, at.child('labels'));
  if (annotations) validateAnnotations(errors, annotations, at.child('annotations'));
}

/** Reports duplicates in set and map lists, unless the old object already had such errors. */
export function listTypeErrors(
  value: unknown,
  schema: JSONSchemaProps | undefined,
  at: FieldPath,
  old?: unknown,
): FieldErrorList {
  if (old !== undefined && listTypeErrors(old, schema, at).length > 0) return [];
  const errors: FieldErrorList = [];
  walk(value, schema, at, (part, partSchema, where) => {
    const type = partSchema['x-kubernetes-list-type'];
    if (!Array.isArray(part) || (type !== 'set' && type !== 'map')) return;
    let identities: unknown[] = part;
    if (type === 'map') {
      const badIndex = part.findIndex((item) => item !== null && !isObject(item));
      if (badIndex >= 0) {
        errors.push(invalid(where.index(badIndex), part[badIndex], 'must be an object for an array of list-type map'));
        return;
      }
      const keys = partSchema['x-kubernetes-list-map-keys'] ?? [];
      identities = part.map((item) => keyFields(item, keys));
    }
    for (const i of repeated(identities)) errors.push(duplicate(where.index(i), identities[i]));
  });
  return errors;
}

/** The fields that identify an item of a map list. */
function keyFields(item: unknown, keys: readonly string[]): object {
  if (!isObject(item)) return {};
  const present = keys.filter((key) => key in item);
  return Object.fromEntries(present.map((key) => [key, item[key]]));
}

/** The index of each duplicated item's second occurrence. */
function repeated(items: readonly unknown[]): number[] {
  const counts = new Map<string, number>();
  const indexes: number[] = [];
  for (const [i, item] of items.entries()) {
    const text = JSON.stringify(item);
    const count = (counts.get(text) ?? 0) + 1;
    counts.set(text, count);
    if (count === 2) indexes.push(i);
  }
  return indexes;
}
