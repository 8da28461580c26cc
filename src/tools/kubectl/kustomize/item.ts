// An object during a build, with the identities that it had before: overlays and references may use any of them.

import { resources } from '../../../kubernetes/api/resources.ts';
import { parseSelector, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import { HintedError } from '../cli/errors.ts';
import { groupVersion, type KubeObject } from '../object.ts';
import type { Selector } from './schema.ts';

type Id = Record<'group' | 'version' | 'kind' | 'name' | 'namespace', string>;

export interface Item {
  object: KubeObject;
  /** Oldest first. */
  previous: Id[];
  prefixes: string[];
  suffixes: string[];
  /** Gets a hash of its content as a suffix. */
  hashed: boolean;
}

export const itemOf = (object: KubeObject, hashed = false): Item => ({
  object,
  previous: [],
  prefixes: [],
  suffixes: [],
  hashed,
});

export const idOf = ({ apiVersion, kind, metadata }: KubeObject): Id => ({
  ...groupVersion(apiVersion ?? ''),
  kind,
  name: metadata?.name ?? '',
  namespace: metadata?.namespace ?? '',
});

const idsOf = ({ object, previous }: Item): Id[] => [...previous, idOf(object)];

/** Call before a change of name or namespace that references should follow. */
export function saveId(item: Item): void {
  item.previous.push(idOf(item.object));
}

export function idText({ group, version, kind, name, namespace }: Selector): string {
  const type = [kind || '[noKind]', version || '[noVer]', group || '[noGrp]'].join('.');
  const qualifiedName = [name || '[noName]', namespace || '[noNs]'].join('.');
  return `${type}/${qualifiedName}`;
}

/** Upstream's list of cluster-scoped kinds lacks these, so it gives them a namespace, which kubectl then ignores. */
const unlisted =
  /AdmissionPolicy|Review$|^(FlowSchema|PriorityLevelConfiguration|IPAddress|ServiceCIDR|DeviceClass|ResourceSlice|VolumeAttributesClass|StorageVersionMigration)$/;

const clusterScoped = new Set([
  'apiregistration.k8s.io/APIService',
  ...resources
    .filter((each) => !each.namespaced && !unlisted.test(each.kind))
    .map(({ group, kind }) => `${group}/${kind}`),
]);

/** Empty for a cluster-scoped kind. */
export const namespaceOf = ({ group, kind, namespace }: Id): string =>
  clusterScoped.has(`${group}/${kind}`) ? '' : namespace || 'default';

const idKey = (id: Id): string => idText({ ...id, namespace: namespaceOf(id) });

/** An unset field of the selector matches anything. */
export const hasKind = (id: Id, selector: Selector): boolean =>
  (['group', 'version', 'kind'] as const).every((key) => !selector[key] || selector[key] === id[key]);

export const hasId = (item: Item, { name, namespace, ...gvk }: Selector): boolean =>
  idsOf(item).some(
    (id) => hasKind(id, gvk) && (!name || name === id.name) && (!namespace || namespace === namespaceOf(id)),
  );

export const hasMetadata = ({ object: { metadata } }: Item, selector: Selector): boolean =>
  selectorMatches(parseSelector(selector.labelSelector ?? ''), metadata.labels ?? {}) &&
  selectorMatches(parseSelector(selector.annotationSelector ?? ''), metadata.annotations ?? {});

/** The item that a patch or generator names. */
export function findItem(items: Item[], id: Id): Item | undefined {
  const named = items.filter((item) => hasId(item, { ...id, namespace: '' }));
  const exact = named.filter((item) => idsOf(item).some((each) => idKey(each) === idKey(id)));
  if (exact.length > 1) throw new Error(`multiple matches for Id ${idText(id)}`);
  return exact[0];
}

/** The error for an item that was not found, with a hint if only its namespace differs. */
export function noMatch(message: string, items: Item[], id: Id): Error {
  const namesake = id.name ? items.find((item) => hasId(item, { ...id, namespace: '' })) : undefined;
  const namespace = namesake?.object.metadata.namespace;
  return namespace ? new HintedError(message, `Give ${id.name} the namespace ${namespace}.`) : new Error(message);
}

export function checkUnique(items: Item[]): void {
  const seen = new Set<string>();
  for (const { object } of items) {
    const id = idOf(object);
    if (seen.has(idKey(id))) throw new Error(`may not add resource with an already registered id: ${idText(id)}`);
    seen.add(idKey(id));
  }
}
