// The writes of a typical reconcile: create or update an owned object, and update a status. Each passes the
// `reconcile` gate first, and does nothing if the object is up to date.

import { containsFields, hashOf, semanticEqual } from '../../kubernetes/client/equality.ts';
import {
  type Draft,
  isAlreadyExists,
  isControlledBy,
  type KubernetesObject,
  type ReconcileContext,
  type Resource,
  type RestClient,
  referenceTo,
  type SharedInformer,
} from '../../kubernetes/client/index.ts';

/** Detects fields that are no longer desired, which a comparison cannot tell from the server's defaults. */
const hashAnnotation = 'drydock.dev/desired-hash';

/** The name is taken by an object with another controller, or none. */
export class NotOwnedError extends Error {}

/**
 * Creates `desired` with `owner` as its controller, or updates it if it differs. An update replaces top-level fields
 * such as `spec`, and merges labels and annotations.
 * @param preserve fields of `spec` that are set only on creation, because others manage them: `replicas`
 * @param purpose completes the step's description in the trace
 */
export async function ensureOwned<T extends KubernetesObject>(
  client: RestClient,
  { plan, trace }: ReconcileContext,
  owner: KubernetesObject,
  { resource, lister }: SharedInformer<T>,
  desired: Draft<T>,
  preserve: readonly string[] = [],
  purpose?: string,
): Promise<T> {
  const { namespace = '', name = '', labels } = desired.metadata;
  const specOf = (object: object) => (object as { spec?: Record<string, unknown> }).spec;
  /** `desired`, with the preserved fields taken from `source`. */
  function preserving(source: object): Draft<T> {
    if (preserve.length === 0) return desired;
    const preserved = Object.fromEntries(preserve.map((key) => [key, specOf(source)?.[key]]));
    return { ...desired, spec: { ...specOf(desired), ...preserved } };
  }
  // An empty source keeps the values of the preserved fields out of the hash.
  const hash = hashOf(preserving({}));
  const annotations = { ...desired.metadata.annotations, [hashAnnotation]: hash };
  const subject = referenceTo(owner);
  let current = lister.get(namespace, name);
  if (!current) {
    const { apiVersion = '', kind, uid = '' } = subject;
    const ownerReferences = [{ apiVersion, kind, name: subject.name, uid, controller: true, blockOwnerDeletion: true }];
    await plan({ subject, intent: { type: 'create', kind: resource.kind, name, purpose } });
    try {
      const metadata = { ...desired.metadata, annotations, ownerReferences };
      return await client.create(resource, { ...desired, metadata }, { trace });
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      current = await client.get(resource, { namespace, name });
    }
  }
  if (!isControlledBy(current.metadata, owner))
    throw new NotOwnedError(`${subject.kind} "${subject.name}" does not own ${resource.kind} "${name}"`);
  const next = preserving(current);
  if (current.metadata.annotations?.[hashAnnotation] === hash && containsFields(current, next)) return current;
  await plan({ subject, intent: { type: 'update', kind: resource.kind, name, purpose } });
  const metadata = {
    ...current.metadata,
    labels: { ...current.metadata.labels, ...labels },
    annotations: { ...current.metadata.annotations, ...annotations },
  };
  return client.update(resource, { ...current, ...next, metadata }, { trace });
}

export async function ensureStatus<T extends KubernetesObject & { status?: unknown }>(
  client: RestClient,
  { plan, trace }: ReconcileContext,
  of: Resource<T>,
  object: T,
  status: T['status'],
): Promise<T> {
  if (semanticEqual(object.status, status)) return object;
  await plan({ subject: referenceTo(object), intent: { type: 'updateStatus' } });
  return client.updateStatus(of, { ...object, status }, { trace });
}
