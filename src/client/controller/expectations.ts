// Tracks the creations and deletions that a controller's informer has not yet observed. Upstream: pkg/controller
// UIDTrackingControllerExpectations.
//
// Invariants: while a key has pending expectations, the controller must not act on its stale cache. They expire after 5
// minutes, so a lost event cannot block it forever. A deletion counts once, however often it is observed. A deleted
// owner's expectations do not block a new owner of the same name.

import type { Clock } from '../../env/clock.ts';
import { monotonic } from '../../lib/async/date-steps.ts';
import { keyOf } from '../cache/keys.ts';
import type { KubernetesObject } from '../resources.ts';

const expireAfterMs = 5 * 60_000;

interface Expectation {
  /** The UID of the owner. */
  uid: string | undefined;
  creations: number;
  deletions: Set<string>;
  setAt: number;
}

export class Expectations {
  readonly #clock: Clock;
  readonly #byKey = new Map<string, Expectation>();

  constructor(clock: Clock) {
    this.#clock = clock;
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
    this.#byKey.set(keyOf(owner), { uid, creations, deletions: new Set(deletions), setAt: monotonic(this.#clock) });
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
    const expectation = this.#byKey.get(keyOf(owner));
    if (!expectation || expectation.uid !== owner.metadata.uid) return true;
    if (expectation.creations === 0 && expectation.deletions.size === 0) return true;
    return monotonic(this.#clock) - expectation.setAt > expireAfterMs;
  }

  /** The requeue delay in ms for a waiting owner. An object created and deleted between watches produces no event. */
  expiresIn(owner: KubernetesObject): number | undefined {
    if (this.satisfied(owner)) return undefined;
    const setAt = this.#byKey.get(keyOf(owner))?.setAt;
    // The extra millisecond puts the requeue after the expiry.
    return setAt === undefined ? undefined : setAt + expireAfterMs + 1 - monotonic(this.#clock);
  }

  /** Call when the owner has been deleted. */
  delete(key: string): void {
    this.#byKey.delete(key);
  }
}
