// Protection finalizers, which block an object's deletion while it is in use.

import {
  ignoreNotFound,
  type KubernetesObject,
  type ReconcileContext,
  type Resource,
  type RestClient,
  referenceTo,
} from '../../client/index.ts';

export const hasFinalizer = ({ metadata }: KubernetesObject, finalizer: string): boolean =>
  metadata.finalizers?.includes(finalizer) ?? false;

/** Whether a live object lacks the finalizer, because it predates the admission plugin or a user removed it. */
export const lacksProtection = (object: KubernetesObject, finalizer: string): boolean =>
  !object.metadata.deletionTimestamp && !hasFinalizer(object, finalizer);

/** Whether this finalizer is blocking the object's deletion. */
export const awaitsRelease = (object: KubernetesObject, finalizer: string): boolean =>
  object.metadata.deletionTimestamp !== undefined && hasFinalizer(object, finalizer);

const withFinalizers = <T extends KubernetesObject>(object: T, finalizers: string[]): T => ({
  ...object,
  metadata: { ...object.metadata, finalizers },
});

/**
 * Adds a missing finalizer, or removes it from a terminating object that is unused. `isUsed` is called only for
 * terminating objects. Ignores NotFound.
 */
export async function keepProtection<T extends KubernetesObject>(
  client: RestClient,
  resource: Resource<T>,
  object: T,
  finalizer: string,
  isUsed: () => boolean | Promise<boolean>,
  context: ReconcileContext,
): Promise<void> {
  const { finalizers = [] } = object.metadata;
  const missing = lacksProtection(object, finalizer);
  const canRelease = awaitsRelease(object, finalizer) && !(await isUsed());
  if (!missing && !canRelease) return;
  const next = missing ? [...finalizers, finalizer] : finalizers.filter((each) => each !== finalizer);
  await context.plan({ subject: referenceTo(object), intent: { type: missing ? 'protect' : 'unprotect' } });
  await client.update(resource, withFinalizers(object, next), { trace: context.trace }).catch(ignoreNotFound);
}
