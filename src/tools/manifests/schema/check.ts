// Checks the structure of a value against an OpenAPI schema, as leniently as the API server decodes it. Patterns,
// formats, ranges and CEL rules are left to the dry run, so that nothing from a CRD is executed in the page.

import { isObject } from '../../../base/lib/is-object.ts';
import { closest } from '../../kubectl/advice/finding.ts';
import type { Schema, SchemaNode } from '../../kubectl/rest/openapi.ts';
import type { FieldPath } from '../manifest.ts';

export interface Violation {
  rule: 'unknown' | 'type' | 'enum' | 'required';
  path: FieldPath;
  message: string;
  /** The key or value that was probably meant. */
  replacement?: string | undefined;
}

/** The JSON types that a schema allows. Empty if it allows any. */
export function typesOf(schema: Schema): string[] {
  if (schema['x-kubernetes-int-or-string']) return ['integer', 'string'];
  const alternatives = schema.oneOf?.flatMap(({ type }) => type ?? []) ?? [];
  if (alternatives.length > 0) return alternatives;
  return schema.type ? [schema.type] : [];
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return 'array';
  return Number.isInteger(value) ? 'integer' : typeof value;
}

const isImplicit = (key: string) => key === 'apiVersion' || key === 'kind' || key === 'metadata';

/** Required fields that have no default. The `{}` of a built-in struct is only Go's zero value. */
export const requiredFields = (node: SchemaNode): string[] =>
  (node.schema.required ?? []).filter((name) => {
    const field = node.property(name);
    if (field?.schema.default === undefined) return true;
    const isBuiltInStruct = field.typeName !== undefined && field.schema.type === 'object';
    return isBuiltInStruct;
  });

export function* violations(
  value: unknown,
  node: SchemaNode | undefined,
  path: FieldPath = [],
  inPreservedList = false,
): Generator<Violation> {
  if (!node || value === null || value === undefined) return;
  const { schema } = node;
  // A built-in type without fields, such as RawExtension, holds any JSON.
  if (node.typeName && schema.type === 'object' && !schema.properties) return;
  const types = typesOf(schema);
  const type = typeOf(value);
  const preserve = inPreservedList || schema['x-kubernetes-preserve-unknown-fields'] === true;
  const isAllowedType = types.length === 0 || types.includes(type) || (type === 'integer' && types.includes('number'));
  if (!isAllowedType) {
    const hint = types.includes('string') && typeof value !== 'object' ? ' Put the value in quotes.' : '';
    yield {
      rule: 'type',
      path,
      message: `Incorrect type. Expected "${types.join('" or "')}", found "${type}".${hint}`,
    };
  } else if (Array.isArray(value)) {
    const items = node.items();
    for (const [index, item] of value.entries()) yield* violations(item, items, [...path, index], preserve);
  } else if (isObject(value)) {
    yield* fieldViolations(value, node, path, preserve);
  } else if (value !== '' && schema.enum?.length && !schema.enum.includes(value)) {
    yield enumViolation(value, schema.enum, path);
  }
}

const maxListedValues = 8;

function enumViolation(value: unknown, allowed: readonly unknown[], path: FieldPath): Violation {
  const values = allowed.filter((each) => each !== '').map((each) => JSON.stringify(each));
  const valid =
    values.length > maxListedValues
      ? `Press Ctrl-Space to list the ${values.length} valid values`
      : `Valid values: ${values.join(', ')}`;
  const strings = allowed.filter((each) => typeof each === 'string');
  return { rule: 'enum', path, message: `Unsupported value. ${valid}.`, replacement: nearMiss(String(value), strings) };
}

/** Edit distance is quadratic, so longer words get no suggestion. */
const maxWordLength = 64;

const nearMiss = (word: string, names: string[]) => (word.length > maxWordLength ? undefined : closest(word, names));

function* fieldViolations(
  object: Record<string, unknown>,
  node: SchemaNode,
  path: FieldPath,
  preserve: boolean,
): Generator<Violation> {
  const { type, properties = {}, additionalProperties, 'x-kubernetes-embedded-resource': embedded } = node.schema;
  const missing = new Set(requiredFields(node).filter((name) => !Object.hasOwn(object, name)));
  const empty = new Set(Object.keys(object).filter((name) => object[name] === null));
  for (const [key, value] of Object.entries(object)) {
    const field = node.property(key);
    if (embedded && isImplicit(key)) continue;
    // The server usually discards the status before it validates.
    if (field && key === 'status' && path.length === 0) continue;
    if (field) {
      yield* violations(value, field, [...path, key]);
    } else if (key.startsWith('$')) {
      // Keys such as $patch are directives of a strategic merge patch.
      missing.clear();
    } else if (type === 'object' && !preserve && additionalProperties === undefined) {
      const unusedNames = Object.keys(properties).filter((name) => !Object.hasOwn(object, name));
      const replacement = nearMiss(key, unusedNames);
      let message = `Unknown field "${key}".`;
      if (replacement) {
        missing.delete(replacement);
        message += ` Did you mean "${replacement}"?`;
      }
      yield { rule: 'unknown', path: [...path, key], message, replacement };
      const parent = [...empty].find((name) => node.property(name)?.property(key));
      if (parent && !replacement) {
        empty.delete(parent);
        const advice = `"${parent}" is empty. To belong to it, "${key}" must be indented further than "${parent}".`;
        yield { rule: 'required', path: [...path, parent], message: advice };
      }
    }
  }
  for (const name of missing) yield { rule: 'required', path, message: `Missing field "${name}".` };
}
