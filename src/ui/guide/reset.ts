// Clears page state tied to a deleted cluster: revisions, history, and the state of lessons. Progress stays.

import { removeStored, storedKeys } from '../../cluster/storage/index.ts';

export function clearClusterState(): void {
  // Revisions restart in the new etcd.
  for (const key of ['guide-away', 'etcd', 'rewind', 'seed']) removeStored(key);
  for (const key of storedKeys('lesson-state/')) removeStored(key);
}
