// The last write of each key that a controller's informer has yet to bring back. Upstream: pkg/controller/util/consistency.
//
// Invariant: a look at an object older than one's own last write of it ends in a conflict at best: it waits until the informer has delivered that write, whose
// handler queues the key.

import { keyOf, revisionOf } from '../cache/keys.ts';
import type { KubernetesObject } from '../resources.ts';

export class OwnWrites {
  readonly #revisions = new Map<string, number>();

  /** Takes what the server answered to a write. */
  note(written: KubernetesObject): void {
    this.#revisions.set(keyOf(written), revisionOf(written));
  }

  /** Whether `cached`, what the informer has of this key, is older than the last write. */
  awaited(key: string, cached: KubernetesObject | undefined): boolean {
    const written = this.#revisions.get(key);
    if (written === undefined) return false;
    if (cached && revisionOf(cached) < written) return true;
    this.#revisions.delete(key);
    return false;
  }
}
