// Discovery: an empty or damaged member polls its peers until it can bootstrap or join a cluster (identity.ts).

import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { NotMemberError } from '../errors.ts';
import {
  announcedIdentity,
  decide,
  foundingIdentity,
  type HelloReply,
  type Identity,
  isQuorumLost,
  joiningIdentity,
  missingVoter,
} from './identity.ts';
import type { EtcdMember } from './member.ts';

/** The polling interval and discovery timeout, in ms. */
const helloInterval = 100;
const helloTimeoutMs = 10_000;
/** ms after which peers that respond but do not admit this member count as having no quorum. */
const joinTimeout = 30_000;

export type DiscoveryHost = Pick<EtcdMember, 'config' | 'clock' | 'halted' | 'peers' | 'timeout'>;

/** Why a member has no identity. 'removed': its data is that of a member that was removed. */
export type DiskState = 'empty' | 'damaged' | 'removed';

/**
 * Returns undefined if the member stops first, and rejects if it may not join. The caller fills `replies`. Polling
 * continues after `noQuorum`.
 */
export async function findIdentity(
  member: DiscoveryHost,
  incarnation: string,
  replies: Map<string, HelloReply>,
  { disk, noQuorum }: { disk: DiskState; noQuorum(): void },
): Promise<Identity | undefined> {
  const { name, members, initialCluster } = member.config;
  const { members: founders = members, state = 'new', error } = initialCluster ?? {};
  if (error && disk === 'empty') throw new Error(error);
  const mayBootstrap = disk === 'empty' && state === 'new';
  const isSubset = founders.length < members.length;
  // Founders ignore other machines, which may belong to another cluster.
  const peers = (mayBootstrap ? founders : members).map((each) => each.name).filter((other) => other !== name);
  const startTime = monotonic(member.clock);
  let firstJoin: number | undefined;
  while (!member.halted) {
    const timedOut = monotonic(member.clock) - startTime > helloTimeoutMs;
    const decision = decide({ name, incarnation, damaged: !mayBootstrap }, founders, replies, timedOut);
    if (decision === 'found') {
      const saw: Record<string, string> = {};
      for (const reply of replies.values()) if (reply.incarnation) saw[reply.name] = reply.incarnation;
      const clusterToken = isSubset && founders.length === 1 ? incarnation : '';
      return foundingIdentity(name, founders, saw, clusterToken);
    }
    const reply = decision === 'ask' ? undefined : replies.get(decision.join);
    if (reply) checkStanding(member, reply, disk);
    else if (timedOut && disk === 'removed') throw new NotMemberError();
    else if (timedOut && disk === 'empty' && state === 'existing')
      throw new Error(
        'cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs',
      );

    const awaited = reply?.voters ?? founders.map((each) => each.name);
    const mayAwaitOthers = !reply && isSubset && !timedOut;
    const allReplied = !mayAwaitOthers && awaited.every((other) => other === name || replies.has(other));
    const isLost = allReplied && isQuorumLost(replies);
    const joining = reply?.identity && joiningIdentity(name, incarnation, reply.identity);
    const missing = allReplied || timedOut ? missingVoter(name, replies, awaited) : undefined;
    if (joining && missing) return announcedIdentity(joining, missing);

    const isRefused = allReplied && firstJoin !== undefined && monotonic(member.clock) - firstJoin > joinTimeout;
    const isKnownMember = typeof reply?.standing === 'number';
    const hadData = reply ? isKnownMember && !reply.announced : mayBootstrap;
    if ((isLost || isRefused) && (disk === 'damaged' || hadData)) noQuorum();
    if (joining && !isLost) {
      firstJoin = allReplied ? (firstJoin ?? monotonic(member.clock)) : undefined;
      const identity = await join(member, reply.name, joining, startTime);
      if (identity) return identity;
      replies.delete(reply.name);
    }
    for (const other of peers) member.peers.sendHello(other, mayBootstrap ? incarnation : undefined);
    await new Promise<void>((resolve) => member.clock.after(helloInterval, resolve));
  }
  return undefined;
}

/** Throws if the responder's cluster does not expect this member. */
function checkStanding({ config }: DiscoveryHost, { standing, announced }: HelloReply, disk: DiskState): void {
  const { state, members = [] } = config.initialCluster ?? {};
  if (state === 'rejoin') return;
  const hasWrongCount = typeof standing !== 'number' || (announced && standing !== members.length);
  if (state === 'existing' && hasWrongCount) throw new Error('error validating peerURLs: member count is unequal');
  if (standing === 'removed' || (standing === 'unknown' && disk === 'removed')) throw new NotMemberError();
}

/** Requests admission to a running cluster with a new ID. */
async function join(
  member: DiscoveryHost,
  peer: string,
  identity: Identity,
  begun: number,
): Promise<Identity | undefined> {
  const { name, members } = member.config;
  const own = members.find((known) => known.name === name);
  const peerAddress = own?.peer ?? `${name}:2380`;
  const clientAddress = own?.client ?? `${name}:2379`;
  const args = {
    id: identity.id,
    name,
    peerURLs: [`http://${peerAddress}`],
    clientURLs: [`http://${clientAddress}`],
    begun,
    rejoins: member.config.initialCluster?.state === 'rejoin',
  };
  try {
    const announced = await member.peers.call(peer, 'replace', args, member.timeout);
    return typeof announced === 'string' ? announcedIdentity(identity, announced) : identity;
  } catch {
    return undefined;
  }
}
