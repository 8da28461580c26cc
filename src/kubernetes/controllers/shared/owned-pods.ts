// Pod event handling for Jobs, DaemonSets and StatefulSets: finds the owner, updates its expectations, enqueues it.

import type { Pod } from '../../api/generated/types.ts';
import { type Selector, selectorMatches } from '../../api/selection/labels.ts';
import {
  causeOf,
  type EventHandler,
  type Expectations,
  getControllerOf,
  type KubernetesObject,
  keyOf,
  orphansIn,
  type SharedInformer,
  type WorkQueue,
} from '../../client/index.ts';

export const podsByController = 'controllerUid';

/** An owner's pods and the orphans that it could adopt. */
export function podsToClaim(
  { lister }: SharedInformer<Pod>,
  { metadata }: KubernetesObject,
  matches: (pod: Pod) => boolean,
): Pod[] {
  const orphans = lister.byIndex(podsByController, orphansIn(metadata.namespace));
  return [...lister.byIndex(podsByController, metadata.uid ?? ''), ...orphans.filter(matches)];
}

/**
 * @param expectations omit for controllers whose pods have deterministic names
 * @param selectorOf if given, an orphan enqueues the owners that could adopt it
 */
export function ownedPodHandler<T extends KubernetesObject>(
  owners: SharedInformer<T>,
  queue: WorkQueue,
  expectations?: Expectations,
  selectorOf?: (owner: T) => Selector,
): EventHandler<Pod> {
  const ownerOf = (pod: Pod) => resolveController(owners, pod);
  const enqueueAdopters = (pod: Pod) => {
    if (!selectorOf || pod.metadata.deletionTimestamp || getControllerOf(pod.metadata)) return;
    for (const owner of owners.lister.list(pod.metadata.namespace)) {
      const selector = selectorOf(owner);
      if (selector.length > 0 && selectorMatches(selector, pod.metadata.labels)) queue.add(keyOf(owner), causeOf(pod));
    }
  };
  const onPodGone = (pod: Pod) => {
    const owner = ownerOf(pod);
    if (!owner) return;
    expectations?.deletionObserved(keyOf(owner), keyOf(pod));
    queue.add(keyOf(owner), causeOf(pod));
  };
  return {
    onAdd(pod) {
      const owner = ownerOf(pod);
      if (!owner) return enqueueAdopters(pod);
      if (pod.metadata.deletionTimestamp) expectations?.deletionObserved(keyOf(owner), keyOf(pod));
      else expectations?.creationObserved(keyOf(owner));
      queue.add(keyOf(owner), causeOf(pod));
    },
    onUpdate(old, pod) {
      const owner = ownerOf(pod);
      const oldOwner = ownerOf(old);
      if (oldOwner && oldOwner.metadata.uid !== owner?.metadata.uid) queue.add(keyOf(oldOwner), causeOf(pod));
      if (pod.metadata.deletionTimestamp) onPodGone(pod);
      else if (owner) queue.add(keyOf(owner), causeOf(pod));
      else enqueueAdopters(pod);
    },
    onDelete: onPodGone,
  };
}

/** The cached owner that the object's controller reference points to, if kind and UID match. */
export function resolveController<T extends KubernetesObject>(owners: SharedInformer<T>, object: KubernetesObject) {
  const reference = getControllerOf(object.metadata);
  if (reference?.kind !== owners.resource.kind) return undefined;
  const owner = owners.lister.get(object.metadata.namespace, reference.name);
  return owner?.metadata.uid === reference.uid ? owner : undefined;
}
