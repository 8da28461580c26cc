// The multi-version (MVCC) key-value store. Every put and delete creates a version numbered (revision, sub), and reads
// can target past revisions. It is synchronous and in memory; the Raft log and snapshots make it durable. Upstream:
// etcd's mvcc package.
//
// Invariants: `events` holds every version in (compactRevision, currentRevision], in order. A key's versions ascend. A
// transaction with changes creates exactly one revision. Of a key's versions up to the compact revision, compaction
// retains only the one visible at that revision.

import { partitionPoint } from '../../../base/lib/binary-search.ts';
import { KeyIndex } from '../../../base/lib/key-index.ts';
import { ownCopy } from '../bytes.ts';
import { etcdError } from '../errors.ts';
import { createFolder, FoldedVersion } from './folded.ts';
import { gatherEntries, sortEvents } from './restore.ts';

/** One version of a key. `version` 0 is a tombstone: the deletion of the key. */
export interface Version {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly sub: number;
  readonly version: number;
  /** Lease id, "0" for none. */
  readonly lease: string;
}

export interface Entry {
  readonly key: string;
  versions: Version[];
}

export interface ReadOptions {
  /** 0: the newest, also inside a transaction. */
  revision?: number;
  /** 0: no limit. */
  limit?: number;
  countOnly?: boolean;
}

/** Defers the removal of compacted versions. `restore` invalidates it. */
export interface Pin {
  readonly holds: boolean;
  release(): void;
}

/** Bytes counted for each version in addition to its key and value. */
const versionOverhead = 64;

export class Store {
  currentRevision = 1;
  compactRevision = -1;
  /** Versions of the revisions after the compacted one, in order. Read-only to others. */
  events: Version[] = [];
  /** Bytes of all versions held. */
  sizeInUse = 0;
  /** Peak size since the last defragmentation, which models a database file that never shrinks. */
  size = 0;

  private readonly index = new KeyIndex<Entry>();
  private sub = 0;
  private readonly pins = new Set<object>();
  /** The revision of a compaction whose versions have not been removed yet, or -1. */
  private sweepTo = -1;
  /** Each key's latest compacted tombstone, needed to mask its versions in older snapshot segments. */
  private readonly tombstones = new Map<string, Version>();
  /** Values up to revision `upTo` are substrings of snapshot chunks. Tracks their total and discarded bytes. */
  private borrowed = { upTo: 0, bytes: 0, gone: 0 };
  /** The number of changes in the current write transaction. */
  private changes = 0;
  private readonly folder = createFolder();
  /** The number of `events` that `fold` has processed. */
  private folded = 0;

  /** Number of keys known, tombstones included. */
  get keyCount(): number {
    return this.index.size;
  }

  /**
   * The pairs of a range as of a revision. `end` undefined: one key; '\0': every key from `key` on.
   * Throws futureRevision and compacted.
   */
  read(
    key: string,
    end: string | undefined,
    options: ReadOptions = {},
  ): { kvs: Version[]; count: number; revision: number } {
    const newest = this.changes > 0 ? this.currentRevision + 1 : this.currentRevision;
    const revision = options.revision && options.revision > 0 ? options.revision : newest;
    if (revision > newest) throw etcdError('futureRevision');
    if (revision < this.compactRevision) throw etcdError('compacted');
    const limit = options.limit ?? 0;
    const kvs: Version[] = [];
    let count = 0;
    const visit = (entry: Entry) => {
      const found = visibleAt(entry.versions, revision);
      if (!found) return;
      count++;
      if (!options.countOnly && (limit === 0 || kvs.length < limit)) kvs.push(found);
    };
    if (end === undefined) {
      const entry = this.index.get(key);
      if (entry) visit(entry);
    } else {
      this.index.scan(key, end === '\0' ? undefined : end, (entry) => {
        visit(entry);
        return undefined;
      });
    }
    return { kvs, count, revision: newest };
  }

  /** The newest version of a key, or undefined when it does not exist. */
  get(key: string): Version | undefined {
    const versions = this.index.get(key)?.versions;
    const last = versions?.[versions.length - 1];
    return last && last.version > 0 ? last : undefined;
  }

  /** Runs a write transaction; its changes share one revision. `body` must not throw once it has changed something. */
  write<T>(body: () => T): T {
    this.changes = 0;
    this.sub = 0;
    try {
      return body();
    } finally {
      if (this.changes > 0) this.currentRevision++;
      this.changes = 0;
    }
  }

