// Rewrites every object of a resource in the current storage version, using no-op patches. Upstream:
// pkg/controller/storageversionmigrator.
// Invariants: Succeeded is set, and old versions are removed from status.storedVersions, only after a full pass with an
// unchanged CRD; an interrupted pass restarts, which is safe because migrated objects are not written again.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { TraceContext } from '../../../base/env/trace.ts';
import { since } from '../../../base/lib/async/date-steps.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type {
  Condition,
  CustomResourceDefinition,
  V1beta1StorageVersionMigration as Migration,
} from '../../api/generated/types.ts';
import { findCondition, setCondition } from '../../client/conditions.ts';
import {
  ApiError,
  customResourceDefinitions,
  isConflict,
  isNotFound,
  type ReconcileContext,
  type ReconcileResult,
  type Resource,
  referenceTo,
  storageVersionMigrations,
  WorkQueue,
} from '../../client/index.ts';
import type { InitController } from '../shared/context.ts';

const name = 'storage-version-migrator-controller';
const pageSize = 500;
/** How long to wait for a resource to appear in discovery; its CRD may have been part of the same apply. */
const discoveryMs = 60_000;
/** The delay before another pass, if the CRD changed during this one. */
const restartDelayMs = 1000;
/** Bad Request, Forbidden, Method Not Allowed, Content Too Large and Unprocessable Content. */
const nonRetryableCodes = [400, 403, 405, 413, 422];

const reasons = {
  Running: 'StorageVersionMigrationInProgress',
  Succeeded: 'StorageVersionMigrationSucceeded',
  Failed: 'StorageVersionMigrationFailed',
};

const isOver = ({ status }: Migration) =>
  ['Succeeded', 'Failed'].some((type) => findCondition(status?.conditions, type)?.status === 'True');

/** Whether the error is not retryable. */
const isFinal = (error: unknown) => error instanceof ApiError && nonRetryableCodes.includes(error.code);

export const initStorageVersionMigrator: InitController = ({
  env,
  client,
  informers,
  discovery,
  config,
  controller,
}) => {
  const queue = new WorkQueue({ clock: env.clock });
  const informer = informers.of(storageVersionMigrations);
  informer.addHandler({
    onAdd(migration) {
      if (!isOver(migration)) queue.addObject(migration);
    },
  });

  const served = discovery();
  served.subscribe(() => {
    for (const migration of informer.lister.list()) if (!isOver(migration)) queue.addObject(migration);
  });

  async function report(
    migration: Migration,
    state: keyof typeof reasons,
    { trace, message = '', resourceVersion }: { trace: TraceContext; message?: string; resourceVersion?: string },
  ): Promise<Migration> {
    const now = rfc3339(env.clock.now());
    const set = (conditions: Condition[] | undefined, type: keyof typeof reasons) => {
      const isCurrent = type === state;
      const condition = {
        type,
        status: isCurrent ? 'True' : 'False',
        reason: reasons[type],
        message: isCurrent ? message : '',
      };
      return setCondition(conditions, { ...condition, lastTransitionTime: now }, now);
    };
    const old = migration.status;
    // An existing Running condition is kept, and becomes False when the migration ends.
    const withRunning = findCondition(old?.conditions, 'Running') ? set(old?.conditions, 'Running') : [];
    const conditions = set(withRunning, state);
    const status = { ...(resourceVersion && { resourceVersion }), ...old, conditions };
    if (JSON.stringify(status) === JSON.stringify(old)) return migration;
    return client.updateStatus(storageVersionMigrations, { ...migration, status }, { trace });
  }

  async function rewriteAll(resource: Resource, trace: TraceContext): Promise<void> {
    let next: string | undefined;
    do {
      const options = { trace, metadataOnly: true, limit: pageSize, ...(next && { continue: next }) };
      const { items, metadata } = await client.list(resource, '', options);
      for (const { metadata: object } of items) {
        const noOpPatch = { metadata: { resourceVersion: object.resourceVersion } };
        // A concurrent update or deletion makes migrating the object unnecessary.
        await client.patch(resource, object, 'application/merge-patch+json', noOpPatch, { trace }).catch((error) => {
          if (!isConflict(error) && !isNotFound(error)) throw error;
        });
      }
      next = metadata.continue;
    } while (next);
  }

  const definitionOf = ({ group, resource }: Resource, trace: TraceContext) =>
    client
      .get(customResourceDefinitions, { name: `${resource}.${group}` }, { trace })
      .catch((error): CustomResourceDefinition | undefined => {
        if (isNotFound(error)) return undefined;
        throw error;
      });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const { trace } = context;
    if (!informer.lister.getByKey(key)) return {};
    // A live read, because the cache may not reflect our last status update.
    let migration = await client.get(storageVersionMigrations, { name: key }, { trace });
    if (isOver(migration)) return {};
    const { group = '', resource: plural } = migration.spec.resource;
    const wanted = group ? `${plural}.${group}` : plural;
    await served.refreshed();
    const resource = served.resources.find((each) => each.group === group && each.resource === plural);
    const waitMs = discoveryMs - since(env.clock, Date.parse(migration.metadata.creationTimestamp ?? ''));
    if (!resource && waitMs > 0) return { requeueAfterMs: waitMs };
    if (!resource || !['list', 'patch', 'update'].every((verb) => resource.verbs.includes(verb))) {
      const message = resource
        ? `resource "${wanted}" does not support discovery operations: list, patch, update`
        : `resource "${wanted}" does not exist in discovery`;
      await report(migration, 'Failed', { trace, message });
      return {};
    }

    await context.plan({ subject: referenceTo(migration), intent: { type: 'migrate', resource: wanted } });
    const before = await definitionOf(resource, trace);
    try {
      if (!migration.status?.resourceVersion) {
        const { resourceVersion } = (await client.list(resource, '', { trace, metadataOnly: true, limit: 1 })).metadata;
        migration = await report(migration, 'Running', { trace, resourceVersion });
      }
      await rewriteAll(resource, trace);
    } catch (error) {
      if (isConflict(error)) throw error;
      await report(migration, isFinal(error) ? 'Failed' : 'Running', { trace, message: messageOf(error) });
      if (isFinal(error)) return {};
      throw error;
    }
    const after = before && (await definitionOf(resource, trace));
    if (after && after.metadata.generation !== before?.metadata.generation) return { requeueAfterMs: restartDelayMs };
    if (after?.status?.storedVersions && after.status.storedVersions.length > 1) {
      const storedVersions = after.spec.versions.filter(({ storage }) => storage).map((version) => version.name);
      await client.updateStatus(
        customResourceDefinitions,
        { ...after, status: { ...after.status, storedVersions } },
        { trace },
      );
    }
    await report(migration, 'Succeeded', { trace });
    return {};
  }

  return controller(name, { queue, reconcile, workers: config.workers });
};
