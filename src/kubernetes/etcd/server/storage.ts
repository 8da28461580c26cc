// A member's persistent state: its identity, WAL (../wal/records.ts) and latest snapshot (./disk-snapshot.ts).
//
// Invariants: WAL records are dropped only after a snapshot that covers them is durable. The last record is never
// dropped, since it holds the hard state. The identity is written after the first record, so that the loss of either is
// detectable.

import { CorruptLogError, type Disk, ignoreFullDisk, type Log, locate } from '../../../base/env/disk.ts';
import { sealJson, unsealJson } from '../../../base/lib/encoding/checksum.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { RaftLog } from '../raft/log.ts';
import { type ConfChange, type ConfState, type Entry, EntryKind, type HardState, type Unsaved } from '../raft/types.ts';
import { decodeRecord, encodeRecord } from '../wal/records.ts';
import { restoreLog } from '../wal/restore.ts';
import { DiskSnapshot, type LoadedSnapshot } from './disk-snapshot.ts';
import { type Identity, isConsistent } from './identity.ts';
import type { SnapshotData } from './replica.ts';
import type { StateSnapshot } from './snapshot.ts';

export interface Loaded {
  hardState: HardState;
  log: RaftLog;
  snapshot: LoadedSnapshot | undefined;
}

/** The blob that holds the recovered state until every member has been rebuilt from it (./recovery.ts). */
export const recoveryBlob = 'recovery';

