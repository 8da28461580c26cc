// Serializes the replicated state in chunks. Versions are immutable, so writes can continue meanwhile: later revisions
// are skipped, and a pin keeps compaction from removing earlier ones.
//
// An incremental snapshot is loaded by appending its chunks to those of its base (../mvcc/restore.ts).

import type { Version } from '../mvcc/store.ts';
import type { MemberAttributes, State } from './state.ts';

export interface StateHead {
  currentRevision: number;
  compactRevision: number;
  leases: [id: string, ttl: number, remaining: number][];
  alarms: string[];
  attributes: [string, MemberAttributes][];
}

export interface StateSnapshot {
  head: StateHead;
  /**
   * Yields chunks: "%<header length>\n", a JSON header of columns, then the concatenated values. Read to the end or
   * call `release`. `after` selects later changes only, including tombstones. Throws if the state is replaced.
   */
  parts(after?: number): Generator<string[]>;
  /** The full snapshot, with one string per chunk. */
  chunks(): Generator<string>;
  release(): void;
}

/** A columnar layout, because parsing one array per version would dominate startup time. */
type Columns = [
  keys: string[],
  lengths: number[],
  creates: number[],
  mods: number[],
  subs: number[],
  versions: number[],
  leases: string[],
];

type Row = [key: string, length: number, create: number, mod: number, sub: number, version: number, lease: string];

type OldRow = [key: string, value: string, create: number, mod: number, sub: number, version: number, lease: string];

/** Characters of keys and values per chunk. */
const chunkSize = 2 << 20;
/** An estimate of the characters that a version's numbers and lease add. */
const rowOverhead = 40;

/** Captures the state as it is now. */
export function takeSnapshot(state: State): StateSnapshot {
  const { store, lessor } = state;
  const revision = store.currentRevision;
  const pin = store.pin();
  const head: StateHead = {
    currentRevision: revision,
    compactRevision: store.compactRevision,
    leases: lessor.list().map((lease) => [lease.id, lease.ttl, lease.remainingTtl]),
    alarms: [...state.alarms],
    attributes: [...state.attributes],
  };
  function* parts(after = 0): Generator<string[]> {
    let from: string | undefined = '';
    // An increment must include compacted but unswept tombstones, which mask versions in older segments.
    const compacted = after > 0 ? -1 : head.compactRevision;
    while (from !== undefined) {
      const piece = new Piece();
      let next: string | undefined;
      if (!pin.holds) throw new Error('the state was replaced while its snapshot was read');
      store.versions(from, revision, compacted, (v) => {
        if (v.modRevision <= after) return undefined;
        // Keep a key's versions together, so that the next chunk can resume by key.
        if (piece.isFull && v.key !== piece.last) {
          next = v.key;
          return false;
        }
        piece.add(v);
        return undefined;
      });
      if (piece.last !== undefined) yield piece.parts();
      from = next;
    }
    if (after > 0) yield* buried(after);
    pin.release();
  }
  function* buried(after: number): Generator<string[]> {
    let piece = new Piece();
    for (const version of [...store.buried(after)]) {
      piece.add(version);
      if (!piece.isFull) continue;
      yield piece.parts();
      piece = new Piece();
    }
    if (piece.last !== undefined) yield piece.parts();
  }
  function* chunks(): Generator<string> {
    for (const piece of parts()) yield piece.join('');
  }
  return { head, parts, chunks, release: () => pin.release() };
}

/** Builds one chunk. */
class Piece {
  /** The last key added. */
  last: string | undefined;
  private readonly columns: Columns = [[], [], [], [], [], [], []];
  private readonly values: string[] = [];
  private size = 0;

  add(v: Version): void {
    this.last = v.key;
    this.size += v.key.length + v.value.length + rowOverhead;
    const [keys, lengths, creates, mods, subs, versions, leases] = this.columns;
    keys.push(v.key);
    lengths.push(v.value.length);
    creates.push(v.createRevision);
    mods.push(v.modRevision);
    subs.push(v.sub);
    versions.push(v.version);
    leases.push(v.lease);
    this.values.push(v.value);
  }

