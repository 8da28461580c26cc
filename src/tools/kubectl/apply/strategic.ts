// Creates strategic merge patches, like apimachinery's CreateThreeWayMergePatch. Fields in neither the last-applied
// configuration nor the manifest are untouched. Lists with a merge key are compared per item, and their order is sent
// as $setElementOrder. Merge keys and strategies come from the server's schemas.

import type { Json } from '../../../base/env/env.ts';
import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { SchemaNode } from '../rest/openapi.ts';

type Obj = { [key: string]: Json };

interface Options {
  ignoreDeletions: boolean;
  ignoreChangesAndAdditions: boolean;
}

function diffMaps(
  original: Obj,
  modified: Obj,
  schema: SchemaNode | undefined,
  options: Options,
  mergeKey?: string,
): Obj {
  const patch: Obj = {};

  for (const key of Object.keys(original)) {
    if (!Object.hasOwn(modified, key)) {
      if (!options.ignoreDeletions && key !== mergeKey) patch[key] = null;
      continue;
    }
    const before = original[key]!;
    const after = modified[key]!;
    const child = schema?.property(key);
    if (isObject(before) && isObject(after)) {
      if (child?.strategies.includes('replace')) {
        if (!options.ignoreChangesAndAdditions) patch[key] = after;
        continue;
      }
      const inner = diffMaps(before, after, child, options);
      if (Object.keys(inner).length > 0) patch[key] = inner;
    } else if (Array.isArray(before) && Array.isArray(after)) {
      diffLists(patch, key, before, after, child, options);
    } else if (!deepEqual(before, after) && !options.ignoreChangesAndAdditions) patch[key] = after;
  }
  if (!options.ignoreChangesAndAdditions) {
    for (const key of Object.keys(modified)) if (!Object.hasOwn(original, key)) patch[key] = modified[key]!;
    if (schema?.strategies.includes('retainKeys')) {
      const keys = Object.keys(modified).filter((key) => modified[key] !== null);
      const changed =
        Object.keys(patch).length > 0 || Object.keys(original).some((key) => !Object.hasOwn(modified, key));
      // An empty object, such as a generated `strategy: {}`, leaves the server's defaults alone.
      if (changed && keys.length > 0) patch['$retainKeys'] = keys.sort();
    }
  }
  return patch;
}

function diffLists(
  patch: Obj,
  key: string,
  before: Json[],
  after: Json[],
  schema: SchemaNode | undefined,
  options: Options,
): void {
  const mergeKey = schema?.mergeKey;
  const merges = schema?.strategies.includes('merge') ?? false;
  if (merges && mergeKey && [...before, ...after].every(isObject)) {
    const inner = diffKeyedLists(before as Obj[], after as Obj[], schema!, mergeKey, options);
    if (inner.length > 0) patch[key] = inner;
    const ofKey = (item: Json) => ({ [mergeKey]: (item as Obj)[mergeKey]! });
    if (inner.length > 0 || !deepEqual(before.map(ofKey), after.map(ofKey))) {
      const order = after.map(ofKey);
      if (order.length > 0 && (inner.length > 0 || !options.ignoreChangesAndAdditions))
        patch[`$setElementOrder/${key}`] = order;
    }
    return;
  }
  if (merges && !mergeKey) {
    const text = (item: Json) => JSON.stringify(item);
    const previous = new Set(before.map(text));
    const current = new Set(after.map(text));
    const added = options.ignoreChangesAndAdditions ? [] : after.filter((item) => !previous.has(text(item)));
    const removed = options.ignoreDeletions ? [] : before.filter((item) => !current.has(text(item)));
    if (added.length > 0) patch[key] = added;
    if (removed.length > 0) patch[`$deleteFromPrimitiveList/${key}`] = removed;
    if (added.length > 0 || removed.length > 0) patch[`$setElementOrder/${key}`] = after;
    return;
  }
  if (!deepEqual(before, after) && !options.ignoreChangesAndAdditions) patch[key] = after;
}

