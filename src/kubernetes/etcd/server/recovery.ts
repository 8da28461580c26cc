// Explicit recovery of a cluster that has lost its quorum to damaged disks. All members must be stopped.
//
// A member with a truncated log has lost votes and acknowledged entries, so it must not reuse its ID. As with `etcdutl
// snapshot restore`, every member is rebuilt as part of a new cluster.
//
// Invariants: no data is deleted; an interrupted recovery can be repeated, with the same result.

import { CorruptLogError, type Disk, type Log, type LogRecord } from '../../../base/env/disk.ts';
import type { TxnRequest } from '../api/types.ts';
import { bytesToUtf8 } from '../bytes.ts';
import { type Entry, EntryKind } from '../raft/types.ts';
import { salvageLog } from '../wal/salvage.ts';
import { markRemoved, membersIn, readBackup, writeBackup, writeMember } from './backup.ts';
import type { Command } from './commands.ts';
import { DiskSnapshot, type LoadedSnapshot } from './disk-snapshot.ts';
import type { Identity } from './identity.ts';
import { readConfChange } from './replica.ts';
import { loadSnapshot, takeSnapshot } from './snapshot.ts';
import { State } from './state.ts';
import { activeBlob, activeInterval, forcedBlob, recoveryBlob, Storage } from './storage.ts';

/** The disks of etcd's members, by member name. */
export type MemberDisks = ReadonlyMap<string, Disk>;

export interface RecoveryPlan {
  /** What recovery restores and what it loses, for the user. */
  summary: string;
  /** Keys that the lost writes changed or tried to change, as far as those are readable. */
  lostKeys: string[];
}

/** Finds the latest consistent state. `apply` rebuilds the members, and returns the locations of their old data. */
export async function planRecovery(disks: MemberDisks): Promise<{ plan: RecoveryPlan; apply(): Promise<string[]> }> {
  const { state, lost, lostKeys } = await salvage(disks);
  const { currentRevision, keyCount } = state.store;
  const restored =
    currentRevision > 1
      ? `Recovery restores revision ${currentRevision} (${count(keyCount, 'key')}), up to the last good record.`
      : 'No consistent state is readable, so recovery starts an EMPTY cluster.';
  const loss =
    lost.length > 0
      ? `It loses what the damaged data held, and ${count(lost.length, 'later write')}.`
      : 'No later write is readable; any that only the damaged data held is lost.';
  return { plan: { summary: `${restored} ${loss}`, lostKeys }, apply: () => rebuild(disks, state) };
}

/** A backup of the latest consistent state, unless that is empty. The disks are not modified. */
export async function salvageBackup(disks: MemberDisks): Promise<{ backup: string; lostKeys: string[] } | undefined> {
  const { state, lostKeys } = await salvage(disks);
  return state.store.currentRevision > 1 ? { backup: backupOfState(state), lostKeys } : undefined;
}

async function salvage(disks: MemberDisks): Promise<{ state: State; lost: Command[]; lostKeys: string[] }> {
  const state = new State();
  const wasInterrupted = await loadInterrupted(disks.values(), state);
  const lost = wasInterrupted ? [] : await loadSalvaged(await disksOfCluster(disks), state);
  return { state, lost, lostKeys: [...new Set(lost.flatMap(keysOf))].map(bytesToUtf8).sort() };
}

const backupOfState = (state: State) => [...writeBackup(takeSnapshot(state))].join('');

/** The newest state that is readable on one disk, which is not modified. It may include uncommitted writes. */
export async function readMemberState(disk: Disk): Promise<State> {
  const state = new State();
  if (!(await loadInterrupted([disk], state))) await loadSalvaged([{ disk }], state);
  return state;
}

const processesOf = (disks: MemberDisks) => [...disks.keys()].map((name) => ({ name, client: `${name}:2379` }));

const count = (n: number, noun: string) => `${n} ${noun}${n === 1 ? '' : 's'}`;

async function loadInterrupted(disks: Iterable<Disk>, state: State): Promise<boolean> {
  for (const disk of disks) {
    const bytes = await disk.get(recoveryBlob);
    if (!bytes) continue;
    try {
      const { head, chunks } = readBackup(new TextDecoder().decode(bytes));
      loadSnapshot(state, head, chunks);
      return true;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
    }
  }
  return false;
}

interface StoredMember {
  disk: Disk;
  /** Undefined if it is missing or unreadable. */
  identity: Identity | undefined;
  /** Whether it was started with --force-new-cluster. */
  isForced: boolean;
  /** The date, in ms, at which it last had a leader. 0 if unknown. */
  activeAt: number;
}

/** Leaves out the members that know they were removed. */
async function readMembers(disks: MemberDisks): Promise<StoredMember[]> {
  const members: StoredMember[] = [];
  for (const [name, disk] of disks) {
    const storage = new Storage(disk);
    const identity = await storage.readIdentity(name).catch(() => undefined);
    const isForced = Boolean(await disk.get(forcedBlob));
    const activeAt = Number(new TextDecoder().decode(await disk.get(activeBlob))) || 0;
    if (!(await storage.isRemoved())) members.push({ disk, identity, isForced, activeAt });
  }
  return members;
}

