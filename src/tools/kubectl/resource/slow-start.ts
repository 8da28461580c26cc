// Extends a command's timeout while the pods that it waits for are starting slowly (docs/learning/time.md).

import type { Clock } from '../../../base/env/clock.ts';
import type { LabelSelector, Pod } from '../../../kubernetes/api/generated/types.ts';
import { slowStartClock } from '../../../kubernetes/api/helpers/slow-start-clock.ts';
import { collectionPath } from '../../../kubernetes/api/paths.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../../kubernetes/api/selection/labels.ts';
import type { Kube } from '../kube.ts';
import { at, type KubeObject } from '../object.ts';

const podResource = { group: '', version: 'v1', plural: 'pods', namespaced: true };

function isPodOf({ metadata: { name, labels = {} } }: Pod, object: KubeObject): boolean {
  if (object.kind === 'Pod') return name === object.metadata.name;
  // Operators label pods with the name of their custom resource, as Knative does.
  if (object.apiVersion.includes('.')) return Object.values(labels).includes(object.metadata.name ?? '');
  const selector = at(object, 'spec', 'selector') as LabelSelector | undefined;
  if (!selector) return false;
  // Services and ReplicationControllers have a plain map of labels as their selector.
  const labelSelector = object.apiVersion === 'v1' ? { matchLabels: selector as Record<string, string> } : selector;
  return selectorMatches(labelSelectorAsSelector(labelSelector), labels);
}

/** The clock for a timeout on `awaited`, the objects that are outstanding when it expires. */
export function clockAwaiting(kube: Kube, awaited: () => readonly KubeObject[]): Clock {
  let isNoted = false;
  return slowStartClock(
    kube.io.clock,
    async (signal) => {
      const found: Pod[] = [];
      for (const [namespace, objects] of Map.groupBy(awaited(), ({ metadata }) => metadata.namespace)) {
        if (!namespace) continue;
        const { items } = await kube.client.json<{ items: Pod[] }>(collectionPath(podResource, namespace), { signal });
        found.push(...items.filter((pod) => objects.some((object) => isPodOf(pod, object))));
      }
      return found;
    },
    () => {
      if (!isNoted) kube.err('Note: extending the timeout by the time that emulation adds to the start of a pod.\n');
      isNoted = true;
    },
  );
}
