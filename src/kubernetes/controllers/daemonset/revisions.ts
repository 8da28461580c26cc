// A DaemonSet's ControllerRevisions. Upstream: pkg/controller/daemon/update.go constructHistory, snapshot,
// cleanupHistory.
// Invariants: one revision per template; the current one has the highest number; revisions in use by pods are kept.

import type { ControllerRevision, DaemonSet, Pod } from '../../api/generated/types.ts';
import {
  controllerRevisions,
  daemonSets,
  ignoreNotFound,
  isAlreadyExists,
  newControllerRef,
  pods,
  type ReconcileContext,
  type RestClient,
  referenceTo,
} from '../../client/index.ts';
import { computeHash } from '../shared/hash.ts';
import { isRevisionOf, nextRevision, revisionData, revisionHashLabel } from '../shared/revision-history.ts';

export interface History {
  current: ControllerRevision;
  /** Oldest first. */
  old: ControllerRevision[];
}

export const hashOf = ({ metadata }: ControllerRevision): string =>
  metadata.labels?.[revisionHashLabel] ?? metadata.name;

/**
 * Finds or creates the revision for the set's template, and gives it the highest number.
 * @param all the set's revisions, oldest first
 * @param ofSet the set's pods; those of a duplicate revision are relabelled when it is deleted
 */
export async function syncHistory(
  client: RestClient,
  set: DaemonSet,
  all: readonly ControllerRevision[],
  ofSet: readonly Pod[],
  context: ReconcileContext,
): Promise<History> {
  const { trace } = context;
  const equal = all.filter((each) => isRevisionOf(each, set.spec.template));
  const old = all.filter((each) => !equal.includes(each));
  const number = nextRevision(old.at(-1));
  let current = equal.at(-1);
  if (!current) return { current: await snapshot(client, set, number, context), old };
  for (const duplicate of equal.slice(0, -1)) {
    for (const pod of ofSet) {
      if (pod.metadata.labels?.[revisionHashLabel] !== hashOf(duplicate)) continue;
      const patch = { metadata: { labels: { [revisionHashLabel]: hashOf(current) } } };
      await client.patch(pods, pod.metadata, 'application/merge-patch+json', patch, { trace });
    }
    await client.delete(controllerRevisions, duplicate.metadata, {}, { trace });
  }
  if (current.revision < number) {
    current = await client.update(controllerRevisions, { ...current, revision: number }, { trace });
  }
  return { current, old };
}

async function snapshot(
  client: RestClient,
  set: DaemonSet,
  revision: number,
  context: ReconcileContext,
): Promise<ControllerRevision> {
  const { trace } = context;
  const { namespace, annotations } = set.metadata;
  const hash = computeHash(set.spec.template, set.status?.collisionCount);
  const name = `${set.metadata.name}-${hash}`;
  await context.plan({
    subject: referenceTo(set),
    saw: { revision },
    intent: { type: 'create', kind: 'ControllerRevision', name },
  });
  try {
    return await client.create(
      controllerRevisions,
      {
        metadata: {
          name,
          namespace,
          labels: { ...set.spec.template.metadata?.labels, [revisionHashLabel]: hash },
          ...(annotations ? { annotations } : {}),
          ownerReferences: [newControllerRef(set, daemonSets)],
        },
        data: revisionData(set.spec.template),
        revision,
      },
      { trace },
    );
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
    // Either the cache missed our own revision, or the hash collided and the retry needs a new one.
    const taken = await client.get(controllerRevisions, { namespace, name }, { trace });
    if (isRevisionOf(taken, set.spec.template)) return taken;
    const collisionCount = (set.status?.collisionCount ?? 0) + 1;
    await client.updateStatus(daemonSets, { ...set, status: { ...set.status!, collisionCount } }, { trace });
    throw error;
  }
}

/** Deletes the oldest unused revisions beyond revisionHistoryLimit. */
export async function cleanupHistory(
  client: RestClient,
  set: DaemonSet,
  old: readonly ControllerRevision[],
  ofSet: readonly Pod[],
  { trace }: ReconcileContext,
): Promise<void> {
  const live = new Set(ofSet.map(({ metadata }) => metadata.labels?.[revisionHashLabel]));
  let excess = old.length - (set.spec.revisionHistoryLimit ?? 10);
  for (const revision of old) {
    if (excess <= 0) return;
    if (live.has(hashOf(revision))) continue;
    await client.delete(controllerRevisions, revision.metadata, {}, { trace }).catch(ignoreNotFound);
    excess--;
  }
}