/** The cluster with the most members, not counting those known to have stopped well before `lastActiveAt`. */
function largestClusterId(members: readonly StoredMember[], lastActiveAt: number): string | undefined {
  // Members record the date periodically, so those that stopped together have slightly different ones.
  const cutoff = lastActiveAt - 2 * activeInterval;
  const recent = members.filter(({ activeAt }) => activeAt === 0 || activeAt >= cutoff);
  const ids = recent.flatMap(({ identity }) => identity?.clusterId ?? []);
  const sizeOf = (id: string) => ids.filter((each) => each === id).length;
  return ids.toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];
}

/** Chooses the disks to recover from. They may belong to several clusters, whose logs must not be merged. */
async function disksOfCluster(disks: MemberDisks): Promise<StoredMember[]> {
  const all = await readMembers(disks);
  const newestFirst = all.filter(({ identity }) => identity).sort((a, b) => b.activeAt - a.activeAt);
  const clusterId = largestClusterId(all, newestFirst[0]?.activeAt ?? 0);
  const members = all.filter(({ identity }) => !identity || identity.clusterId === clusterId);

  const forced = newestFirst.find((each) => each.isForced && members.includes(each));
  if (!forced || members.length === 1) return members;
  // --force-new-cluster keeps the cluster's ID. Only the forced member's log shows which members it removed.
  const state = new State();
  await loadSalvaged([forced], state);
  const wasRemoved = ({ identity }: StoredMember) => state.attributes.get(identity?.id ?? '')?.removed;
  return members.filter((each) => each === forced || !wasRemoved(each));
}

/** Resolves with the commands that are readable but cannot be applied. */
async function loadSalvaged(
  members: { disk: Disk; identity?: Identity | undefined }[],
  state: State,
): Promise<Command[]> {
  let newest: LoadedSnapshot | undefined;
  const logs = [];
  for (const { disk, identity } of members) {
    for (const { id, ...attributes } of identity?.initial ?? []) state.attributes.set(id, attributes);
    const snapshot = await new DiskSnapshot(disk).load().catch((error: unknown) => {
      if (!(error instanceof CorruptLogError)) throw error;
    });
    if (snapshot && snapshot.index > (newest?.index ?? 0)) newest = snapshot;
    logs.push(await readableRecords(disk));
  }
  if (newest) loadSnapshot(state, newest.head, newest.chunks);
  const { entries, unreachable } = salvageLog(logs, newest ?? { index: 0, term: 0 });
  // The local time determines only when leases expire, which is not stored.
  const now = 0;
  for (const entry of entries) {
    if (entry.kind === EntryKind.ConfChange) state.reconfigure(readConfChange(entry).change);
    for (const command of commandsOf([entry])) state.apply(command, now);
  }
  return commandsOf(unreachable);
}

async function readableRecords(disk: Disk): Promise<readonly LogRecord[]> {
  let log: Log | undefined;
  try {
    log = await disk.openLog('wal');
    return await log.read();
  } catch (error) {
    if (!(error instanceof CorruptLogError)) throw error;
    return error.readable;
  } finally {
    log?.close();
  }
}

/** An entry's data is a request ID, a space and the command as JSON. */
const commandsOf = (entries: readonly Entry[]): Command[] =>
  entries
    .filter(({ kind, data }) => kind === EntryKind.Normal && data !== '')
    .map(({ data }) => JSON.parse(data.slice(data.indexOf(' ') + 1)));

function keysOf({ put, deleteRange, txn }: Command): string[] {
  if (txn) return keysOfTxn(txn);
  const key = (put ?? deleteRange)?.key;
  return key === undefined ? [] : [key];
}

const keysOfTxn = ({ success = [], failure = [] }: TxnRequest): string[] =>
  [...success, ...failure].flatMap(({ requestPut, requestDeleteRange, requestTxn }) =>
    requestTxn ? keysOfTxn(requestTxn) : ((requestPut ?? requestDeleteRange)?.key ?? []),
  );

async function rebuild(disks: MemberDisks, state: State): Promise<string[]> {
  const backup = backupOfState(state);
  const members = membersIn(backup, processesOf(disks));
  const movedTo = [];
  // no member starts while it has this blob, so old and new members never meet
  for (const disk of disks.values()) await disk.put(recoveryBlob, new TextEncoder().encode(backup));
  for (const [name, disk] of disks)
    if (members.some((member) => member.name === name)) {
      movedTo.push(await disk.setAside(recoveryBlob));
      await writeMember(disk, backup, { name, members });
    } else if ((await disk.list()).includes('member')) await markRemoved(disk);
  for (const disk of disks.values()) await disk.delete(recoveryBlob);
  return movedTo;
}
