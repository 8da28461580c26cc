// What a controller has done but not yet seen come back through its informer. Upstream: pkg/controller UIDTrackingControllerExpectations.
//
// Invariants: while creations or deletions of a key are outstanding, the controller must not act on its (stale) cache again; expectations that are not met
// within 5 minutes expire, so a lost event cannot block for ever. A deletion counts once, however often it is observed. What was expected of an owner that is
// gone does not hold up its successor of that name.

import type { Clock } from '../../env/clock.ts';
import { keyOf } from '../cache/keys.ts';
import type { KubernetesObject } from '../resources.ts';

const expireAfterMs = 5 * 60_000;

interface Expectation {
  /** Of the owner. */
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

  /** Before creating `count` objects for this owner. Replaces earlier expectations (which were satisfied, or nobody would create). */
  expectCreations(owner: KubernetesObject, count: number): void {
    this.expect(owner, count, []);
  }

  /** Before deleting objects, named by any string that is unique to them. */
  expectDeletions(owner: KubernetesObject, objects: Iterable<string>): void {
    this.expect(owner, 0, objects);
  }

  /** Before doing both at once. */
  expect(owner: KubernetesObject, creations: number, deletions: Iterable<string>): void {
    const { uid } = owner.metadata;
    this.#byKey.set(keyOf(owner), { uid, creations, deletions: new Set(deletions), setAt: this.#clock.now() });
  }

  /** An informer saw a creation, or a create failed and will not come. */
  creationObserved(key: string): void {
    const expectation = this.#byKey.get(key);
    if (expectation && expectation.creations > 0) expectation.creations--;
  }

  /** An informer saw the object go, or the delete failed. */
  deletionObserved(key: string, object: string): void {
    this.#byKey.get(key)?.deletions.delete(object);
  }

  /** Whether the controller may act on its cache: all seen, or too long ago, or nothing was expected. */
  satisfied(owner: KubernetesObject): boolean {
    const expectation = this.#byKey.get(keyOf(owner));
    if (!expectation || expectation.uid !== owner.metadata.uid) return true;
    if (expectation.creations === 0 && expectation.deletions.size === 0) return true;
    return this.#clock.now() - expectation.setAt > expireAfterMs;
  }

  /** Ms after which to look again at an owner that waits: of an object that came and went while a watch was away, no event ever tells. */
  expiresIn(owner: KubernetesObject): number | undefined {
    const setAt = this.satisfied(owner) ? undefined : this.#byKey.get(keyOf(owner))?.setAt;
    return setAt === undefined ? undefined : setAt + expireAfterMs + 1 - this.#clock.now();
  }

  /** The owner with this key is gone. */
  delete(key: string): void {
    this.#byKey.delete(key);
  }
}