  /** Inside write: sets a key. Returns the revision and the previous version. */
  put(key: string, value: string, lease: string): { revision: number; previous: Version | undefined } {
    const revision = this.currentRevision + 1;
    let entry = this.index.get(key);
    const last = entry?.versions[entry.versions.length - 1];
    const previous = last && last.version > 0 ? last : undefined;
    const version: Version = {
      key: entry ? entry.key : key,
      value,
      createRevision: previous ? previous.createRevision : revision,
      modRevision: revision,
      sub: this.sub++,
      version: previous ? previous.version + 1 : 1,
      lease,
    };
    if (entry) entry.versions.push(version);
    else {
      entry = { key, versions: [version] };
      this.index.insert(entry);
    }
    this.recordChange(version);
    return { revision, previous };
  }

  /** Inside write: deletes a range, and returns the deleted versions. */
  deleteRange(key: string, end: string | undefined): { revision: number; deleted: Version[] } {
    const { kvs } = this.read(key, end);
    for (const kv of kvs) {
      const tombstone: Version = {
        key: kv.key,
        value: '',
        createRevision: 0,
        modRevision: this.currentRevision + 1,
        sub: this.sub++,
        version: 0,
        lease: '0',
      };
      this.index.get(kv.key)?.versions.push(tombstone);
      this.recordChange(tombstone);
    }
    return { revision: this.changes > 0 ? this.currentRevision + 1 : this.currentRevision, deleted: kvs };
  }

  private recordChange(version: Version): void {
    this.changes++;
    this.events.push(version);
    this.sizeInUse += cost(version);
    if (this.sizeInUse > this.size) this.size = this.sizeInUse;
  }

  /** Discards versions that are only visible before `revision`. Throws compacted and futureRevision. */
  compact(revision: number): void {
    if (revision <= this.compactRevision) throw etcdError('compacted');
    if (revision > this.currentRevision) throw etcdError('futureRevision');
    this.compactRevision = revision;
    this.sweepTo = revision;
    if (this.pins.size === 0) this.sweep();
  }

  /** Retains old versions, so that a snapshot can be read in chunks while writes continue. */
  pin(): Pin {
    const { pins } = this;
    const pin: Pin = {
      get holds() {
        return pins.has(pin);
      },
      release: () => {
        if (pins.delete(pin) && pins.size === 0) this.sweep();
      },
    };
    pins.add(pin);
    return pin;
  }

  /** Folds superseded versions, `limit` at a time, except the `newest`. Reads and reported sizes are unaffected. */
  fold(newest: number, limit: number): void {
    const end = Math.min(this.events.length - newest, this.folded + limit);
    for (; this.folded < end; this.folded++) {
      const version = this.events[this.folded] as Version;
      const versions = this.index.get(version.key)?.versions ?? [];
      const at = versions.lastIndexOf(version, countUpTo(versions, version.modRevision) - 1);
      if (at < 0 || at === versions.length - 1) continue;
      const folded = this.folder(version);
      versions[at] = folded;
      this.events[this.folded] = folded;
      if (version.modRevision <= this.borrowed.upTo) this.borrowed.gone += cost(version);
    }
    this.freeChunksIfMostlyGarbage();
  }

  defragment(): void {
    this.size = this.sizeInUse;
  }

  /** Position in `events` of the first version with modRevision >= revision. */
  eventsFrom(revision: number): number {
    return countUpTo(this.events, revision - 1);
  }

  /** The version of a key that was visible just before `revision`, if it is still held. */
  before(key: string, revision: number): Version | undefined {
    const versions = this.index.get(key)?.versions;
    return versions && revision - 1 >= this.compactRevision ? visibleAt(versions, revision - 1) : undefined;
  }

  /**
   * Visits the versions up to `revision` that survive a compaction at `compacted`, whether or not it has been swept.
   * Proceeds in key order from `from` (inclusive), until `visit` returns false.
   */
  versions(from: string, revision: number, compacted: number, visit: (version: Version) => boolean | undefined): void {
    this.index.scan(from, undefined, ({ versions }) => {
      for (let i = firstRetained(versions, compacted); i < versions.length; i++) {
        const version = versions[i] as Version;
        if (version.modRevision > revision) break;
        if (visit(version) === false) return false;
      }
      return undefined;
    });
  }

  /** Compacted tombstones newer than `after`, in key order. */
  *buried(after: number): Generator<Version> {
    const keys = [...this.tombstones.keys()].sort();
    for (const key of keys) {
      const tombstone = this.tombstones.get(key);
      if (tombstone && tombstone.modRevision > after) yield tombstone;
    }
  }

