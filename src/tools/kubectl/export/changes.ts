// The difference between two cluster states, as objects to apply and to delete.

import type { ObjectReference } from '../../../base/env/trace.ts';
import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { hollowNodeLabel } from '../../../kubernetes/api/helpers/hollow-node.ts';
import { storageLabel } from '../../../kubernetes/client/component-helpers/storage-location.ts';
import type { KubectlIo } from '../io.ts';
import type { KubeObject } from '../object.ts';
import { listExportable, selectUserObjects, textOf, withoutServerFields } from './objects.ts';

/** Removing this from an apiVersion leaves the API group. */
const versionSuffix = /\/?[^/]*$/;

const kubeletLabel = /^(beta\.)?kubernetes\.io\/(arch|os|hostname)$/;
const zoneLabel = 'topology.kubernetes.io/zone';

export interface Changes {
  apply: KubeObject[];
  /** Only their identifying fields. */
  remove: KubeObject[];
}

/**
 * Known user actions between two states. A diff alone misses pending deletions, and deletions of objects that
 * controllers created.
 */
export interface Known {
  created: readonly ObjectReference[];
  deleted: readonly ObjectReference[];
}

export interface State {
  /** The objects that users created or changed, and their settings on nodes. */
  objects: KubeObject[];
  /** Every object of an exportable kind, as the API server returned it. */
  all: KubeObject[];
}

/** `has` selects the nodes. `zoneOf` is a node's configured zone. */
export async function stateOf(
  io: KubectlIo,
  has: (node: string) => boolean,
  zoneOf?: (node: string) => string | undefined,
): Promise<State> {
  const [all, response] = await Promise.all([listExportable(io), io.fetch('/api/v1/nodes')]);
  const { items, message } = (await response.json()) as { items?: Node[]; message?: string };
  if (!items) throw new Error(message);
  const nodes = items
    .filter(({ metadata }) => has(metadata.name))
    .flatMap((node) => userSettingsOf(node, zoneOf?.(node.metadata.name)));
  return { objects: [...nodes, ...selectUserObjects(all, true)], all };
}

/** What a state would hold of live objects, as YAML. */
export const baselineOf = (objects: readonly KubeObject[]): string => textOf(objects.flatMap(baselineOfObject));

function baselineOfObject(object: KubeObject): KubeObject[] {
  if (object.kind === 'Node') return userSettingsOf(object as unknown as Node, object.metadata.labels?.[zoneLabel]);
  const baseline = withoutServerFields(object);
  // A state omits the default class, which must not be reset: the field is immutable.
  if (baseline.kind === 'PersistentVolumeClaim') delete baseline.spec?.['storageClassName'];
  return [baseline];
}

/** A node's cordon, taints and labels, without those of the kubelet and the controllers; nothing if there are none. */
function userSettingsOf({ metadata, spec }: Node, zone: string | undefined): KubeObject[] {
  const labels = Object.entries(metadata.labels ?? {}).filter(
    ([key, value]) =>
      !kubeletLabel.test(key) &&
      key !== hollowNodeLabel &&
      key !== storageLabel &&
      !(key === zoneLabel && value === zone),
  );
  const taints = (spec?.taints ?? [])
    .filter(({ key }) => !key.startsWith('node.kubernetes.io/') || key.endsWith('/out-of-service'))
    .map(({ key, value, effect }) => ({ key, ...(value && { value }), effect }));
  if (labels.length + taints.length === 0 && !spec?.unschedulable) return [];
  return [
    {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name: metadata.name, labels: Object.fromEntries(labels) },
      spec: { ...(taints.length > 0 && { taints }), ...(spec?.unschedulable && { unschedulable: true }) },
    },
  ];
}

export const idOf = ({ apiVersion, kind, metadata }: KubeObject): string =>
  `${apiVersion.replace(versionSuffix, '')} ${kind} ${metadata.namespace ?? ''} ${metadata.name}`;

const objectFromReference = ({
  apiVersion = 'v1',
  kind,
  namespace,
  name,
}: Partial<ObjectReference> & { kind: string }) => ({
  apiVersion,
  kind,
  metadata: { ...(name && { name }), ...(namespace && { namespace }) },
});
const nameOnly = ({ apiVersion, kind, metadata }: KubeObject): KubeObject =>
  objectFromReference({ apiVersion, kind, ...(metadata as Partial<ObjectReference>) });

/** Diffs successive cluster states. */
export class StateDiffer {
  #before = new Map<string, KubeObject>();
  /** Deleted and not recreated since. They may still be terminating. */
  readonly #deleted = new Set<string>();
  /** An edit of an add-on's object was undone, which neither applying nor deleting can express. */
  isIncomplete = false;

  /** The changes since the previous state, which is initially empty. */
  to(state: readonly KubeObject[], known: Known = { created: [], deleted: [] }): Changes {
    const after = new Map(state.map((object) => [idOf(object), object]));
    const created = new Set(known.created.map((each) => idOf(objectFromReference(each))));
    const isChanged = ([id, object]: [string, KubeObject]) =>
      created.has(id) || JSON.stringify(object) !== JSON.stringify(this.#before.get(id));
    const apply = [...after].filter(isChanged).map(([, object]) => object);
    for (const id of created) this.#deleted.delete(id);
    const remove = new Map<string, KubeObject>();
    const deleted = new Set([...this.#deleted, ...known.deleted.map((each) => idOf(objectFromReference(each)))]);
    for (const [id, object] of this.#before) {
      if (after.has(id)) continue;
      // A state includes an add-on's object only while it is edited, or is the namespace of a user's object.
      if (object.metadata.labels?.[addonLabel] && !deleted.has(id)) {
        this.isIncomplete ||= object.kind !== 'Namespace';
        continue;
      }
      const { finalizers, ...metadata } = object.metadata;
      if (object.kind === 'Node') apply.push({ ...nameOnly(object), spec: {} });
      // Its finalizers must have been removed before it disappeared.
      else if (finalizers) apply.push({ ...object, metadata });
      if (object.kind !== 'Node' && (finalizers || !this.#deleted.has(id))) remove.set(id, nameOnly(object));
      this.#deleted.delete(id);
    }
    for (const object of known.deleted.map(objectFromReference).filter(({ kind }) => kind !== 'Node')) {
      remove.set(idOf(object), object);
      if (after.has(idOf(object))) this.#deleted.add(idOf(object));
    }
    this.#before = after;
    return { apply, remove: [...remove.values()] };
  }
}
