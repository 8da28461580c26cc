// The replicated state machine. Members that apply the same commands in order have the same state and responses.
//
// Invariant: a rejected command leaves the state unchanged, and `apply` returns its error instead of throwing it.

import { fnvOffsetBasis, fnvPrime } from '../../../base/lib/encoding/fnv.ts';
import type { AlarmMember, AlarmResponse, LeaseGrantResponse, Member, ResponseHeader } from '../api/types.ts';
import { EtcdError } from '../client/types.ts';
import { etcdError } from '../errors.ts';
import { Lessor } from '../lease/lessor.ts';
import { Store } from '../mvcc/store.ts';
import type { ConfChange } from '../raft/types.ts';
import type { Command } from './commands.ts';
import { deleteRange, put, txn } from './txn.ts';

export type Outcome = { response: { header?: ResponseHeader } } | { error: EtcdError };

export interface MemberAttributes {
  name: string;
  clientURLs: string[];
  peerURLs?: string[];
  /** The start time, on the cluster clock, of the process that joined with this ID. */
  begun?: number;
  /** A removed ID is never used again. */
  removed?: boolean;
}

export class State {
  readonly store = new Store();
  readonly lessor = new Lessor();
  /** Alarms raised, as "memberID/type". */
  readonly alarms = new Set<string>();
  /** What members published about themselves, by id. */
  readonly attributes = new Map<string, MemberAttributes>();

  /** `now` is the local time. Only lease expiry times, which are not replicated, depend on it. */
  apply(command: Command, now: number): Outcome {
    try {
      return { response: this.run(command, now) };
    } catch (error) {
      if (error instanceof EtcdError) return { error };
      throw error;
    }
  }

  /** Updates the members' attributes for a configuration change. */
  reconfigure({ changes, transition, context = '{}' }: ConfChange): void {
    const { member: added, begun = 0 } = JSON.parse(context) as { member?: Member; begun?: number };
    for (const [id, known] of this.attributes) {
      const type = changes.find((change) => change.id === id)?.type;
      if (type === 'remove' || transition === 'force')
        this.attributes.set(id, { ...known, removed: type !== 'addVoter' });
    }
    if (!added?.ID) return;
    const { name = '', peerURLs = [], clientURLs = [] } = added;
    this.attributes.set(added.ID, { name, peerURLs, clientURLs, begun });
  }

  private run(command: Command, now: number): { header?: ResponseHeader } {
    if (this.has('CORRUPT') && !command.alarm && !command.memberAttributes) throw etcdError('corrupt');
    const { store, lessor } = this;
    if (command.put) {
      if (this.has('NOSPACE')) throw etcdError('noSpace');
      return put(store, lessor, command.put);
    }
    if (command.txn) {
      if (this.has('NOSPACE') && writes(command.txn)) throw etcdError('noSpace');
      return txn(store, lessor, command.txn);
    }
    if (command.deleteRange) return deleteRange(store, lessor, command.deleteRange);
    if (command.compaction) {
      store.compact(command.compaction.revision ?? 0);
      return { header: { revision: store.currentRevision } };
    }
    if (command.leaseGrant) return this.grant(command.leaseGrant, now);
    if (command.leaseRevoke) return this.revoke(command.leaseRevoke.ID ?? '0');
    if (command.leaseCheckpoint) {
      for (const { ID, remainingTTL } of command.leaseCheckpoint.checkpoints) lessor.checkpoint(ID, remainingTTL);
      return { header: { revision: store.currentRevision } };
    }
    if (command.alarm) return this.alarm(command.alarm);
    if (command.memberAttributes) this.publishAttributes(command.memberAttributes);
    if (command.memberUpdate) this.updateMember(command.memberUpdate);
    return { header: { revision: store.currentRevision } };
  }

  private publishAttributes({ ID, ...published }: NonNullable<Command['memberAttributes']>): void {
    const known = this.attributes.get(ID);
    // Only one process may claim the ID of a member that was added.
    const isClaim = Boolean(published.begun);
    const isTaken = Boolean(known?.begun || known?.clientURLs.length);
    if (!isClaim || !isTaken) this.attributes.set(ID, { ...known, ...published });
    else if (known?.begun !== published.begun) throw etcdError('memberExists');
  }