/** Exists once the member knows that it was removed from the cluster. */
const removedBlob = 'removed';
/** Exists once --force-new-cluster has made this log differ from those of the other members. */
export const forcedBlob = 'forced';
/** For a static pod's member: the date, in ms, at which it last had a leader. It is written every `activeInterval`. */
export const activeBlob = 'active';
export const activeInterval = 30_000;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export class Storage {
  private readonly disk: Disk;
  private readonly localDisk: Disk;
  private readonly compresses: boolean;
  private log!: Log;
  /** The last entry index of each WAL record. */
  private records: { record: number; lastEntry: number }[] = [];
  private snapshot: DiskSnapshot;
  /** Bytes written to the log since the newest snapshot. */
  bytesSinceSnapshot = 0;
  private snapshotting = false;
  /** A leader's snapshot is being written. A local one would extend the segments that it replaces. */
  private replacing = false;
  private identityIsSealed = true;

  /** `localDisk` is for local snapshots: see DiskSnapshot. */
  constructor(disk: Disk, compresses = false, localDisk = disk) {
    this.disk = disk;
    this.localDisk = localDisk;
    this.compresses = compresses;
    this.snapshot = new DiskSnapshot(disk, compresses, localDisk);
  }

  /** Loads the WAL and snapshot. Rejects with CorruptLogError if anything is corrupt or missing. */
  async load(identity?: Identity): Promise<Loaded> {
    // This waits for the previous process, which may still be replacing the snapshot.
    this.log = await this.disk.openLog('wal');
    // Load the snapshot concurrently with the WAL.
    const loading = this.snapshot.load();
    loading.catch(() => {});
    const decoded = [];
    for (const { index, data } of await this.log.read()) {
      const record = decodeRecord(data);
      decoded.push(record);
      this.records.push({ record: index, lastEntry: record.entries.at(-1)?.index ?? 0 });
      this.bytesSinceSnapshot += data.length;
    }
    const snapshot = await loading;
    const restored = restoreLog(decoded, snapshot ?? { index: 0, term: 0 });
    const wal = locate(this.disk, 'log', 'wal');
    if (!restored) {
      const base = snapshot ? `the snapshot at index ${snapshot.index}` : 'index 0';
      throw new CorruptLogError(wal, `entries after ${base} are missing: a part of the log or a snapshot was lost`);
    }
    if (identity && decoded.length === 0) throw new CorruptLogError(wal, 'the log is missing or empty');
    if (!identity && (snapshot || restored.hardState.term > 0))
      throw new CorruptLogError(locate(this.disk, 'blob', 'member'), 'missing or unreadable');
    if (identity && !this.identityIsSealed) await this.writeIdentity(identity);
    // The member may have crashed between writing a snapshot and truncating the WAL.
    await this.dropCovered(this.snapshot.index);
    return { ...restored, snapshot };
  }

  /** Writes one batch; resolves when it is durable. */
  async save(unsaved: Unsaved): Promise<void> {
    const { hardState, entries, snapshot } = unsaved;
    if (snapshot) {
      const { head, chunks } = snapshot.data as SnapshotData;
      const { index, term, conf } = snapshot;
      this.replacing = true;
      try {
        await this.snapshot.replace({ index, term, conf, head }, chunks);
      } finally {
        this.replacing = false;
      }
    }
    const reset = snapshot && { index: snapshot.index, term: snapshot.term };
    const bytes = encodeRecord({ hardState, entries, ...(reset ? { reset } : {}) });
    this.bytesSinceSnapshot += bytes.length;
    const record = await this.log.append(bytes);
    this.records.push({ record, lastEntry: entries.at(-1)?.index ?? 0 });
    if (snapshot) await this.dropCovered(snapshot.index);
  }

  /**
   * Writes a local snapshot, one at a time, then drops the WAL records that it covers. `inUse` is the state's size in
   * bytes. Resolves with the last revision of the oldest segment, or 0 if no snapshot was written.
   */
  async saveOwnSnapshot(
    point: { index: number; term: number; conf: ConfState },
    { head, parts }: StateSnapshot,
    inUse: number,
  ): Promise<number> {
    if (this.busy || point.index <= this.snapshot.index) return 0;
    this.snapshotting = true;
    const bytesAtStart = this.bytesSinceSnapshot;
    try {
      if (!(await this.snapshot.write({ ...point, head }, parts, bytesAtStart, inUse))) return 0;
      this.bytesSinceSnapshot -= bytesAtStart;
      await this.dropCovered(point.index);
      return this.snapshot.oldest;
    } finally {
      this.snapshotting = false;
    }
  }

  get busy(): boolean {
    return this.snapshotting || this.replacing;
  }

  private async dropCovered(index: number): Promise<void> {
    let keep = 0;
    while (keep < this.records.length - 1 && (this.records[keep] as { lastEntry: number }).lastEntry <= index) keep++;
    if (keep === 0) return;
    this.records = this.records.slice(keep);
    // Covered records are harmless, and the next call drops them too.
    await this.log.dropBefore((this.records[0] as { record: number }).record).catch(ignoreFullDisk);
  }

  get tornTail(): string | undefined {
    return this.log.tornTail;
  }

  /** Rejects with CorruptLogError if it is damaged, or if a recovery was about to replace it. */
  async readIdentity(name: string): Promise<Identity | undefined> {
    const [bytes, recovery] = await Promise.all([this.disk.get('member'), this.disk.get(recoveryBlob)]);
    if (recovery) throw new CorruptLogError(locate(this.disk, 'blob', recoveryBlob), 'a recovery was interrupted');
    if (!bytes) return undefined;
    try {
      const { value, sealed } = unsealJson<Identity>(decoder.decode(bytes), [
        'id',
        'clusterId',
        'initial',
        'joined',
        'saw',
      ]);
      if (!sealed && !isConsistent(value, name)) throw new Error('the member IDs do not match the cluster ID');
      this.identityIsSealed = sealed;
      return value;
    } catch (error) {
      throw new CorruptLogError(locate(this.disk, 'blob', 'member'), messageOf(error));
    }
  }

  async writeIdentity(identity: Identity): Promise<void> {
    if (this.records.length === 0)
      await this.save({
        hardState: { term: 0, vote: '', commit: 0 },
        entries: [],
        snapshot: undefined,
        saved: false,
        afterSave: [],
      });
    await this.disk.put('member', encoder.encode(sealJson(identity)));
  }

  /**
   * Commits the whole log, followed by an entry that makes `id` the only member. etcd discards the entries after its
   * commit index, but the commit index stored here may be behind writes that were already acknowledged.
   */
  async forceNewCluster(id: string, loaded: Loaded): Promise<void> {
    const { log } = loaded;
    const change: ConfChange = { changes: [{ type: 'addVoter', id }], transition: 'force' };
    const term = loaded.hardState.term + 1;
    const index = log.lastIndex + 1;
    const entries: Entry[] = [{ term, index, kind: EntryKind.ConfChange, data: JSON.stringify(change) }];
    const hardState = { term, vote: id, commit: index };
    await this.save({ hardState, entries, snapshot: undefined, saved: false, afterSave: [] });
    await this.disk.put(forcedBlob, new Uint8Array(1));
    await this.markRemoved(false);
    Object.assign(loaded, {
      hardState,
      log: new RaftLog(log.offset, log.offsetTerm, [...log.entries, ...entries], index),
    });
  }

  async isRemoved(): Promise<boolean> {
    return (await this.disk.get(removedBlob)) !== undefined;
  }

  markRemoved(isRemoved = true): Promise<void> {
    return isRemoved ? this.disk.put(removedBlob, new Uint8Array(1)) : this.disk.delete(removedBlob);
  }

  wipe(): Promise<void> {
    this.reset();
    return this.disk.wipe();
  }

  /** Leaves the disk empty, and resolves with the new location of its data. */
  setAside(): Promise<string> {
    this.reset();
    return this.disk.setAside();
  }

  private reset(): void {
    this.close();
    this.records = [];
    this.bytesSinceSnapshot = 0;
    this.snapshot = new DiskSnapshot(this.disk, this.compresses, this.localDisk);
  }

  /** Rewrites a running member's full state after its disk was deleted. */
  async rewriteStorage(identity: Identity, unsaved: Unsaved): Promise<void> {
    await this.wipe();
    await this.load();
    await this.save(unsaved);
    // Write the identity last, so that an incomplete log is never used.
    await this.writeIdentity(identity);
  }

  close(): void {
    this.snapshot.abandon();
    this.log?.close();
  }
}
