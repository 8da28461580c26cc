// The deletions that are a part of a cluster's present state.

import { addonClient } from '../../addons/manager/operations.ts';
import { readState } from '../../addons/manager/state.ts';
import { listedAddons } from '../../addons/registry.ts';
import { addonSpecOf, addonStatusOf } from '../../kubernetes/api/addon-state.ts';
import { findKind } from '../../kubernetes/api/resources.ts';
import { idOf, type State } from '../../tools/kubectl/export/changes.ts';
import { excludedResources } from '../../tools/kubectl/export/objects.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';

/**
 * Drops the objects that are about to disappear. Those that a finalizer holds are `held`: the other cluster creates and
 * then deletes them.
 */
export function withoutTerminating({ objects, all }: State): { objects: KubeObject[]; held: KubeObject[] } {
  const deleted = all.filter(({ metadata }) => metadata.deletionTimestamp);
  const namespaces = new Set(deleted.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => metadata.name));
  const deletedIds = new Set(deleted.map(idOf));
  const heldIds = new Set(deleted.filter(({ metadata }) => metadata.finalizers?.length).map(idOf));
  const heldNamespaces = new Set(
    objects.filter((each) => heldIds.has(idOf(each))).map((each) => each.metadata.namespace),
  );

  const isTerminating = (object: KubeObject) =>
    deletedIds.has(idOf(object)) || namespaces.has(object.metadata.namespace);
  const isHeld = (object: KubeObject) =>
    heldIds.has(idOf(object)) || (object.kind === 'Namespace' && heldNamespaces.has(object.metadata.name));
  const remaining = objects.filter((object) => !isTerminating(object) || isHeld(object));
  return { objects: remaining, held: remaining.filter(isTerminating) };
}

/** A finished Job may have deleted itself, and a state lists no objects of the excluded resources. */
const wouldBeListed = ({ apiVersion, kind }: KubeObject) =>
  kind !== 'Job' && !excludedResources.test(findKind(apiVersion, kind)?.plural ?? '');

/** The objects that an add-on installed and that are missing now. The other cluster installs them too. */
export async function deletedAddonObjects({ all }: State, fetch: KubectlIo['fetch']): Promise<KubeObject[]> {
  const state = await readState(addonClient(fetch));
  const installed = listedAddons.flatMap(({ name }) => {
    const request = addonSpecOf(state, name);
    const { objects = [], completedGeneration } = addonStatusOf(state, name);
    const isChanging = request !== undefined && request.generation !== completedGeneration;
    return request?.state !== 'disabled' && !isChanging ? (objects as KubeObject[]) : [];
  });
  const existing = new Set(all.map(idOf));
  return installed.filter((object) => wouldBeListed(object) && !existing.has(idOf(object)));
}
