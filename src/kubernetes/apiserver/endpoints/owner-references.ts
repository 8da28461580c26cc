// Deduplicates ownerReferences (handlers/rest.go, dedupOwnerReferencesAndAddWarning).

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { KubeObject } from '../object.ts';

/** Drops repeated owner references from the object, with a warning. `admitted`: mutating admission has run. */
export function dropDuplicateOwners({ metadata }: KubeObject, warnings: Set<string>, admitted: boolean): void {
  const { ownerReferences: given } = metadata;
  if (!given || given.length < 2) return;
  const isDuplicate = (owner: object, i: number) => given.slice(0, i).some((earlier) => deepEqual(earlier, owner));
  const unique = given.filter((owner, i) => !isDuplicate(owner, i));
  if (unique.length === given.length) return;
  const duplicates = given.filter(isDuplicate);
  metadata.ownerReferences = unique;
  const when = admitted ? ' after mutating admission happens' : '';
  warnings.add(
    `.metadata.ownerReferences contains duplicate entries${when}; API server dedups owner references in 1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: ${duplicates.map(({ uid }) => uid).join(', ')}`,
  );
}
