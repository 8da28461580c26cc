// Creates and deletes pods in bulk, lowering expectations for operations that will never be observed. Upstream: the
// syncNodes and manageReplicas of the controllers that own pods.
// Invariant: afterwards the owner expects exactly the events that informers have yet to deliver. In a terminating
// namespace, expectations deliberately stay unsatisfied, so that each pod deletion does not trigger a retry.

import type { Pod } from '../../api/generated/types.ts';
import { type Draft, type Expectations, hasStatusCause, type KubernetesObject, keyOf } from '../../client/index.ts';
import { createPod, deletePod, type PodControl, slowStartBatch } from './pod-control.ts';

/** Creates `count` already expected pods with slow start. Returns the first error, except NamespaceTerminating. */
export async function createExpected(
  control: PodControl,
  owner: KubernetesObject,
  expectations: Expectations,
  count: number,
  draftOf: (index: number) => Draft<Pod>,
): Promise<unknown> {
  const key = keyOf(owner);
  const { succeeded, error } = await slowStartBatch(count, async (index) => {
    expectations.created(owner, await createPod(control, owner, draftOf(index)));
  });
  if (hasStatusCause(error, 'NamespaceTerminating')) return undefined;
  // Failed and skipped creations will never be observed.
  for (let i = succeeded; i < count; i++) expectations.creationObserved(key);
  return error;
}

/** Deletes pods whose deletion `owner` already expects. Returns the first error. */
export async function deleteExpected(
  control: PodControl,
  owner: KubernetesObject,
  expectations: Expectations,
  victims: readonly Pod[],
): Promise<unknown> {
  const results = await Promise.allSettled(
    victims.map(async (pod) => {
      let deleted = false;
      try {
        deleted = await deletePod(control, owner, pod);
      } finally {
        // If the pod was already gone, its delete event may have arrived before the expectation was set.
        if (!deleted) expectations.deletionObserved(keyOf(owner), keyOf(pod));
      }
    }),
  );
  return results.find((result) => result.status === 'rejected')?.reason;
}
