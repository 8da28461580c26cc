// A StatefulSet's current and update ControllerRevisions. Upstream: getStatefulSetRevisions, truncateHistory.
// Invariants: the template's revision has the highest number, so a rollback renumbers the old revision; revisions in
// use by pods are kept.

import type { ControllerRevision, Pod, StatefulSet } from '../../api/generated/types.ts';
import {
  controllerRevisions,
  ignoreNotFound,
  isAlreadyExists,
  newControllerRef,
  type ReconcileContext,
  type RestClient,
  referenceTo,
  statefulSets,
} from '../../client/index.ts';
import { hashRevisionData } from '../shared/hash.ts';
import { isRevisionOf, nextRevision, revisionData } from '../shared/revision-history.ts';
import { revisionOf } from './stateful-pod.ts';

const hashLabel = 'controller.kubernetes.io/hash';
const defaultRevisionHistoryLimit = 10;

export interface Revisions {
  current: ControllerRevision;
  update: ControllerRevision;
  collisionCount: number;
}

/** @param all the set's revisions, oldest first */
export async function syncRevisions(
  client: RestClient,
  set: StatefulSet,
  all: readonly ControllerRevision[],
  context: ReconcileContext,
): Promise<Revisions> {
  const { trace } = context;
  const { currentRevision, collisionCount = 0 } = set.status ?? {};
  const newest = all.at(-1);
  const number = nextRevision(newest);
  const matching = all.filter((each) => isRevisionOf(each, set.spec.template)).at(-1);
  const current = all.find(({ metadata }) => metadata.name === currentRevision);
  if (matching) {
    const update =
      matching === newest
        ? matching
        : await client.update(controllerRevisions, { ...matching, revision: number }, { trace });
    return { current: current ?? update, update, collisionCount };
  }
  const created = await create(client, set, number, collisionCount, context);
  return { current: current ?? created.update, ...created };
}

async function create(
  client: RestClient,
  set: StatefulSet,
  revision: number,
  collisions: number,
  context: ReconcileContext,
): Promise<Omit<Revisions, 'current'>> {
  const { trace } = context;
  const { namespace, annotations } = set.metadata;
  const data = revisionData(set.spec.template);
  await context.plan({
    subject: referenceTo(set),
    saw: { revision },
    intent: { type: 'create', kind: 'ControllerRevision' },
  });
  for (let collisionCount = collisions; ; collisionCount++) {
    const hash = hashRevisionData(data, collisionCount);
    const metadata = {
      name: `${set.metadata.name}-${hash}`,
      namespace,
      labels: { ...set.spec.template.metadata?.labels, [hashLabel]: hash },
      ...(annotations ? { annotations } : {}),
      ownerReferences: [newControllerRef(set, statefulSets)],
    };
    try {
      const update = await client.create(controllerRevisions, { metadata, data, revision }, { trace });
      return { update, collisionCount };
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      // Either the cache missed our own revision, or the hash collided.
      const taken = await client.get(controllerRevisions, metadata, { trace });
      if (isRevisionOf(taken, set.spec.template)) return { update: taken, collisionCount };
    }
  }
}

/** Deletes the oldest unused revisions beyond revisionHistoryLimit. */
export async function truncateHistory(
  client: RestClient,
  set: StatefulSet,
  all: readonly ControllerRevision[],
  { current, update }: Revisions,
  setPods: readonly Pod[],
  { trace }: ReconcileContext,
): Promise<void> {
  const limit = set.spec.revisionHistoryLimit ?? defaultRevisionHistoryLimit;
  if (limit < 0) return;
  const live = new Set([current.metadata.name, update.metadata.name, ...setPods.map(revisionOf)]);
  const history = all.filter(({ metadata }) => !live.has(metadata.name));
  for (const revision of history.slice(0, Math.max(0, history.length - limit))) {
    await client.delete(controllerRevisions, revision.metadata, {}, { trace }).catch(ignoreNotFound);
  }
}
