// Snapshot files, as streamed by /v3/maintenance/snapshot (etcdctl snapshot save and restore).
//
// The format is JSON lines: a header, the chunks, and { pieces, check } with a checksum of all preceding lines.
// Restoring creates a new cluster, with new member IDs and an empty log, but the same revisions, keys and leases.

import { CorruptLogError, type Disk } from '../../../base/env/disk.ts';
import { crc32 } from '../../../base/lib/encoding/checksum.ts';
import { utf8ToBytes, valueToBytes } from '../bytes.ts';
import type { KeyValue } from '../client/types.ts';
import { confOf } from '../raft/quorum.ts';
import { foundingIdentity, hashId, hasStarted } from './identity.ts';
import type { MemberConfig } from './peers.ts';
import { piecesAt, piecesOf, type StateHead, type StateSnapshot } from './snapshot.ts';
import { Storage } from './storage.ts';

const encoder = new TextEncoder();
/** Extends a running checksum by one line. */
const addToChecksum = (check: number, line: string) => (Math.imul(check, 31) ^ crc32(encoder.encode(line))) >>> 0;

/** Yields the newline-terminated lines of a backup. */
export function* writeBackup({ head, chunks, release }: Omit<StateSnapshot, 'parts'>): Generator<string> {
  try {
    let check = 0;
    let pieces = 0;
    const seal = (line: string) => {
      check = addToChecksum(check, line);
      return `${line}\n`;
    };
    yield seal(JSON.stringify(head));
    for (const chunk of chunks()) {
      pieces++;
      yield seal(JSON.stringify(chunk));
    }
    yield `${JSON.stringify({ pieces, check })}\n`;
  } finally {
    release();
  }
}

/** Parses and verifies a backup. Throws RangeError if it is incomplete or corrupt. */
export function readBackup(text: string): { head: StateHead; chunks: string[] } {
  const lines = text.trimEnd().split('\n');
  const end = lines.pop() ?? '';
  let check = 0;
  for (const line of lines) check = addToChecksum(check, line);
  const expectedEnd = JSON.stringify({ pieces: lines.length - 1, check });
  if (lines.length === 0 || end !== expectedEnd) throw new RangeError('the snapshot is damaged or incomplete');
  return {
    head: JSON.parse(lines[0] as string) as StateHead,
    chunks: lines.slice(1).map((line) => JSON.parse(line) as string),
  };
}

/** Those of `processes` that were started members when the backup was taken. All, if it names none of them. */
export function membersIn<T extends { name: string }>(text: string, processes: readonly T[]): T[] {
  const { attributes } = JSON.parse(text.slice(0, text.indexOf('\n'))) as StateHead;
  const names = attributes.flatMap(([, each]) => (hasStarted(each) && !each.removed ? each.name : []));
  const members = processes.filter(({ name }) => names.includes(name));
  return members.length > 0 ? members : [...processes];
}

/**
 * Marks the disk of a process that is not a member of a restored cluster. With empty disks, such processes would
 * bootstrap a second cluster.
 */
export const markRemoved = (disk: Disk) => new Storage(disk).markRemoved();

/** Rewinds a backup to an earlier revision. Throws RangeError if it is corrupt or lacks that revision. */
export function backupAt(text: string, revision: number): string {
  const { head, chunks } = readBackup(text);
  if (revision > head.currentRevision) throw new RangeError(`revision ${revision} is a future revision`);
  if (revision < head.compactRevision) throw new RangeError(`revision ${revision} has been compacted`);
  const leases = new Set(head.leases.map(([id]) => id));
  const earlier = {
    head: { ...head, currentRevision: revision },
    chunks: () => piecesAt(chunks, revision, leases),
    release: () => {},
  };
  return [...writeBackup(earlier)].join('');
}

/** Builds a backup without history from pairs sorted by key, for an etcd with a different snapshot format. */
export function backupOf(revision: number, kvs: readonly KeyValue[], leases: StateHead['leases']): string {
  const versions = kvs.map(({ key, value, ...rest }) => ({
    ...rest,
    key: utf8ToBytes(key),
    value: valueToBytes(value),
    sub: 0,
  }));
  const head = { currentRevision: revision, compactRevision: revision, leases, alarms: [], attributes: [] };
  return [...writeBackup({ head, chunks: () => piecesOf(versions), release: () => {} })].join('');
}

/**
 * Initializes the disk of a new cluster's member from a backup. Call it for all `members` with the same backup.
 * Throws RangeError if the backup is corrupt or the disk is not empty.
 */
export async function restoreBackup(
  disk: Disk,
  text: string,
  config: { name: string; members: readonly MemberConfig[] },
): Promise<void> {
  await checkEmpty(disk, config.name);
  await writeMember(disk, text, config);
}

/** Throws RangeError if the disk holds a member's data, damaged or not. */
export async function checkEmpty(disk: Disk, name: string): Promise<void> {
  const storage = new Storage(disk);
  try {
    if (await storage.readIdentity(name)) throw new RangeError('the disk holds a member already');
    await storage.load();
  } catch (error) {
    throw error instanceof CorruptLogError
      ? new RangeError(`the disk holds a damaged member: ${error.message}`)
      : error;
  } finally {
    storage.close();
  }
}

/** `restoreBackup` for a disk that is known to hold no member. */
export async function writeMember(
  disk: Disk,
  text: string,
  config: { name: string; members: readonly MemberConfig[] },
): Promise<void> {
  const { head, chunks } = readBackup(text);
  const storage = new Storage(disk);
  const initialIdentity = foundingIdentity(config.name, config.members, {});
  // A new cluster ID keeps members of the original cluster from communicating with this one.
  const tailWithChecksum = text.slice(-64);
  const clusterId = hashId(`${initialIdentity.clusterId}/restored/${tailWithChecksum}`);
  const initial = initialIdentity.initial.map((member) => ({ ...member, id: hashId(`${clusterId}/${member.name}`) }));
  const id = hashId(`${clusterId}/${config.name}`);
  const conf = confOf(initial.map((member) => member.id));
  const attributes = initial.map(({ id: member, ...rest }): StateHead['attributes'][number] => [member, rest]);
  try {
    await storage.load();
    await storage.save({
      hardState: { term: 1, vote: '', commit: 1 },
      entries: [],
      snapshot: { index: 1, term: 1, conf, data: { head: { ...head, alarms: [], attributes }, chunks } },
      saved: false,
      afterSave: [],
    });
    await storage.writeIdentity({ ...initialIdentity, id, clusterId, initial });
  } finally {
    storage.close();
  }
}
