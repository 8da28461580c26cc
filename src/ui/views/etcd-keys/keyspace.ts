// Mirrors one member's keys, without their values. All reads are serializable, so they need no quorum.
//
// After the first paged list, a read fetches only the keys modified since the last one. Deletions come from a watch.
// Invariant: an incremental result is used only if it has as many keys as etcd counts; otherwise all are listed again.

import { messageOf } from '../../../base/lib/errors.ts';
import { lowerBound } from '../../../base/lib/key-index.ts';
import type { EtcdApi, KeyValue } from '../../../cluster/etcd-api.ts';
import { namespaceOfKey } from './registry-keys.ts';

export interface KeyEntry {
  key: string;
  modRevision: number;
  namespace: string | undefined;
  lease?: string | undefined;
  deleted?: boolean;
}

export interface KeyspaceSnapshot {
  /** Sorted by key. */
  entries: readonly KeyEntry[];
  /** The revision of `entries`. */
  revision: number;
  currentRevision: number;
  /** The oldest readable revision, or 0 if nothing has been compacted. */
  compactRevision: number;
  hasLeader: boolean;
}

/** etcd's notation for the range of all keys. */
const allKeys = { key: '\0', rangeEnd: '\0' };
const keyPage = { ...allKeys, serializable: true, keysOnly: true, limit: 5000 };

export const byKey = (a: KeyEntry, b: KeyEntry): number => (a.key < b.key ? -1 : 1);

export function findEntry(entries: readonly KeyEntry[], key: string): KeyEntry | undefined {
  const entry = entries[lowerBound(entries, key)];
  return entry?.key === key ? entry : undefined;
}

const toEntry = ({ key, modRevision = 0, lease }: KeyValue): KeyEntry => ({
  key,
  modRevision,
  namespace: namespaceOfKey(key),
  lease: lease === '0' ? undefined : lease,
});

export class Keyspace {
  readonly api: EtcdApi;
  /** The revisions at which each key was deleted, ascending. Compaction bounds it, as it does in etcd. */
  readonly #tombstones = new Map<string, number[]>();
  readonly #closed = new AbortController();
  #lastDeletion = 0;
  #isWatching = false;
  #compactRevision = 0;
  #last: KeyspaceSnapshot | undefined;

  constructor(api: EtcdApi) {
    this.api = api;
  }

  close(): void {
    this.#closed.abort();
  }

  /** Reads the newest revision, or the readable one closest to `wanted`. Calls must not overlap. */
  async read(wanted?: number, signal?: AbortSignal): Promise<KeyspaceSnapshot> {
    await this.#detectCompaction(signal);
    if (!this.#isWatching) void this.#watchDeletions();
    const { header, leader = '0' } = await this.api.status({}, signal);
    const currentRevision = header?.revision ?? 1;
    const compactRevision = this.#compactRevision;
    const revision = Math.max(compactRevision, Math.min(wanted ?? currentRevision, currentRevision));
    const entries = (await this.#update(revision, signal)) ?? (await this.#list(revision, signal));
    this.#last = {
      entries,
      revision,
      currentRevision,
      compactRevision,
      hasLeader: leader !== '0',
    };
    return this.#last;
  }

  /** The revision of a key's last deletion up to `revision`, or 0. */
  deletionOf(key: string, revision: number): number {
    return this.#tombstones.get(key)?.findLast((at) => at <= revision) ?? 0;
  }

  /** The keys that are deleted in a snapshot, but still have history. */
  deletedKeys({ entries, revision }: KeyspaceSnapshot): KeyEntry[] {
    return [...this.#tombstones.keys()].flatMap((key) => {
      const modRevision = this.deletionOf(key, revision);
      return modRevision && !findEntry(entries, key) ? { ...toEntry({ key, modRevision }), deleted: true } : [];
    });
  }

  async #list(revision: number, signal?: AbortSignal): Promise<KeyEntry[]> {
    const entries: KeyEntry[] = [];
    for (;;) {
      // Appending a zero byte gives the first possible key after the last one listed.
      const key = `${entries.at(-1)?.key ?? ''}\0`;
      const { kvs = [], more } = await this.api.range({ ...keyPage, key, revision }, signal);
      entries.push(...kvs.map(toEntry));
      if (!more) return entries;
    }
  }

  async #update(revision: number, signal?: AbortSignal): Promise<readonly KeyEntry[] | undefined> {
    const last = this.#last;
    if (!last || last.revision > revision) return undefined;
    if (last.revision === revision) return last.entries;
    const request = { ...keyPage, revision, minModRevision: last.revision + 1 };
    const { kvs = [], more, count = 0 } = await this.api.range(request, signal);
    if (more) return undefined;
    let entries = [...last.entries];
    for (const kv of kvs) {
      const at = lowerBound(entries, kv.key);
      const replacedCount = entries[at]?.key === kv.key ? 1 : 0;
      entries.splice(at, replacedCount, toEntry(kv));
    }
    if (entries.length > count)
      entries = entries.filter(({ key, modRevision }) => this.deletionOf(key, revision) < modRevision);
    return entries.length === count ? entries : undefined;
  }

  /** etcd reports the compacted revision when it cancels a watch that starts before it. */
  async #detectCompaction(signal?: AbortSignal): Promise<void> {
    try {
      await this.api.range({ key: '\0', revision: this.#compactRevision || 1, serializable: true }, signal);
      return;
    } catch (error) {
      if (!messageOf(error).includes('has been compacted')) throw error;
    }
    for await (const { compactRevision } of this.api.watch({ key: '\0', startRevision: 1 }, signal)) {
      if (!compactRevision) continue;
      this.#compactRevision = compactRevision;
      break;
    }
    for (const [key, revisions] of this.#tombstones) {
      const retained = revisions.filter((at) => at > this.#compactRevision);
      if (retained.length > 0) this.#tombstones.set(key, retained);
      else this.#tombstones.delete(key);
    }
  }

  async #watchDeletions(): Promise<void> {
    this.#isWatching = true;
    const startRevision = Math.max(this.#lastDeletion, this.#compactRevision) + 1;
    try {
      const responses = this.api.watch({ ...allKeys, startRevision, filters: ['NOPUT'] }, this.#closed.signal);
      for await (const { events = [], canceled } of responses) {
        if (canceled) break;
        for (const { key, modRevision = 0 } of events.flatMap(({ kv }) => kv ?? [])) {
          this.#tombstones.set(key, [...(this.#tombstones.get(key) ?? []), modRevision]);
          this.#lastDeletion = modRevision;
        }
      }
    } catch {
      // The member stopped or lost its leader. The next read resumes the watch.
    }
    this.#isWatching = false;
  }
}
