// What Knative's reconcilers share: each is given an existing object, writes its children, and then its status.

import type { DeleteReason } from '../../../base/env/intent.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { ObjectMeta } from '../../../kubernetes/api/generated/types.ts';
import { createMergePatch } from '../../../kubernetes/api/patch/index.ts';
import { semanticEqual } from '../../../kubernetes/client/equality.ts';
import {
  ApiError,
  configMaps,
  type Draft,
  isAlreadyExists,
  isConflict,
  isNotFound,
  type KubernetesObject,
  keyOf,
  namespacedKey,
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
  referenceTo,
  type SharedInformer,
} from '../../../kubernetes/client/index.ts';
import { ensureOwned, NotOwnedError } from '../../shared/owned.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { conditionOf, failed, isObserved, nextConditions, pending, type State } from '../api/conditions.ts';
import { annotationKeys, labelKeys, systemNamespace } from '../api/names.ts';
import type { KnativeObject } from '../api/types.ts';
import type { Config } from '../config/config.ts';

export type ServingContext = AddonContext & { config: Config };

const staleCacheRetryMs = 1000;
const childErrorRetryMs = 10_000;

/** Keys that describe one object, and are not copied to its children. */
const ownKeys = [
  'kubectl.kubernetes.io/last-applied-configuration',
  'drydock.dev/desired-hash',
  annotationKeys.routes,
  annotationKeys.routingStateModified,
  labelKeys.routingState,
];

const inheritable = (map: Record<string, string> = {}) =>
  Object.fromEntries(Object.entries(map).filter(([key]) => !ownKeys.includes(key)));

/** The metadata of a child: its parent's labels and annotations, with additions. */
export const childMetadata = (
  { metadata }: KubernetesObject,
  labels: Record<string, string>,
  annotations: Record<string, string> = {},
): ObjectMeta => ({
  name: metadata.name,
  namespace: metadata.namespace,
  labels: { ...inheritable(metadata.labels), ...labels },
  annotations: { ...inheritable(metadata.annotations), ...annotations },
});

/** For `watch`: the object in the same namespace that a label names. */
export const labelKey =
  (label: string) =>
  ({ metadata: { namespace, labels } }: KubernetesObject) =>
    labels?.[label] ? [namespacedKey(namespace, labels[label])] : [];

export const generationOf = (revision: KubernetesObject) =>
  Number(revision.metadata.labels?.[labelKeys.configurationGeneration]);

/** A child's Ready condition, or `stale` while that describes an older spec. */
export const readinessOf = (child: KnativeObject, stale: State): State =>
  isObserved(child) ? (conditionOf(child) ?? pending()) : stale;

/** Writes a status if it has changed. Its plan says what happens to Ready. */
export async function writeStatus<T extends KnativeObject>(
  { env, client }: AddonContext,
  { plan, trace }: ReconcileContext,
  of: Resource<T>,
  object: T,
  { fields, dependents, informational }: StatusUpdate<T>,
): Promise<void> {
  const conditions = nextConditions(object, env.clock.now(), dependents, informational);
  const next = {
    ...object,
    status: { ...object.status, ...fields, conditions, observedGeneration: object.metadata.generation },
  };
  if (semanticEqual(object.status, next.status)) return;
  const summary = (state?: State) => `${state?.status}${state?.reason ? ` (${state.reason})` : ''}`;
  const [before, after] = [summary(conditionOf(object)), summary(conditionOf(next))];
  await plan({
    subject: referenceTo(object),
    saw: Object.fromEntries(
      Object.entries({ ...dependents, ...informational }).map(([type, state]) => [type, summary(state)]),
    ),
    intent: before === after ? { type: 'updateStatus' } : { type: 'markReady', status: after },
  });
  await client.updateStatus(of, next, { trace });
}

interface StatusUpdate<T extends KnativeObject> {
  fields?: T['status'];
  dependents: Record<string, State>;
  informational?: Record<string, State>;
}

/** A child cannot be written, for a reason that belongs in its parent's conditions. */
class ChildError extends Error {
  readonly conditions: Record<string, State>;

  constructor(type: string, state: State) {
    super(state.message);
    this.conditions = { [type]: state };
  }
}

