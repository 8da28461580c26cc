// Deletes old Revisions that no Route refers to, according to config-gc.

import { isControlledBy } from '../../../kubernetes/client/index.ts';
import { isObserved } from '../api/conditions.ts';
import { annotationKeys, labelKeys } from '../api/names.ts';
import { configurations, revisions } from '../api/resources.ts';
import type { Configuration, Revision } from '../api/types.ts';
import type { Config } from '../config/config.ts';
import { addReconciler, generationOf, labelKey, type ServingContext } from './reconciler.ts';

const maxRequeueMs = 3_600_000;

const created = ({ metadata }: Revision) => Date.parse(metadata.creationTimestamp ?? '');
const lastActive = (revision: Revision) =>
  Date.parse(revision.metadata.annotations?.[annotationKeys.routingStateModified] ?? '') || created(revision);

const isInReserve = ({ metadata }: Revision) => metadata.labels?.[labelKeys.routingState] === 'reserve';

const isProtected = ({ metadata }: Revision, { status }: Configuration) =>
  metadata.annotations?.[annotationKeys.noGc]?.toLowerCase() === 'true' ||
  [status?.latestCreatedRevisionName, status?.latestReadyRevisionName].includes(metadata.name);

/** When both retention periods have ended. If both are disabled, age is no reason for deletion. */
function expiry(revision: Revision, { gc }: Config): number {
  const { 'retain-since-create-time': sinceCreate, 'retain-since-last-active-time': sinceActive } = gc;
  if (sinceCreate === undefined && sinceActive === undefined) return Infinity;
  return Math.max(created(revision) + (sinceCreate ?? 0), lastActive(revision) + (sinceActive ?? 0));
}

export function addGcController(serving: ServingContext): void {
  const { env, config } = serving;
  const informer = serving.informers.of(revisions);
  const configurationKey = labelKey(labelKeys.configuration);

  addReconciler(serving, 'revision-gc-controller', configurations, async (configuration, { remove }) => {
    if (!isObserved(configuration)) return {};
    const { 'min-non-active-revisions': min, 'max-non-active-revisions': max = Infinity } = config.gc;
    const newestFirst = informer.lister
      .list(configuration.metadata.namespace)
      .filter(({ metadata }) => isControlledBy(metadata, configuration) && !metadata.deletionTimestamp)
      .filter((revision) => isInReserve(revision) && !isProtected(revision, configuration))
      .sort((a, b) => lastActive(b) - lastActive(a) || generationOf(b) - generationOf(a));
    let wait = Infinity;
    for (const [index, revision] of [...newestFirst.entries()].slice(min)) {
      const remaining = expiry(revision, config) - env.clock.now();
      if (index >= max) await remove(revisions, revision, 'RevisionLimit', max);
      else if (remaining <= 0) await remove(revisions, revision, 'RetentionEnded');
      else wait = Math.min(wait, remaining);
    }
    return wait === Infinity ? {} : { requeueAfterMs: Math.min(wait, maxRequeueMs) };
  }).watch(informer, (revision) => (isInReserve(revision) ? configurationKey(revision) : []));
}