  get isFull(): boolean {
    return this.size > chunkSize;
  }

  parts(): string[] {
    const json = JSON.stringify(this.columns);
    return [`%${json.length}\n${json}`, ...this.values];
  }
}

/** Rewinds chunks to an earlier revision. Versions whose lease is no longer in `leases` become tombstones. */
export function* piecesAt(chunks: Iterable<string>, revision: number, leases: ReadonlySet<string>): Generator<string> {
  for (const chunk of chunks) {
    const versions: Version[] = [];
    readPiece(chunk, versions);
    const piece = new Piece();
    for (const version of versions) {
      if (version.modRevision > revision) continue;
      const hasValidLease = version.lease === '0' || leases.has(version.lease);
      piece.add(hasValidLease ? version : { ...version, value: '', version: 0, lease: '0' });
    }
    if (piece.last !== undefined) yield piece.parts().join('');
  }
}

/** Encodes versions, which must be sorted by key, as chunks. */
export function* piecesOf(versions: Iterable<Version>): Generator<string> {
  let piece = new Piece();
  for (const version of versions) {
    piece.add(version);
    if (!piece.isFull) continue;
    yield piece.parts().join('');
    piece = new Piece();
  }
  if (piece.last !== undefined) yield piece.parts().join('');
}

/** Replaces `state` with a snapshot and any increments. `head` is that of the latest. */
export function loadSnapshot(state: State, head: StateHead, chunks: Iterable<string>): void {
  state.alarms.clear();
  for (const alarm of head.alarms) state.alarms.add(alarm);
  state.attributes.clear();
  for (const [id, attributes] of head.attributes) state.attributes.set(id, attributes);
  state.lessor.clear();
  for (const [id, ttl, remaining] of head.leases) state.lessor.restore(id, ttl, remaining);
  const versions: Version[] = [];
  for (const chunk of chunks) readPiece(chunk, versions);
  state.store.restore(head.currentRevision, head.compactRevision, versions);
  const live = new Map<string, string>();
  state.store.versions('', head.currentRevision, head.compactRevision, (version) => {
    if (version.lease !== '0') live.set(version.key, version.lease);
    else if (live.size > 0) live.delete(version.key);
    return undefined;
  });
  for (const [key, lease] of live) state.lessor.attach(lease, key);
}

export function readPiece(text: string, out: Version[]): void {
  if (!text.startsWith('%')) {
    readOldPiece(text, out);
    return;
  }
  const lineEnd = text.indexOf('\n');
  let at = lineEnd + 1 + Number(text.slice(1, lineEnd));
  const [keys, lengths, creates, mods, subs, versions, leases] = JSON.parse(text.slice(lineEnd + 1, at)) as Columns;
  for (let i = 0; i < keys.length; i++) {
    const end = at + (lengths[i] as number);
    out.push({
      key: keys[i] as string,
      value: text.slice(at, end),
      createRevision: creates[i] as number,
      modRevision: mods[i] as number,
      sub: subs[i] as number,
      version: versions[i] as number,
      // Share one string among all versions without a lease.
      lease: leases[i] === '0' ? '0' : (leases[i] as string),
    });
    at = end;
  }
}

/** Reads the legacy row formats, which may still be on disk. Values are either in the rows or after them. */
function readOldPiece(text: string, out: Version[]): void {
  if (text.startsWith('[')) {
    for (const [key, value, createRevision, modRevision, sub, version, lease] of JSON.parse(text) as OldRow[])
      out.push({ key, value, createRevision, modRevision, sub, version, lease });
    return;
  }
  const lineEnd = text.indexOf('\n');
  let at = lineEnd + 1 + Number(text.slice(1, lineEnd));
  const rows = JSON.parse(text.slice(lineEnd + 1, at)) as Row[];
  for (const [key, length, createRevision, modRevision, sub, version, lease] of rows) {
    out.push({ key, value: text.slice(at, at + length), createRevision, modRevision, sub, version, lease });
    at += length;
  }
}