  /** Drops compacted tombstones up to `revision`, once no snapshot segment has versions for them to mask. */
  forgetBuried(revision: number): void {
    for (const [key, { modRevision }] of this.tombstones) if (modRevision <= revision) this.tombstones.delete(key);
  }

  /**
   * Replaces the contents with `versions`, given in runs sorted by key and then revision. They may include compacted
   * versions, and values may be substrings of snapshot chunks.
   */
  restore(currentRevision: number, compactRevision: number, versions: Iterable<Version>): void {
    this.sizeInUse = 0;
    this.pins.clear();
    this.tombstones.clear();
    this.folded = 0;
    this.sweepTo = -1;
    this.currentRevision = currentRevision;
    this.compactRevision = compactRevision;
    const entries: Entry[] = [];
    const events: Version[] = [];
    for (const entry of gatherEntries(versions)) {
      this.cutVersions(entry, compactRevision);
      if (entry.versions.length === 0) continue;
      entries.push(entry);
      for (const version of entry.versions) {
        if (version.modRevision > compactRevision) events.push(version);
        this.sizeInUse += cost(version);
      }
    }
    this.index.fill(entries);
    const first = Math.max(0, compactRevision + 1);
    this.events = sortEvents(events, first, currentRevision + 1 - first);
    this.size = this.sizeInUse;
    this.borrowed = { upTo: currentRevision, bytes: this.sizeInUse, gone: 0 };
  }

  /** Drops a key's compacted versions. Returns the bytes freed. */
  private cutVersions(entry: Entry, compacted: number): number {
    const keep = firstRetained(entry.versions, compacted);
    if (keep === 0) return 0;
    let bytes = 0;
    for (let i = 0; i < keep; i++) {
      const version = entry.versions[i] as Version;
      bytes += cost(version);
      if (version.modRevision <= this.borrowed.upTo) this.borrowed.gone += cost(version);
    }
    const last = entry.versions[keep - 1] as Version;
    if (last.version === 0) this.tombstones.set(last.key, last);
    entry.versions = entry.versions.slice(keep);
    return bytes;
  }

  private sweep(): void {
    const upTo = this.sweepTo;
    if (upTo < 0) return;
    this.sweepTo = -1;
    const cut = this.eventsFrom(upTo + 1);
    const changedKeys = new Set<string>();
    for (let i = 0; i < cut; i++) changedKeys.add((this.events[i] as Version).key);
    this.events = this.events.slice(cut);
    this.folded = Math.max(0, this.folded - cut);
    for (const key of changedKeys) {
      const entry = this.index.get(key);
      if (!entry) continue;
      this.sizeInUse -= this.cutVersions(entry, upTo);
      if (entry.versions.length === 0) this.index.delete(key);
    }
    this.freeChunksIfMostlyGarbage();
  }

  /** Copies values out of their snapshot chunks, to free those once half of their content is garbage. */
  private freeChunksIfMostlyGarbage(): void {
    if (this.borrowed.gone * 2 <= this.borrowed.bytes) return;
    const { upTo } = this.borrowed;
    this.borrowed = { upTo: 0, bytes: 0, gone: 0 };
    this.index.scan('', undefined, ({ versions }) => {
      for (const version of versions) {
        if (version.modRevision > upTo) break;
        if (!(version instanceof FoldedVersion)) Object.assign(version, { value: ownCopy(version.value) });
      }
      return undefined;
    });
  }
}

/** The position of the first version to survive compaction: the one visible at `compacted`, or the next. */
function firstRetained(versions: Version[], compacted: number): number {
  let keep = 0;
  while (keep + 1 < versions.length && (versions[keep + 1] as Version).modRevision <= compacted) keep++;
  const first = versions[keep] as Version;
  return first.version === 0 && first.modRevision <= compacted ? keep + 1 : keep;
}

/** Counts the sorted versions at or before `revision`. */
function countUpTo(versions: Version[], revision: number): number {
  // Most reads want the latest. Otherwise use binary search: a Lease gains 2,000 versions an hour.
  if ((versions.at(-1)?.modRevision ?? 0) <= revision) return versions.length;
  return partitionPoint(versions, (version) => version.modRevision <= revision);
}

function visibleAt(versions: Version[], revision: number): Version | undefined {
  const found = versions[countUpTo(versions, revision) - 1];
  return found && found.version > 0 ? found : undefined;
}

function cost(version: Version): number {
  return version.key.length + version.value.length + versionOverhead;
}
