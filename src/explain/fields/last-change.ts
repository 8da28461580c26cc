// Finds the write that last changed a value. Revisions are scanned from newest to oldest, because a value can recur.

import type { TraceEvent } from '../../base/trace/event.ts';
import type { TraceLog } from '../../base/trace/log.ts';
import { formatDuration, type ObjectKey } from '../explanation.ts';

/** The maximum number of revisions read per lookup. */
const maxRevisions = 100;

export interface LastChange {
  sentence: string;
  /** The write, if the log reaches back to it. */
  event?: TraceEvent;
}

export interface LastChangeOptions {
  log: Pick<TraceLog, 'events'>;
  /** Cluster ms. */
  now: number;
  /** The value at a revision, or ''. Rejects if the revision was compacted. */
  valueAt(revision: number): Promise<string>;
}

/** @param revision the object's resourceVersion, at which the field has `value` */
export async function lastChange(
  { log, now, valueAt }: LastChangeOptions,
  { kind, namespace, name }: ObjectKey,
  revision: number,
  value: string,
): Promise<LastChange> {
  const revisionOf = ({ subject }: TraceEvent) => Number(subject?.resourceVersion);
  const writes = log
    .events({ gates: ['committed'], subject: { kind, name, ...(namespace ? { namespace } : {}) } })
    .filter((event) => revisionOf(event) <= revision)
    .sort((a, b) => revisionOf(b) - revisionOf(a))
    .slice(0, maxRevisions);

  let since: number | undefined;
  for (const event of writes) {
    const ago = `${formatDuration(now - event.time)} ago`;
    const replaced = event.detail.replaced;
    if (!replaced) return { sentence: `It has not changed since the ${kind} was created, ${ago}.`, event };
    const before = await valueAt(Number(replaced)).catch(() => undefined);
    if (before === undefined) break;
    if (before !== value) {
      return { sentence: before ? `It changed from ${before} to ${value}, ${ago}.` : `It was set ${ago}.`, event };
    }
    since = event.time;
  }

  if (since === undefined) return { sentence: 'The available history does not show when it was set.' };
  return { sentence: `It has not changed for at least ${formatDuration(now - since)}.` };
}
