// Objects seen through their schema for server-side apply: which fields they set, how two differ and what a manager
// owns.
//
// Lists are atomic (one leaf), sets of scalars (v: keys) or maps by key fields (k: keys); objects are granular unless
// the schema calls them atomic. A list of maps whose items lack their keys counts as atomic. Items that repeat a key
// are one leaf together.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { memoize } from '../../../base/lib/memoize.ts';
import type { JSONSchemaProps } from '../generated/types.ts';
import { type FieldSchema, findType, type Shape, type TypeSchema } from '../schema/schema.ts';
import { FieldSet } from './field-set.ts';

/** The schema information for a value. */
export interface View {
  readonly type?: TypeSchema;
  readonly shape?: Shape;
  readonly field?: Pick<FieldSchema, 'listType' | 'mapKeys'> & { readonly always?: boolean };
  /** A custom resource's schema; `root` for that of a whole or embedded object. */
  readonly schema?: JSONSchemaProps;
  readonly root?: boolean;
}

/** The view for a structural schema. */
export function viewOfSchema(schema: JSONSchemaProps, root = false): View {
  const listType = schema['x-kubernetes-list-type'] as FieldSchema['listType'];
  const mapKeys = schema['x-kubernetes-list-map-keys'] ?? [];
  let field: View['field'];
  if (schema.type === 'array') field = { listType: listType ?? 'atomic', mapKeys };
  else if (schema['x-kubernetes-map-type'] === 'atomic') field = { listType: 'atomic', mapKeys };
  else field = { mapKeys };
  if (root || schema['x-kubernetes-embedded-resource']) return { schema, field, root: true };
  return { schema, field };
}

function schemaChild(view: View, name: string): View {
  if (view.root && name === 'metadata') return viewOf('ObjectMeta');
  const { properties, additionalProperties } = view.schema ?? {};
  const child = properties && Object.hasOwn(properties, name) ? properties[name] : additionalProperties;
  return isObject(child) ? viewOfSchema(child as JSONSchemaProps) : {};
}

export const viewOf = (type: string): View => {
  const schema = findType(type);
  return schema ? { type: schema } : {};
};

/** Views can be cached by shape, because each shape belongs to only one field, list or map. */
const views = new Map<Shape, View>();

function viewOfShape(shape: Shape, field?: FieldSchema): View {
  return getOrInsert(views, shape, () => ({
    shape,
    type: shape.kind === 'object' ? findType(shape.type) : undefined,
    field,
  }));
}

export const fieldKey = memoize((name) => `f:${name}`);

export const childView = (view: View, name: string): View => {
  if (view.schema) return schemaChild(view, name);
  if (view.type) {
    const field = view.type.byName.get(name);
    return field ? viewOfShape(field.shape, field) : {};
  }
  return view.shape?.kind === 'map' ? viewOfShape(view.shape.values) : {};
};
export const itemView = (view: View): View => {
  if (view.schema) return isObject(view.schema.items) ? viewOfSchema(view.schema.items as JSONSchemaProps) : {};
  return view.shape?.kind === 'list' ? viewOfShape(view.shape.items) : {};
};

/** Names declared by the schema; the entries of a plain map are not. */
export const isDeclared = (view: View, name: string): boolean => {
  if (view.schema) {
    return Object.hasOwn(view.schema.properties ?? {}, name) || (view.root === true && rootFields.includes(name));
  }
  return view.type?.byName.has(name) ?? false;
};
const rootFields = ['apiVersion', 'kind', 'metadata'];

/** Whether an object's fields are owned separately. Also true for schemaless values in custom resources. */
export function isGranular(view: View, value: unknown): value is Record<string, unknown> {
  if (!isObject(value)) return false;
  const listType = view.field?.listType;
  // A field can override its type's atomicity.
  if (listType === 'atomic' || (view.type?.atomic && listType !== 'granular')) return false;
  return view.shape?.kind !== 'any' && view.shape?.kind !== 'scalar';
}

