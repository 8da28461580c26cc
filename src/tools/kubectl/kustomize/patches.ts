// Strategic merge and JSON 6902 patches, applied to a target or to the object that the patch names.

import { messageOf } from '../../../base/lib/errors.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { applyJsonPatch, parseJsonPatch } from '../../../kubernetes/api/patch/json-patch.ts';
import { groupVersion, resources } from '../../../kubernetes/api/resources.ts';
import { HintedError } from '../cli/errors.ts';
import type { KubeObject } from '../object.ts';
import { flattenList, readConfig, readValues, spellingIn } from './documents.ts';
import { findItem, hasMetadata, type Item, idOf, idText, namespaceOf, noMatch, saveId } from './item.ts';
import type { Loader } from './loader.ts';
import { dropEmptyFields, type MergeContext, merge } from './merge.ts';
import type { Patch, Selector } from './schema.ts';

/** Several lines, or a JSON object. */
const inlinePatch = /\n|^\s*\{/;

const rootOrListItemPath = /(^|\/[-\d]+)$/;

const matches = (pattern: string | undefined, ...texts: string[]) =>
  !pattern || texts.some((text) => new RegExp(`^(?:${pattern})$`).test(text));

function isTarget(item: Item, target: Selector): boolean {
  const id = idOf(item.object);
  const [original = id] = item.previous;
  return (
    (['group', 'version', 'kind'] as const).every((key) => matches(target[key], id[key])) &&
    matches(target.name, original.name, id.name) &&
    matches(target.namespace, namespaceOf(original), namespaceOf(id)) &&
    hasMetadata(item, target)
  );
}

function patchJson(item: Item, operations: unknown): void {
  saveId(item);
  // Upstream keeps its own state in annotations, so the map always exists.
  item.object.metadata.annotations ??= {};
  for (const operation of parseJsonPatch(operations)) {
    // Upstream's `replace` also adds a missing key to a mapping.
    const adds = operation.op === 'replace' && !rootOrListItemPath.test(operation.path);
    try {
      item.object = applyJsonPatch(item.object, [adds ? { ...operation, op: 'add' } : operation]);
    } catch {
      item.object = applyJsonPatch(item.object, [operation]);
    }
  }
  if (!item.object?.metadata?.name) throw new Error('missing metadata.name');
}

function patchStrategic(
  items: Item[],
  item: Item,
  patch: unknown,
  { options = {} }: Patch,
  context: MergeContext,
): void {
  const { apiVersion, kind, metadata } = item.object;
  const type = resources.find((each) => groupVersion(each) === apiVersion && each.kind === kind)?.type;
  if (options.allowNameChange || options.allowKindChange) saveId(item);
  const shape = type ? ({ kind: 'object', type } as const) : undefined;
  dropEmptyFields(item.object, shape);
  const after = merge(item.object, patch, context, shape) as KubeObject | undefined;
  if (!after) items.splice(items.indexOf(item), 1);
  else {
    const { name } = options.allowNameChange ? after.metadata : metadata;
    after.metadata = { ...after.metadata, name, namespace: metadata.namespace };
    if (!metadata.namespace) delete after.metadata.namespace;
    item.object = Object.assign(after, { apiVersion, kind: options.allowKindChange ? after.kind : kind });
  }
}

/** An entry of `patchesStrategicMerge` is a file name or the patch itself. */
export const fileOrInline = (entry: string): Patch => (inlinePatch.test(entry) ? { patch: entry } : { path: entry });

/** Objects that the patch deletes are removed from `items`. */
export async function applyPatch(items: Item[], loader: Loader, patch: Patch): Promise<void> {
  const { path, target } = patch;
  if (Boolean(path) === Boolean(patch.patch)) throw new Error('must specify exactly one of patch and path');
  const source = path || 'patch';
  const text = path ? await loader.text(path) : patch.patch!.trim();
  const documents = readValues(text, source, { isPatch: true }).flatMap(flattenList);
  // As upstream, a JSON patch is only the first document.
  const values = Array.isArray(documents[0]) ? documents.slice(0, 1) : documents;
  if (values.length === 0) throw new Error(`${source}: the patch is empty`);
  if (values.length > 1 && target)
    throw new HintedError(
      `Multiple Strategic-Merge Patches in one \`patches\` entry is not allowed to set \`patches.target\` field: ${source}`,
      'Give each patch an entry of its own.',
    );
  const context = { warn: loader.warn, spelling: (value: unknown) => spellingIn(text, value) };
  const targetsOf = (value: unknown) => {
    if (target) return items.filter((item) => isTarget(item, target));
    if (Array.isArray(value)) throw new Error(`must specify a target for JSON patch ${source}`);
    const id = idOf(value as KubeObject);
    const item = id.name && id.kind && findItem(items, id);
    if (item) return [item];
    throw noMatch(
      `no resource matches strategic merge patch "${idText(id)}": no matches for Id ${idText(id)}; failed to find unique target for patch ${idText(id)}`,
      items,
      id,
    );
  };
  for (const value of values) {
    if (typeof value !== 'object') throw new Error(`unable to parse SM or JSON patch from ${source}`);
    const { kind, name } = idOf(value as KubeObject);
    if (isObject(value) && target && !(kind && name))
      throw new HintedError(
        `unable to parse SM or JSON patch from ${source}`,
        'Add kind and metadata.name to the patch. With a target, any name will do.',
      );
    const { labels, annotations } = (value as Partial<KubeObject>).metadata ?? {};
    const hasNullPair = [labels, annotations].some((pairs) => Object.values<unknown>(pairs ?? {}).includes(null));
    if (target && hasNullPair)
      loader.warn(
        `${source}: with a target, real kustomize writes a null label or annotation as text. To delete it, omit the target.`,
      );
    for (const item of targetsOf(value)) {
      const id = idText(idOf(item.object));
      try {
        if (isObject(value)) patchStrategic(items, item, value, patch, context);
        else patchJson(item, readConfig(text, source));
      } catch (error) {
        throw new Error(`${source}: ${id}: ${messageOf(error)}`);
      }
    }
  }
}