  private updateMember({ ID, peerURLs, name }: NonNullable<Command['memberUpdate']>): void {
    const known = this.attributes.get(ID);
    if (!known || known.removed) throw etcdError('memberNotFound');
    const renamed = name && known.clientURLs.length === 0 ? { name } : undefined;
    for (const [id, other] of this.attributes)
      if (id !== ID && !other.removed && sharesAddress(other, peerURLs, renamed?.name))
        throw etcdError('peerUrlExists');
    this.attributes.set(ID, { ...known, ...renamed, peerURLs });
  }

  private grant(request: { ID: string; TTL: number }, now: number): LeaseGrantResponse {
    if (this.has('NOSPACE')) throw etcdError('noSpace');
    if (this.lessor.get(request.ID)) throw etcdError('leaseExists');
    this.lessor.grant(request.ID, request.TTL, now);
    return { header: { revision: this.store.currentRevision }, ID: request.ID, TTL: request.TTL };
  }

  /** Revokes a lease and deletes its keys in one revision. */
  private revoke(id: string): { header: ResponseHeader } {
    const lease = this.lessor.get(id);
    if (!lease) throw etcdError('leaseNotFound');
    const keys = [...lease.keys].sort();
    this.store.write(() => {
      for (const key of keys) this.store.deleteRange(key, undefined);
    });
    this.lessor.remove(id);
    return { header: { revision: this.store.currentRevision } };
  }

  has(type: 'NOSPACE' | 'CORRUPT'): boolean {
    for (const alarm of this.alarms) if (alarm.endsWith(`/${type}`)) return true;
    return false;
  }

  /** Alarms of one type, or all of them for NONE. */
  alarmList(type: string = 'NONE'): AlarmMember[] {
    return [...this.alarms]
      .map((alarm) => {
        const [memberID, kind] = alarm.split('/') as [string, 'NOSPACE' | 'CORRUPT'];
        return memberID === '0' ? { alarm: kind } : { memberID, alarm: kind };
      })
      .filter((alarm) => type === 'NONE' || alarm.alarm === type);
  }

  private alarm(request: NonNullable<Command['alarm']>): AlarmResponse {
    const type = typeof request.alarm === 'string' ? request.alarm : 'NONE';
    const name = `${request.memberID ?? '0'}/${type}`;
    const shown: AlarmMember = type === 'NONE' ? {} : { alarm: type };
    if (request.memberID && request.memberID !== '0') shown.memberID = request.memberID;
    const responseOf = (alarms: AlarmMember[]): AlarmResponse => (alarms.length > 0 ? { alarms } : {});
    if (request.action === 'ACTIVATE') {
      if (type === 'NONE') return {};
      this.alarms.add(name);
      return responseOf([shown]);
    }
    if (request.action === 'DEACTIVATE') return responseOf(this.alarms.delete(name) ? [shown] : []);
    return responseOf(this.alarmList(type));
  }

  /** FNV-1a of the versions up to `revision` (0: latest). Comparable only at the same compact revision. */
  hash(revision = 0): { hash: number; compactRevision: number; revision: number } {
    const upTo = revision > 0 ? revision : this.store.currentRevision;
    if (upTo > this.store.currentRevision) throw etcdError('futureRevision');
    if (upTo < this.store.compactRevision) throw etcdError('compacted');
    let hash = fnvOffsetBasis;
    const mix = (text: string) => {
      for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), fnvPrime);
    };
    this.store.versions('', upTo, this.store.compactRevision, (version) => {
      mix(version.key);
      mix(`\0${version.createRevision}.${version.modRevision}.${version.sub}.${version.version}.${version.lease}\0`);
      mix(version.value);
      return undefined;
    });
    return { hash: hash >>> 0, compactRevision: this.store.compactRevision, revision: upTo };
  }
}

/** Two members cannot have the same peer URL or run as the same process. */
export const sharesAddress = (other: Pick<Member, 'name' | 'peerURLs'>, peerURLs: string[], name?: string) =>
  other.name === name || other.peerURLs?.some((url) => peerURLs.includes(url));

/** Whether a transaction could add bytes. */
function writes(request: NonNullable<Command['txn']>): boolean {
  return [...(request.success ?? []), ...(request.failure ?? [])].some(
    (op) => op.requestPut !== undefined || (op.requestTxn !== undefined && writes(op.requestTxn)),
  );
}
