// Peer RPCs outside the log. The leader serves leases, membership and leadership transfer; any member serves hashes
// and the status of its disk.

import type { Json } from '../../../base/env/env.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Member, MemberChangeResponse } from '../api/types.ts';
import { etcdError } from '../errors.ts';
import type { ConfChange } from '../raft/types.ts';
import type { MemberChange } from './backend.ts';
import { hashId, hasStarted } from './identity.ts';
import type { EtcdMember } from './member.ts';
import type { Replica } from './replica.ts';
import { sharesAddress } from './state.ts';

type Args = { [key: string]: Json };

/** The fraction of the committed log that a learner must have before it can be promoted. */
const minLearnerProgress = 0.9;
const transferPollMs = 20;

const schemeAndUser = /^\w+:\/\/(?:[^@]*@)?/;
const queryAndFragment = /[?#].*/g;
const defaultPeerPort = /:2380$/;

/** Handles a local or remote call. Followers reject leader-only methods with notLeader. */
export async function handleCall(member: EtcdMember, method: string, json: Json): Promise<Json> {
  const args = json as Args;
  const replica = await member.running();
  if (method === 'hash') {
    const { hash, compactRevision } = member.state.hash(args.revision as number);
    return { id: member.identity?.id ?? '', hash, compactRevision };
  }
  if (method === 'diskStatus') return (await member.loadReadOnlyMode()).handleCall(json);
  if (method === 'replace') {
    if (replica.raft.role === 'leader') return replace(member, replica, args as unknown as JoiningMember);
    return member.backend.onLeader(method, json);
  }
  if (replica.raft.role !== 'leader') throw etcdError('notLeader');
  switch (method) {
    case 'leaseRenew':
      return member.renewLease(args.id as string);
    case 'leaseRemaining': {
      const lease = member.state.lessor.get(args.id as string);
      if (!lease) return null;
      const remaining = member.state.lessor.remaining(lease, member.now());
      return { remaining, granted: lease.ttl, keys: [...lease.keys].sort() };
    }
    case 'moveLeader':
      return moveLeader(member, replica, args.target as string);
    case 'changeMember': {
      const added = await changeMember(member, replica, args as unknown as Request);
      // The member that was asked may not have applied the change yet.
      return { ...(added && { member: added }), members: member.backend.members() } as unknown as Json;
    }
    default:
      throw etcdError('notCapable');
  }
}

type Request = MemberChange & { newId?: string };

/** Sends a membership change to the leader. Resolves once the leader has applied it. */
export async function requestChange(member: EtcdMember, change: MemberChange): Promise<MemberChangeResponse> {
  const request: Request = { ...change };
  if (change.type === 'add') request.newId = hashId(`${change.peerURLs.join()}/${member.random.next()}`);
  return (await member.backend.onLeader('changeMember', request as unknown as Json)) as MemberChangeResponse;
}

function commit(replica: Replica, change: ConfChange): Promise<void> {
  return new Promise((resolve, reject) => {
    replica.proposeConfChange(change, (outcome) => ('error' in outcome ? reject(outcome.error) : resolve()));
  });
}

async function changeMember(member: EtcdMember, replica: Replica, change: Request): Promise<Member | null> {
  const members = member.backend.members();
  const { conf } = replica.raft;
  if (change.type === 'add') {
    const shown: Member = { ID: change.newId as string, peerURLs: change.peerURLs };
    if (change.isLearner) shown.isLearner = true;
    // A retry after a lost response.
    if (members.some(({ ID }) => ID === change.newId)) return shown;
    const voters = votersOf(replica, members);
    if (!change.isLearner && !readyToAdd(voters)) throw etcdError('memberNotEnoughStarted');
    if (!voters.every((voter) => member.isConnected(voter))) throw etcdError('unhealthy');
    const name = processAt(member, change.peerURLs);
    if (members.some((known) => sharesAddress(known, change.peerURLs, name))) throw etcdError('peerUrlExists');
    if (change.isLearner && conf.learners.length > 0) throw etcdError('tooManyLearners');
    const ID = change.newId as string;
    const added: Member = { ID, name, peerURLs: change.peerURLs };
    const type = change.isLearner ? 'addLearner' : 'addVoter';
    const context = JSON.stringify({ member: added });
    await commit(replica, { changes: [{ type, id: ID }], transition: 'simple', context });
    return shown;
  }
  if (change.type === 'update') {
    const { ID, peerURLs } = change;
    await member.backend.propose({ memberUpdate: { ID, peerURLs, name: processAt(member, peerURLs) } });
    return null;
  }
  if (change.type === 'remove') {
    if (!conf.learners.includes(change.ID)) checkRemoval(member, votersOf(replica, members), change.ID);
    if (!members.some(({ ID }) => ID === change.ID)) throw etcdError('memberNotFound');
    await commit(replica, { changes: [{ type: 'remove', id: change.ID }], transition: 'simple' });
    return null;
  }
  const learner = members.find(({ ID }) => ID === change.ID);
  if (!learner) throw etcdError('memberNotFound');
  const match = change.ID === replica.raft.id ? Infinity : (replica.raft.progress.get(change.ID)?.match ?? 0);
  if (match < replica.raft.log.committed * minLearnerProgress || !hasStarted(learner))
    throw etcdError('learnerNotReady');
  if (!conf.learners.includes(change.ID)) throw etcdError('memberNotLearner');
  await commit(replica, { changes: [{ type: 'addVoter', id: change.ID }], transition: 'simple' });
  return null;
}

/** The process that would listen on URLs validated by readPeerUrls. On another port, none ever does. */
function processAt({ config }: EtcdMember, [url = '']: string[]): string {
  const host = url.replace(schemeAndUser, '').replace(queryAndFragment, '').replace(defaultPeerPort, '');
  return config.members.find(({ hosts }) => hosts?.includes(host))?.name ?? host;
}

const votersOf = (replica: Replica, members: Member[]) =>
  members.filter(({ ID = '' }) => replica.raft.conf.voters.includes(ID));

const quorumOf = (voterCount: number) => Math.floor(voterCount / 2) + 1;

/** Whether started voters remain a quorum after an addition. A second voter may always be added, for a restore. */
function readyToAdd(voters: Member[]): boolean {
  const startedCount = voters.filter(hasStarted).length;
  return (voters.length === 1 && startedCount === 1) || startedCount >= quorumOf(voters.length + 1);
}

/** Rejects a removal that would leave no quorum of started or of connected voters. */
function checkRemoval(member: EtcdMember, voters: Member[], id: string): void {
  const rest = voters.filter(({ ID }) => ID !== id);
  if (rest.filter(hasStarted).length < quorumOf(rest.length)) throw etcdError('memberNotEnoughStarted');
  // Removing a disconnected member cannot lose quorum.
  const connected = voters.filter((voter) => member.isConnected(voter));
  if (!connected.some(({ ID }) => ID === id)) return;
  if (connected.length - 1 < quorumOf(voters.length - 1)) throw etcdError('unhealthy');
}

interface JoiningMember {
  id: string;
  name: string;
  peerURLs: string[];
  clientURLs: string[];
  begun: number;
  /** Admit it although its process was removed. */
  rejoins: boolean;
}

/**
 * Admits a joining member. If `member add` assigned it an ID, returns that ID, to one process only. Otherwise it has
 * lost its disk: atomically replaces its old ID with the new one, and returns null.
 */
async function replace(member: EtcdMember, replica: Replica, joining: JoiningMember): Promise<Json> {
  const known = member.backend.members();
  if (known.some(({ ID }) => ID === joining.id)) return null;
  const { attributes } = member.state;
  const { name, begun } = joining;
  const announced = known.find((each) => {
    const claim = attributes.get(each.ID ?? '')?.begun;
    return each.name === name && (claim ? claim === begun : !hasStarted(each));
  });
  if (announced?.ID) {
    // It counts as started only once it has stored the ID. If it dies before, a cluster without quorum needs that ID.
    await member.backend.propose({ memberAttributes: { ID: announced.ID, name, clientURLs: [], begun } });
    return announced.ID;
  }
  if (member.wasRemoved(name) && !joining.rejoins) throw etcdError('memberNotFound');
  const sameName = known.filter((each) => each.name === name);
  // A delayed request from a dead process must not evict its successor.
  const hasSuccessor = sameName.some(({ ID = '' }) => (attributes.get(ID)?.begun ?? 0) > begun);
  if (hasSuccessor) throw etcdError('memberNotFound');

  const old = sameName.map(({ ID }) => ID as string);
  const rest = replica.raft.conf.voters.filter((id) => !old.includes(id));
  // At least one voter must remain. A single one is a point of failure, but there is no alternative.
  if (rest.length === 0) throw etcdError('memberNotEnoughStarted');
  const added: Member = {
    ID: joining.id,
    name: joining.name,
    peerURLs: joining.peerURLs,
    clientURLs: joining.clientURLs,
  };
  await commit(replica, {
    changes: [...old.map((id) => ({ type: 'remove' as const, id })), { type: 'addLearner' as const, id: joining.id }],
    transition: 'joint',
    context: JSON.stringify({ member: added, begun: joining.begun }),
  });
  if (!member.backend.members().some(({ ID }) => ID === joining.id)) throw etcdError('unhealthy');
  return null;
}

async function moveLeader(member: EtcdMember, replica: Replica, target: string): Promise<Json> {
  const { raft } = replica;
  if (target === raft.id) return null;
  raft.transferLeadership(target);
  replica.drain();
  const deadline = monotonic(member.clock) + member.timeout;
  while (raft.leader !== target) {
    if (monotonic(member.clock) > deadline) throw etcdError('timeoutLeaderTransfer');
    await new Promise<void>((resolve) => member.clock.after(transferPollMs, resolve));
  }
  return null;
}