/**
 * The items of an associative list by their key, or undefined when the list is one leaf. A repeated key maps to an
 * array.
 */
export function itemsOf(view: View, value: unknown): Map<string, unknown> | undefined {
  const listType = view.field?.listType;
  if (!Array.isArray(value) || (listType !== 'map' && listType !== 'set')) return undefined;
  const out = new Map<string, unknown>();
  for (const element of value) {
    const key = itemKey(view, element);
    if (key === undefined) return undefined;
    const earlier = out.get(key);
    if (Array.isArray(earlier)) earlier.push(element);
    else out.set(key, earlier === undefined ? element : [earlier, element]);
  }
  return out;
}

/** The key of an associative list item (v:... in a set, k:... in a map), or undefined if the item is invalid. */
export function itemKey(view: View, element: unknown): string | undefined {
  if (view.field?.listType === 'set') {
    return isObject(element) || Array.isArray(element) ? undefined : `v:${JSON.stringify(element)}`;
  }
  if (!isObject(element)) return undefined;
  const inner = itemView(view);
  const keys: Record<string, unknown> = {};
  for (const name of [...(view.field?.mapKeys ?? [])].sort()) {
    const part = element[name] ?? keyDefault(inner.type?.byName.get(name)) ?? inner.schema?.properties?.[name]?.default;
    if (view.schema && element[name] === null) keys[name] = null;
    else if (part !== undefined) keys[name] = part;
  }
  return Object.keys(keys).length === 0 ? undefined : `k:${JSON.stringify(keys)}`;
}

/** Upstream's OpenAPI gives a field that is always serialized its zero value as the default. */
function keyDefault(field: FieldSchema | undefined): unknown {
  if (!field?.always || field.pointer || field.shape.kind !== 'scalar') return field?.default;
  return field.default ?? (field.shape.scalar === 'string' ? '' : 0);
}

/**
 * What a null stands for when it is merged or compared with `value`: an empty list or object if `value` has separately
 * owned members, else null.
 */
export function emptyLike(view: View, value: unknown): object | null {
  if (isGranular(view, value)) return Object.keys(value).length > 0 ? {} : null;
  return itemsOf(view, value)?.size ? [] : null;
}

/** The fields that a configuration sets. */
export function fieldsOf(view: View, value: unknown): FieldSet {
  const items = itemsOf(view, value);
  if (items) {
    const entries = [...items].map(([key, item]): [string, FieldSet] => [
      key,
      FieldSet.leaf.union(fieldsOf(itemView(view), item)),
    ]);
    return FieldSet.of(false, entries);
  }
  if (!isGranular(view, value)) return FieldSet.leaf;
  const entries = Object.keys(value).map((name): [string, FieldSet] => {
    const child = value[name];
    const set = fieldsOf(childView(view, name), child);
    const isEmpty = child === null || (isObject(child) && Object.keys(child).length === 0);
    const ownsFieldItself = isEmpty || !isDeclared(view, name);
    return [fieldKey(name), ownsFieldItself ? FieldSet.leaf.union(set) : set];
  });
  return FieldSet.of(false, entries);
}

/** `fields` under a custom resource's current schema: the owner of a part of what has become atomic owns all of it. */
export function withAtomicFields(view: View, fields: FieldSet): FieldSet {
  const { properties, additionalProperties, items } = view.schema ?? {};
  // Upstream leaves out objects whose members have no schema. In an embedded resource, `metadata` has one.
  const isTyped = properties || items || isObject(additionalProperties) || view.root;
  if (!isTyped || fields.children.size === 0) return fields;
  if (view.field?.listType === 'atomic') return FieldSet.leaf;
  const children = [...fields.children].map(([key, child]): [string, FieldSet] => [
    key,
    withAtomicFields(key.startsWith('f:') ? childView(view, key.slice('f:'.length)) : itemView(view), child),
  ]);
  return FieldSet.of(fields.self, children);
}

export interface Comparison {
  added: FieldSet;
  modified: FieldSet;
  removed: FieldSet;
}

