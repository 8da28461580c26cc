// Clears page state tied to a deleted cluster: revisions, history, and the state of lessons. Progress stays.

import { upgradeProgress } from '../../cluster/storage/learner/progress.ts';
import { removeStored, storedKeys } from '../state/local-storage.ts';

export function clearClusterState(): void {
  // Revisions restart in the new etcd.
  for (const key of ['guide-away', 'etcd', 'rewind', 'seed']) removeStored(key);
  upgradeProgress();
  for (const key of storedKeys('lesson-state/')) removeStored(key);
}
