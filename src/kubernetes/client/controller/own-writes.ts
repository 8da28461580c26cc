// Tracks each key's last write until the controller's informer observes it. Upstream: pkg/controller/util/consistency.
//
// Invariant: a reconcile waits until the cache has the controller's own last write, since an older object would at best
// cause a conflict. The informer's handler enqueues the key when that write arrives.

import { keyOf, revisionOf } from '../cache/keys.ts';
import type { KubernetesObject } from '../resources.ts';

export class OwnWrites {
  readonly #revisions = new Map<string, number>();

  /** Records the server's response to a write. */
  note(written: KubernetesObject): void {
    this.#revisions.set(keyOf(written), revisionOf(written));
  }

  /** Whether the informer's `cached` object is older than the last write. */
  awaited(key: string, cached: KubernetesObject | undefined): boolean {
    const written = this.#revisions.get(key);
    if (written === undefined) return false;
    if (cached && revisionOf(cached) < written) return true;
    this.#revisions.delete(key);
    return false;
  }
}
