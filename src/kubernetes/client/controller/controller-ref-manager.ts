// Adopts orphans that match a controller's selector, and releases dependents that no longer do. Upstream:
// pkg/controller ControllerRefManager.
//
// Invariants: another controller's objects are never changed; an owner that is terminating or has been recreated adopts
// nothing (checked with a live read); patches carry the dependent's resourceVersion, so a stale cache cannot undo a
// concurrent change.

import type { TraceContext } from '../../../base/env/trace.ts';
import type { KubernetesObject, Resource } from '../resources.ts';
import { ignoreNotFound, isInvalid, isNotFound } from '../rest/errors.ts';
import type { RestClient } from '../rest/rest-client.ts';
import { getControllerOf, newControllerRef } from './owner-references.ts';

export interface ClaimOptions<Owner extends KubernetesObject, Dependent extends KubernetesObject> {
  client: RestClient;
  owner: Owner;
  ownerResource: Resource<Owner>;
  dependentResource: Resource<Dependent>;
  /** Whether the owner's selector matches. */
  matches: (dependent: Dependent) => boolean;
  /** Added on adoption and removed on release. */
  finalizer?: string;
  trace?: TraceContext;
}

/** Adopts and releases `candidates`, and returns the owned ones. Rejects with the first error; the caller requeues. */
export async function claimObjects<Owner extends KubernetesObject, Dependent extends KubernetesObject>(
  options: ClaimOptions<Owner, Dependent>,
  candidates: readonly Dependent[],
): Promise<Dependent[]> {
  const { owner, matches } = options;
  const claimed: Dependent[] = [];
  let checked: Promise<void> | undefined;
  for (const candidate of candidates) {
    const controller = getControllerOf(candidate.metadata);
    if (controller) {
      if (controller.uid !== owner.metadata.uid) continue;
      if (matches(candidate)) claimed.push(candidate);
      else if (!owner.metadata.deletionTimestamp) await release(options, candidate);
      continue;
    }
    if (owner.metadata.deletionTimestamp || candidate.metadata.deletionTimestamp || !matches(candidate)) continue;
    if (owner.metadata.namespace && owner.metadata.namespace !== candidate.metadata.namespace) continue;
    checked ??= checkMayAdopt(options);
    await checked;
    const adopted = await adopt(options, candidate);
    if (adopted) claimed.push(adopted);
  }
  return claimed;
}

async function checkMayAdopt<O extends KubernetesObject, D extends KubernetesObject>(
  options: ClaimOptions<O, D>,
): Promise<void> {
  const { client, owner, ownerResource, trace } = options;
  const fresh = await client.get(ownerResource, owner.metadata, { trace });
  const { namespace, name } = owner.metadata;
  if (fresh.metadata.uid !== owner.metadata.uid) {
    throw new Error(
      `original ${ownerResource.kind} ${namespace}/${name} is gone: got uid ${fresh.metadata.uid}, wanted ${owner.metadata.uid}`,
    );
  }
  if (fresh.metadata.deletionTimestamp) {
    throw new Error(`${namespace}/${name} has just been deleted at ${fresh.metadata.deletionTimestamp}`);
  }
}

async function adopt<O extends KubernetesObject, D extends KubernetesObject>(
  options: ClaimOptions<O, D>,
  dependent: D,
): Promise<D | undefined> {
  const { client, owner, ownerResource, dependentResource, finalizer, trace } = options;
  const ownerReferences = [...(dependent.metadata.ownerReferences ?? []), newControllerRef(owner, ownerResource)];
  const { uid, resourceVersion, finalizers = [] } = dependent.metadata;
  const withFinalizer = finalizer === undefined ? {} : { finalizers: [...new Set([...finalizers, finalizer])] };
  const patch = { metadata: { uid, resourceVersion, ownerReferences, ...withFinalizer } };
  return await client
    .patch(dependentResource, dependent.metadata, 'application/merge-patch+json', patch, { trace })
    .catch(ignoreNotFound);
}

async function release<O extends KubernetesObject, D extends KubernetesObject>(
  options: ClaimOptions<O, D>,
  dependent: D,
): Promise<void> {
  const { client, owner, dependentResource, finalizer, trace } = options;
  const remaining = (dependent.metadata.ownerReferences ?? []).filter(
    (reference) => reference.uid !== owner.metadata.uid,
  );
  const { uid, resourceVersion, finalizers = [] } = dependent.metadata;
  const withoutFinalizer =
    finalizer === undefined ? {} : { finalizers: finalizers.filter((each) => each !== finalizer) };
  const patch = {
    metadata: { uid, resourceVersion, ownerReferences: remaining.length > 0 ? remaining : null, ...withoutFinalizer },
  };
  try {
    await client.patch(dependentResource, dependent.metadata, 'application/merge-patch+json', patch, { trace });
  } catch (error) {
    // Already deleted or released.
    if (!isNotFound(error) && !isInvalid(error)) throw error;
  }
}
