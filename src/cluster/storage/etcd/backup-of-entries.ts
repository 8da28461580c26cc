// Builds an etcd backup from keys and values alone, as for a replay of `whatif`.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { backupOf } from '../../../kubernetes/etcd/server/backup.ts';

/** An empty etcd has revision 1. */
const firstRevision = 2;

/** Each key gets a revision of its own. The backup has no history and no leases. */
export function backupOfEntries(entries: readonly { key: string; value: string }[]): string {
  const sorted = entries.toSorted((a, b) => compareStrings(a.key, b.key));
  const pairs = sorted.map(({ key, value }, index) => {
    const revision = firstRevision + index;
    return { key, value, createRevision: revision, modRevision: revision, version: 1, lease: '0' };
  });
  return backupOf(pairs.at(-1)?.modRevision ?? 1, pairs, []);
}