/** All paths at and under a value, including maps and lists themselves. */
function allOf(view: View, value: unknown): FieldSet {
  if (typeof value !== 'object') return FieldSet.leaf;
  const items = itemsOf(view, value);
  const children = new Map<string, FieldSet>();
  if (items) {
    for (const [key, item] of items) children.set(key, allOf(itemView(view), item));
  } else if (isGranular(view, value)) {
    for (const name of Object.keys(value)) children.set(fieldKey(name), allOf(childView(view, name), value[name]));
  }
  return new FieldSet(true, children);
}

const noDifference: Comparison = { added: FieldSet.none, modified: FieldSet.none, removed: FieldSet.none };

/** Builds a comparison member by member. */
class ComparisonBuilder {
  readonly #children: Record<keyof Comparison, Map<string, FieldSet> | undefined> = {
    added: undefined,
    modified: undefined,
    removed: undefined,
  };

  put(part: keyof Comparison, key: string, set: FieldSet): void {
    if (set.empty) return;
    this.#children[part] ??= new Map();
    this.#children[part].set(key, set);
  }

  /** Adds the comparison of a member that exists on both sides. */
  putAll(key: string, comparison: Comparison): void {
    if (comparison === noDifference) return;
    this.put('added', key, comparison.added);
    this.put('modified', key, comparison.modified);
    this.put('removed', key, comparison.removed);
  }

  get comparison(): Comparison {
    const { added, modified, removed } = this.#children;
    if (!added && !modified && !removed) return noDifference;
    const set = (children: Map<string, FieldSet> | undefined) =>
      children ? new FieldSet(false, children) : FieldSet.none;
    return { added: set(added), modified: set(modified), removed: set(removed) };
  }
}

/** How `current` differs from `old`. */
export function compare(view: View, old: unknown, current: unknown): Comparison {
  if (old === current) return noDifference;
  if (old === null || current === null) {
    const empty = emptyLike(view, old ?? current);
    if (empty) return compare(view, old ?? empty, current ?? empty);
  }
  if (isGranular(view, old) && isGranular(view, current)) return compareObjects(view, old, current);
  if (deepEqual(old, current)) return noDifference;
  const before = itemsOf(view, old);
  const after = before && itemsOf(view, current);
  if (!before || !after) {
    // A field without a fixed type may turn from an object into a scalar, or back.
    const members = (value: unknown) =>
      isObject(value) ? new FieldSet(false, allOf(view, value).children) : FieldSet.none;
    return { added: members(current), modified: FieldSet.leaf, removed: members(old) };
  }
  const child = itemView(view);
  const out = new ComparisonBuilder();
  for (const [key, value] of after) {
    const previous = before.get(key);
    if (previous !== undefined && Array.isArray(previous) === Array.isArray(value)) {
      out.putAll(key, compare(child, previous, value));
      before.delete(key);
    } else {
      out.put('added', key, newlyAdded(child, value));
    }
  }
  for (const [key, value] of before) out.put('removed', key, allOf(child, value));
  return out.comparison;
}

function compareObjects(view: View, old: Record<string, unknown>, current: Record<string, unknown>): Comparison {
  const out = new ComparisonBuilder();
  for (const name of Object.keys(current)) {
    const value = current[name];
    if (!Object.hasOwn(old, name)) out.put('added', fieldKey(name), newlyAdded(childView(view, name), value));
    else if (old[name] !== value) out.putAll(fieldKey(name), compare(childView(view, name), old[name], value));
  }
  for (const name of Object.keys(old)) {
    if (!Object.hasOwn(current, name)) out.put('removed', fieldKey(name), allOf(childView(view, name), old[name]));
  }
  return out.comparison;
}

/** A list that is always serialized already existed as empty, so only its items are new. */
function newlyAdded(view: View, value: unknown): FieldSet {
  const added = allOf(view, value);
  return view.field?.always && added.children.size > 0 ? new FieldSet(false, added.children) : added;
}
