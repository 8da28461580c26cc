// Validates a configuration against its schema before server-side apply merges it (structured-merge-diff,
// typed/validate.go): fields must be declared and well typed, and associative list items need unique keys.

import { isObject } from '../../../base/lib/is-object.ts';
import { goMap } from '../patch/strategic-merge.ts';
import type { Scalar } from '../schema/schema.ts';
import { formatFieldPath } from './field-set.ts';
import { childView, itemKey, itemView, type View } from './typed.ts';

type Expected = 'map' | 'list' | 'numeric' | 'string' | 'boolean' | 'scalar' | 'anything';

// Number-or-string types and times are untyped scalars.
const scalars: Record<Scalar, Expected> = {
  string: 'string',
  bytes: 'string',
  duration: 'string',
  int32: 'numeric',
  int64: 'numeric',
  double: 'numeric',
  bool: 'boolean',
  time: 'scalar',
  microtime: 'scalar',
  quantity: 'scalar',
  intOrString: 'scalar',
};

const rootFields = ['apiVersion', 'kind', 'metadata'];

function expected({ shape, type, schema }: View): Expected {
  if (schema) {
    if (schema['x-kubernetes-int-or-string']) return 'anything';
    if (schema.type === 'string' && schema.format && schema.format !== 'byte') return 'scalar';
    if (schema.type === 'object') return 'map';
    if (schema.type === 'array') return 'list';
    if (schema.type === 'integer' || schema.type === 'number') return 'numeric';
    return schema.type === 'string' || schema.type === 'boolean' ? schema.type : 'anything';
  }
  if (shape?.kind === 'scalar') return scalars[shape.scalar];
  if (shape?.kind === 'list' || shape?.kind === 'map') return shape.kind;
  return type ? 'map' : 'anything';
}

function declares({ shape, type, schema, root }: View, name: string): boolean {
  if (schema) {
    const { properties, additionalProperties } = schema;
    if (!properties || additionalProperties) return true;
    if (root && rootFields.includes(name)) return true;
    return Object.hasOwn(properties, name);
  }
  return shape?.kind === 'map' || !type || type.byName.has(name) || (root === true && rootFields.includes(name));
}

/** All errors in `value`, with their paths: `.spec.foo: field not declared in schema`. */
export function typeErrors(view: View, value: unknown): string[] {
  const errors: string[] = [];
  const path: string[] = [];
  const fail = (what: string) => errors.push(path.length === 0 ? what : `${formatFieldPath(path)}: ${what}`);
  const within = (key: string, check: () => void) => {
    path.push(key);
    check();
    path.pop();
  };
  const walk = (at: View, given: unknown, inherited = false): void => {
    if (given === null || given === undefined) return;
    // Here, unlike in pruning, x-kubernetes-preserve-unknown-fields also covers nested schemas.
    const allowsUnknown =
      at.schema !== undefined && (inherited || Boolean(at.schema['x-kubernetes-preserve-unknown-fields']));
    switch (expected(at)) {
      case 'map':
        if (isObject(given)) walkMap(at, given, allowsUnknown);
        else fail(`expected map, got &{${goMap(given)}}`);
        break;
      case 'list':
        if (Array.isArray(given)) walkList(at, given, allowsUnknown);
        else fail(`expected list, got &{${goMap(given)}}`);
        break;
      case 'numeric':
        if (typeof given !== 'number') fail(`expected numeric (int or float), got ${goType(given)}`);
        break;
      case 'string':
        if (typeof given !== 'string') fail(`expected string, got &value.valueUnstructured{Value:${literal(given)}}`);
        break;
      case 'boolean':
        if (typeof given !== 'boolean') fail(`expected boolean, got &{${goMap(given)}}`);
        break;
      case 'scalar':
        if (typeof given === 'object') fail(`expected any scalar, got &{${goMap(given)}}`);
        break;
    }
  };
  const walkMap = (at: View, given: Record<string, unknown>, allowsUnknown: boolean): void => {
    for (const name of Object.keys(given)) {
      within(`f:${name}`, () => {
        if (allowsUnknown || declares(at, name)) walk(childView(at, name), given[name], allowsUnknown);
        else fail('field not declared in schema');
      });
    }
  };
  const walkList = (at: View, given: unknown[], allowsUnknown: boolean): void => {
    const { listType } = at.field ?? {};
    const associative = listType === 'map' || listType === 'set';
    const seen = new Set<string>();
    for (const [i, item] of given.entries()) {
      let key: string | undefined = `i:${i}`;
      if (associative) {
        key = itemKey(at, item);
        if (key === undefined || item === null) {
          fail(`element ${i}: ${itemKeyError(at, item)}`);
          continue;
        }
        if (seen.has(key)) fail(`duplicate entries for key ${formatFieldPath([key])}`);
        seen.add(key);
      }
      within(key, () => walk(itemView(at), item, allowsUnknown));
    }
  };
  walk(view, value);
  return errors;
}

function itemKeyError({ field }: View, item: unknown): string {
  if (field?.listType === 'set') {
    if (item === null) return "associative list without keys has an element that's an explicit null";
    return Array.isArray(item)
      ? 'not supported: associative list with lists as elements'
      : "associative list without keys has an element that's a map type";
  }
  if (item === null) return 'associative list with keys may not have a null element';
  if (!isObject(item)) return 'associative list with keys may not have non-map elements';
  const keys = (field?.mapKeys ?? []).map((name) => JSON.stringify(name)).join(' ');
  return `associative list with keys has an element that omits all key fields [${keys}] (and doesn't have default values for any key fields)`;
}

/** Go's %T of decoded JSON. */
function goType(value: unknown): string {
  if (Array.isArray(value)) return '[]interface {}';
  if (isObject(value)) return 'map[string]interface {}';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'number' ? 'float64' : typeof value;
}

/** Go's %#v. */
function literal(value: unknown): string {
  if (Array.isArray(value)) return `[]interface {}{${value.map(literal).join(', ')}}`;
  if (typeof value === 'string') return JSON.stringify(value);
  if (!isObject(value)) return value === null ? 'interface {}(nil)' : String(value);
  const members = Object.keys(value)
    .sort()
    .map((key) => `${JSON.stringify(key)}:${literal(value[key])}`);
  return `map[string]interface {}{${members.join(', ')}}`;
}
