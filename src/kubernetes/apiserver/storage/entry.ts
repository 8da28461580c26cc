// A stored object at one revision. Its JSON text is retained; the parsed form is lazy and weakly held.
//
// Invariant: entries are immutable. All readers share `object`, so use `copy()` to modify it.

import { type KubeObject, withResourceVersion } from '../object.ts';

export class Entry {
  readonly key: string;
  /** etcd's modRevision, which is the object's resourceVersion. */
  readonly revision: number;
  /** The stored text, without resourceVersion. */
  readonly value: string;
  /** Stored in an old version or with an old encryption key, so even a no-op update must write it. */
  readonly outdated: boolean;
  #parsed: WeakRef<KubeObject> | undefined;

  constructor(key: string, revision: number, value: string, parsed?: KubeObject, outdated = false) {
    this.key = key;
    this.revision = revision;
    this.value = value;
    this.outdated = outdated;
    if (parsed) this.#parsed = new WeakRef(parsed);
  }

  /** The same object at another revision, as sent in a DELETED event. */
  at(revision: number): Entry {
    return new Entry(this.key, revision, this.value);
  }

  /** The object as clients see it, in JSON. */
  get json(): string {
    return withResourceVersion(this.value, this.revision);
  }

  /** The object as clients see it. Shared: do not change it. */
  get object(): KubeObject {
    const known = this.#parsed?.deref();
    if (known) return known;
    const parsed = this.copy();
    this.#parsed = new WeakRef(parsed);
    return parsed;
  }

  /** A mutable copy of `object`. */
  copy(): KubeObject {
    const parsed = JSON.parse(this.value) as KubeObject;
    // A dry-run entry was never written, so it has no resourceVersion.
    if (this.revision > 0) parsed.metadata.resourceVersion = String(this.revision);
    return parsed;
  }
}

/** A change to one key at one revision. */
export interface StoreEvent {
  type: 'ADDED' | 'MODIFIED' | 'DELETED';
  revision: number;
  /** The object after the event; for DELETED the last state, at the revision of the deletion. */
  entry: Entry;
  /** The object before the event; absent when ADDED. */
  previous?: Entry;
  /** Cached watch encodings by representation, dropped once the event is no longer recent. */
  encodings?: Map<string, string> | undefined;
}
