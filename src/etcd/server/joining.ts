// Discovery: an empty or damaged member polls its peers until it can bootstrap or join a cluster (identity.ts).

import { monotonic } from '../../lib/async/date-steps.ts';
import {
  announcedIdentity,
  decide,
  foundingIdentity,
  type HelloReply,
  type Identity,
  isQuorumLost,
  joiningIdentity,
} from './identity.ts';
import type { EtcdMember } from './member.ts';

/** The polling interval and discovery timeout, in ms. */
const helloInterval = 100;
const helloTimeoutMs = 10_000;
/** ms after which peers that respond but do not admit this member count as having no quorum. */
const joinTimeout = 30_000;

/** Returns undefined if the member stops first. The caller fills `replies`. Polling continues after `noQuorum`. */
export async function findIdentity(
  member: EtcdMember,
  incarnation: string,
  replies: Map<string, HelloReply>,
  { damaged, noQuorum }: { damaged: boolean; noQuorum(): void },
): Promise<Identity | undefined> {
  const { name, members } = member.config;
  const startTime = monotonic(member.clock);
  let firstJoin: number | undefined;
  while (!member.halted) {
    const timedOut = monotonic(member.clock) - startTime > helloTimeoutMs;
    const decision = decide({ name, incarnation, damaged }, members, replies, timedOut);
    if (decision === 'found') {
      const saw: Record<string, string> = {};
      for (const reply of replies.values()) if (reply.incarnation) saw[reply.name] = reply.incarnation;
      return foundingIdentity(name, members, saw);
    }
    const allReplied = members.every((other) => other.name === name || replies.has(other.name));
    const isLost = allReplied && isQuorumLost(replies);
    if (isLost || (allReplied && firstJoin !== undefined && monotonic(member.clock) - firstJoin > joinTimeout))
      noQuorum();
    if (decision !== 'ask' && !isLost) {
      firstJoin = allReplied ? (firstJoin ?? monotonic(member.clock)) : undefined;
      const identity = await join(
        member,
        decision.join,
        joiningIdentity(name, incarnation, decision.cluster),
        startTime,
      );
      if (identity) return identity;
      replies.delete(decision.join);
    }
    for (const other of members)
      if (other.name !== name) member.peers.sendHello(other.name, damaged ? undefined : incarnation);
    await new Promise<void>((resolve) => member.clock.after(helloInterval, resolve));
  }
  return undefined;
}

/** Requests admission to a running cluster with a new ID. */
async function join(
  member: EtcdMember,
  peer: string,
  identity: Identity,
  begun: number,
): Promise<Identity | undefined> {
  const { name, members } = member.config;
  const own = members.find((known) => known.name === name);
  const args = {
    id: identity.id,
    name,
    peerURLs: [`http://${own?.peer ?? `${name}:2380`}`],
    clientURLs: [`http://${own?.client ?? `${name}:2379`}`],
    begun,
  };
  try {
    const announced = await member.peers.call(peer, 'replace', args, member.timeout);
    return typeof announced === 'string' ? announcedIdentity(identity, announced) : identity;
  } catch {
    return undefined;
  }
}