interface ChildOptions {
  /** The parent's condition that reports a failure. */
  condition: string;
  /** Keeps labels and annotations that others have added. */
  merge?: boolean;
  preserve?: string[];
  /** The text that follows "update Ingress hello" in the description of the plan. */
  purpose?: string;
}

export interface Reconciliation<T extends KnativeObject> extends ReconcileContext {
  ensure<C extends KubernetesObject>(informer: SharedInformer<C>, desired: Draft<C>, options: ChildOptions): Promise<C>;
  remove(of: Resource, child: KubernetesObject, reason: DeleteReason, limit?: number): Promise<void>;
  setStatus(update: StatusUpdate<T>): Promise<void>;
}

function reconciliation<T extends KnativeObject>(
  addon: AddonContext,
  context: ReconcileContext,
  of: Resource<T>,
  object: T,
): Reconciliation<T> {
  const { client, recorder } = addon;
  const { plan, trace } = context;
  const subject = referenceTo(object);

  async function pruneMetadata<C extends KubernetesObject>(
    resource: Resource<C>,
    child: C,
    desired: Partial<ObjectMeta>,
  ) {
    const inherited = ({ labels, annotations }: Partial<ObjectMeta>) => ({
      labels: inheritable(labels),
      annotations: inheritable(annotations),
    });
    if (semanticEqual(inherited(child.metadata), inherited(desired))) return child;
    await plan({ subject, intent: { type: 'updateMetadata', kind: resource.kind, name: child.metadata.name } });
    const metadata = createMergePatch(inherited(child.metadata), inherited(desired));
    return client.patch(resource, child.metadata, 'application/merge-patch+json', { metadata }, { trace });
  }

  return {
    ...context,
    setStatus: (update) => writeStatus(addon, context, of, object, update),
    async ensure(informer, desired, { condition, merge, preserve, purpose }) {
      const { namespace, name = '' } = desired.metadata;
      const label = `${informer.resource.kind} "${name}"`;
      const existed = informer.lister.get(namespace, name);
      try {
        const child = await ensureOwned(client, context, object, informer, desired, preserve, purpose);
        if (!existed) recorder.event(object, 'Normal', 'Created', `Created ${label}`, { trace });
        return merge ? child : await pruneMetadata(informer.resource, child, desired.metadata);
      } catch (error) {
        if (error instanceof NotOwnedError)
          throw new ChildError(condition, failed('NotOwned', `There is an existing ${label} that we do not own.`));
        if (!isRejection(error)) throw error;
        const [reason, verb] = existed ? ['UpdateFailed', 'update'] : ['CreationFailed', 'create'];
        throw new ChildError(condition, failed(reason, `Failed to ${verb} ${label}: ${messageOf(error)}`));
      }
    },
    async remove(resource, { metadata }, reason, limit) {
      await plan({ subject, intent: { type: 'delete', kind: resource.kind, name: metadata.name, reason, limit } });
      await client.delete(
        resource,
        metadata,
        { preconditions: { resourceVersion: metadata.resourceVersion } },
        { trace },
      );
    },
  };
}

/** Whether the API server refused the object itself, as opposed to a race or an outage. */
export const isRejection = (error: unknown) => error instanceof ApiError && [400, 403, 422].includes(error.code);

/** Registers a controller for a kind. It also reconciles every object when the configuration changes. */
export function addReconciler<T extends KnativeObject>(
  addon: AddonContext,
  name: string,
  of: Resource<T>,
  reconcile: (object: T, run: Reconciliation<T>) => Promise<ReconcileResult> | Promise<void>,
) {
  const informer = addon.informers.of(of);
  return addon
    .controller(name, async (key, context) => {
      const object = informer.lister.getByKey(key);
      if (!object || object.metadata.deletionTimestamp) return;
      const run = reconciliation(addon, context, of, object);
      try {
        return await reconcile(object, run);
      } catch (error) {
        // The cache is behind.
        if (isNotFound(error) || isAlreadyExists(error)) return { requeueAfterMs: staleCacheRetryMs };
        if (!isConflict(error)) addon.recorder.event(object, 'Warning', 'InternalError', messageOf(error));
        if (!(error instanceof ChildError)) throw error;
        await run.setStatus({ dependents: error.conditions });
        return { requeueAfterMs: childErrorRetryMs };
      }
    })
    .watch(informer)
    .watch(addon.informers.of(configMaps, { namespace: systemNamespace }), () => informer.lister.list().map(keyOf));
}
