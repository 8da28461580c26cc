// kustomize's strategic merge. Unlike the API server's, it puts patched list items first, allows unknown fields, and
// obeys `$patch` in custom resources.

import { isObject } from '../../../base/lib/is-object.ts';
import { type FieldSchema, findType, type Shape } from '../../../kubernetes/api/schema/schema.ts';
import { inheritStyles, styleOf } from './styles.ts';

export interface MergeContext {
  warn(message: string): void;
  /** How the patch writes a number or boolean. */
  spelling(value: unknown): string;
}

const needsQuotes = (value: string) => /^(true|false)$/i.test(value) || Number.isFinite(Number(value));

const isDirective = (item: unknown): item is { $patch: unknown } =>
  isObject(item) && Object.keys(item).join() === '$patch';

function strategyOf({ $patch = 'merge' }: { $patch?: unknown } = {}) {
  if ($patch === 'merge' || $patch === 'replace' || $patch === 'delete') return $patch;
  throw new Error(`unknown patch strategy '${$patch}'`);
}

/** Compares only the keys that both items have. */
function agreeOnKeys(a: Record<string, unknown>, b: Record<string, unknown>, keys: string[]): boolean {
  const shared = keys.filter((key) => key in a && key in b);
  return shared.every((key) => a[key] === b[key]);
}

function mergeList(
  original: unknown[],
  patch: unknown[],
  context: MergeContext,
  field: FieldSchema | undefined,
): unknown[] | undefined {
  if (field?.shape.kind !== 'list' || !field.patchStrategies.includes('merge')) return structuredClone(patch);
  const strategy = strategyOf(patch.find(isDirective));
  if (strategy === 'delete') return undefined;
  const changes = patch.filter((item) => !isDirective(item));
  if (strategy === 'replace') return structuredClone(changes);
  const { patchMergeKey, mapKeys, shape } = field;
  if (!patchMergeKey) return [...new Set([...changes, ...original])];
  const requireMergeKey = (item: unknown) => {
    if (isObject(item) && item[patchMergeKey] !== undefined) return item;
    throw new Error(`an item of '${field.name}' does not contain declared merge key: ${patchMergeKey}`);
  };
  const otherKeys = mapKeys.filter((key) => key !== patchMergeKey);
  const existing = original.map(requireMergeKey);
  // With a composite key in use, such as port and protocol, only new items go first.
  const inPlace = [...existing, ...changes.map(requireMergeKey)].some((item) => otherKeys.some((key) => key in item));
  const first: unknown[] = [];
  const rest: unknown[] = [...existing];
  for (const change of changes.map(requireMergeKey)) {
    const index = existing.findIndex((item) => agreeOnKeys(item, change, [patchMergeKey, ...otherKeys]));
    const item = existing[index];
    const merged = merge(item, change, context, shape.items);
    if (!item || !inPlace) first.push(merged);
    if (!item) continue;
    rest[index] = inPlace ? merged : undefined;
    const ignored = `real kustomize ignores the patch of '${item[patchMergeKey]}' in '${field.name}'`;
    const mismatchedKey = otherKeys.find((key) => item[key] !== change[key]);
    if (mismatchedKey) context.warn(`${ignored}: set '${mismatchedKey}' in both the patch and the resource.`);
    else if (strategyOf(change) === 'replace') context.warn(`${ignored}: use a JSON patch to replace one item.`);
  }
  // Deleted and moved items have left undefined in their place.
  return [...first, ...rest].filter(Boolean);
}

/** Any patch removes the keys without a value from the whole object, except in lists that cannot be merged. */
export function dropEmptyFields(value: unknown, shape?: Shape): void {
  if (!isObject(value)) return;
  const type = shape?.kind === 'object' ? findType(shape.type) : undefined;
  for (const [key, child] of Object.entries(value)) {
    const field = type?.byName.get(key);
    if (child === null && styleOf(value, key) === 'empty') delete value[key];
    else if (Array.isArray(child) && field?.shape.kind === 'list' && field.patchStrategies.includes('merge'))
      for (const item of child) dropEmptyFields(item, field.shape.items);
    else dropEmptyFields(child, field?.shape);
  }
}

/** What a patch is merged into if the original lacks the field. */
function defaultOriginal(patch: unknown): unknown {
  if (Array.isArray(patch)) return [];
  return isObject(patch) ? {} : patch;
}

/** Undefined if the patch deletes the value. The result may share parts of `original`. */
export function merge(
  original: unknown,
  patch: unknown,
  context: MergeContext,
  shape?: Shape,
  field?: FieldSchema,
): unknown {
  if (patch === null) return undefined;
  const before = original ?? defaultOriginal(patch);
  if (Array.isArray(before) && Array.isArray(patch)) return mergeList(before, patch, context, field);
  if (typeof before !== 'object' && typeof patch !== 'object') return patch;
  if (!isObject(before) || !isObject(patch))
    throw new Error(`wrong node kind: cannot merge ${JSON.stringify(patch)} into ${JSON.stringify(before)}`);
  const strategy = strategyOf(patch);
  if (strategy === 'delete') return undefined;
  const type = shape?.kind === 'object' ? findType(shape.type) : undefined;
  const result = new Map(strategy === 'replace' ? [] : Object.entries(before));
  for (const [key, change] of Object.entries(patch)) {
    if (key === '$patch') continue;
    const child = type?.byName.get(key);
    const old = result.get(key);
    // A patched scalar keeps its quotes, and so stays a string.
    const isQuoted = typeof old === 'string' && (styleOf(before, key) === 'quoted' || needsQuotes(old));
    const becomesText = isQuoted && (typeof change === 'number' || typeof change === 'boolean');
    result.set(key, becomesText ? context.spelling(change) : merge(old, change, context, child?.shape, child));
  }
  const remaining = [...result].filter(([, value]) => value !== undefined);
  return inheritStyles(Object.fromEntries(remaining), before, patch);
}