function diffKeyedLists(before: Obj[], after: Obj[], schema: SchemaNode, mergeKey: string, options: Options): Json[] {
  const patch: Obj[] = [];
  const items = schema.items();
  const find = (list: Obj[], item: Obj) => list.find((each) => deepEqual(each[mergeKey], item[mergeKey]));
  // Items can share a merge key, as port 53 does for UDP and TCP. They are paired in order.
  let unpaired = before;
  for (const item of after) {
    const old = find(unpaired, item) ?? find(before, item);
    unpaired = unpaired.filter((each) => each !== old);
    if (!old) {
      if (!options.ignoreChangesAndAdditions) patch.push(item);
      continue;
    }
    const inner = diffMaps(old, item, items, options, mergeKey);
    if (Object.keys(inner).length > 0) patch.push({ ...inner, [mergeKey]: item[mergeKey]! });
  }
  if (!options.ignoreDeletions) {
    for (const item of before) if (!find(after, item)) patch.push({ $patch: 'delete', [mergeKey]: item[mergeKey]! });
  }
  return patch;
}

/** Merges the patch of additions and changes into the patch of deletions. */
function mergePatches(deletions: Obj, changes: Obj, schema: SchemaNode | undefined): Obj {
  const merged: Obj = { ...deletions };
  for (const [key, value] of Object.entries(changes)) {
    const before = merged[key];
    const child = schema?.property(key);
    if (isObject(before) && isObject(value)) merged[key] = mergePatches(before, value, child);
    else if (Array.isArray(before) && Array.isArray(value) && child?.mergeKey && child.strategies.includes('merge')) {
      const mergeKey = child.mergeKey;
      const list = (before as Obj[]).map((item) => {
        const other = (value as Obj[]).find((each) => deepEqual(each[mergeKey], item[mergeKey]));
        return other ? mergePatches(item, other, child.items()) : item;
      });
      for (const item of value as Obj[])
        if (!(before as Obj[]).some((each) => deepEqual(each[mergeKey], item[mergeKey]))) list.push(item);
      merged[key] = list;
    } else merged[key] = value;
  }
  return merged;
}

/**
 * The patch that takes `current` to `modified`, deleting what was in `original` and is gone from `modified`.
 * Empty when there is nothing to do.
 */
export function threeWayStrategicPatch(
  original: Obj,
  modified: Obj,
  current: Obj,
  schema: SchemaNode | undefined,
): Obj {
  const changes = diffMaps(current, modified, schema, { ignoreDeletions: true, ignoreChangesAndAdditions: false });
  const deletions = diffMaps(original, modified, schema, { ignoreDeletions: false, ignoreChangesAndAdditions: true });
  return mergePatches(deletions, changes, schema);
}

/** The patch between two versions of one object. */
export function twoWayStrategicPatch(original: Obj, modified: Obj, schema: SchemaNode | undefined): Obj {
  return diffMaps(original, modified, schema, { ignoreDeletions: false, ignoreChangesAndAdditions: false });
}

/** JSON merge patch between two versions (RFC 7386). */
export function twoWayMergePatch(original: Obj, modified: Obj): Obj {
  return diffMaps(original, modified, undefined, { ignoreDeletions: false, ignoreChangesAndAdditions: false });
}

/**
 * JSON merge patch with deletions against the last applied version: for kinds without merge keys (custom resources).
 */
export function threeWayMergePatch(original: Obj, modified: Obj, current: Obj): Obj {
  return threeWayStrategicPatch(original, modified, current, undefined);
}

/** The paths of the fields that two patches set to different values. */
export function conflictsOf(
  a: Json | undefined,
  b: Json | undefined,
  schema: SchemaNode | undefined,
  path = '',
): string[] {
  if (a === undefined || b === undefined) return [];
  if (isObject(a) && isObject(b) && a['$patch'] === b['$patch'])
    return Object.keys(a)
      .filter((key) => !key.startsWith('$') && Object.hasOwn(b, key))
      .flatMap((key) => conflictsOf(a[key], b[key], schema?.property(key), `${path}.${key}`));
  if (Array.isArray(a) && Array.isArray(b) && schema?.strategies.includes('merge')) {
    const key = schema.mergeKey;
    if (!key) return [];
    return (a as Obj[]).flatMap((item) => {
      const other = (b as Obj[]).find((each) => deepEqual(each[key], item[key]));
      return conflictsOf(item, other, schema.items(), `${path}[${key}=${JSON.stringify(item[key])}]`);
    });
  }
  return deepEqual(a, b) ? [] : [path];
}
