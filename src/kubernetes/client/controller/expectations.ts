// Tracks the creations and deletions that a controller's informer has not yet observed. Upstream: pkg/controller
// UIDTrackingControllerExpectations, and pkg/controller/util/consistency.
//
// Invariants: while a key has pending expectations, the controller must not act on its stale cache. They expire after 5
// minutes, so a lost event cannot block it forever, but not before the cache has reached the revision of the last
// creation. A deletion counts once, however often it is observed. A deleted owner's expectations do not block a new
// owner of the same name.

import type { Clock } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { keyOf, revisionOf } from '../cache/keys.ts';
import type { KubernetesObject } from '../resources.ts';

const expireAfterMs = 5 * 60_000;
/** A bookmark or a relist can advance the cache without any event for the owner. */
const recheckMs = 5000;

/** The informer of the objects that are created. */
interface Cache {
  readonly lastSyncResourceVersion: string;
}

interface Expectation {
  /** The UID of the owner. */
  uid: string | undefined;
  creations: number;
  deletions: Set<string>;
  setAt: number;
  /** Of the last creation, until the cache has been seen to reach it. */
  revision: number;
}

export class Expectations {
  readonly #clock: Clock;
  readonly #cache: Cache;
  readonly #byKey = new Map<string, Expectation>();

  constructor(clock: Clock, cache: Cache) {
    this.#clock = clock;
    this.#cache = cache;
  }

  /**
   * Call before creating `count` objects. Replaces the owner's earlier expectations, which must have been satisfied.
   */
  expectCreations(owner: KubernetesObject, count: number): void {
    this.expect(owner, count, []);
  }

  /** Call before deleting objects, identified by any unique strings. */
  expectDeletions(owner: KubernetesObject, objects: Iterable<string>): void {
    this.expect(owner, 0, objects);
  }

  /** Call before creating and deleting in one reconcile. */
  expect(owner: KubernetesObject, creations: number, deletions: Iterable<string>): void {
    const { uid } = owner.metadata;
    const setAt = monotonic(this.#clock);
    this.#byKey.set(keyOf(owner), { uid, creations, deletions: new Set(deletions), setAt, revision: 0 });
  }

  /** Records the server's response to an expected creation. */
  created(owner: KubernetesObject, object: KubernetesObject): void {
    const expectation = this.#byKey.get(keyOf(owner));
    if (expectation) expectation.revision = Math.max(expectation.revision, revisionOf(object));
  }

  /** The informer observed a creation, or the request failed. */
  creationObserved(key: string): void {
    const expectation = this.#byKey.get(key);
    if (expectation && expectation.creations > 0) expectation.creations--;
  }

  /** The informer observed a deletion, or the request failed. */
  deletionObserved(key: string, object: string): void {
    this.#byKey.get(key)?.deletions.delete(object);
  }

  /** Whether the controller may act on its cache: the expectations are fulfilled, expired or absent. */
  satisfied(owner: KubernetesObject): boolean {
    return this.expiresIn(owner) === undefined;
  }

  /** The requeue delay in ms for a waiting owner. An object created and deleted between watches produces no event. */
  expiresIn(owner: KubernetesObject): number | undefined {
    const expectation = this.#byKey.get(keyOf(owner));
    if (!expectation || expectation.uid !== owner.metadata.uid) return undefined;
    const isPending = expectation.creations > 0 || expectation.deletions.size > 0;
    const leftMs = expectation.setAt + expireAfterMs - monotonic(this.#clock);
    // The extra millisecond puts the requeue after the expiry.
    if (isPending && leftMs >= 0) return leftMs + 1;
    if (expectation.revision > Number(this.#cache.lastSyncResourceVersion)) return recheckMs;
    // A later restore of etcd lowers the revisions, which must not block the owner.
    expectation.revision = 0;
    return undefined;
  }

  /** Call when the owner has been deleted. */
  delete(key: string): void {
    this.#byKey.delete(key);
  }
}
