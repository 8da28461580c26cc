// A member's Raft ID and cluster ID, and how a member with an empty disk obtains them.
//
// A member that lost its disk has lost its votes and acknowledged entries, so it must not reuse its ID. It queries its
// peers, and if all are empty they bootstrap a cluster. If a peer belongs to a cluster that this incarnation did not
// bootstrap, one joint change removes the old ID and adds a new one as a learner, to be promoted once caught up.
//
// Invariant: two processes that do not share a disk never use the same ID. For the exception, see `missingVoter`.

import { fnv1a64 } from '../../../base/lib/encoding/checksum.ts';
import type { Member } from '../api/types.ts';
import type { MemberConfig } from './peers.ts';

interface InitialMember {
  id: string;
  name: string;
  peerURLs: string[];
  clientURLs: string[];
}

export interface Identity {
  id: string;
  clusterId: string;
  /** The bootstrap configuration, which applies before the first log entry. */
  initial: InitialMember[];
  /** Joined a running cluster: promoted from learner once caught up. */
  joined: boolean;
  /** The incarnations of the peers that were empty at bootstrap, by name. */
  saw: Record<string, string>;
}

/** 64 bits of FNV-1a as a decimal string, never 0. */
export function hashId(text: string): string {
  return (fnv1a64(text) || 1n).toString();
}

/** Checks an identity that was stored without a checksum: the IDs of founders follow from their names. */
export function isConsistent({ id, clusterId, initial, saw }: Identity, name: string): boolean {
  const isFounder = Object.keys(saw).length > 0 || initial.every((member) => member.name === name);
  if (isFounder && !initial.some((member) => member.id === id)) return false;
  return /^\d+$/.test(id) && initial.every((member) => member.id === hashId(`${clusterId}/${member.name}`));
}

export interface HelloReply {
  name: string;
  /** Set if the responder belongs to a cluster. */
  identity?: Identity;
  /** Set if the responder's disk is empty. */
  incarnation?: string;
  /** The voters' names, once the responder has loaded its log. */
  voters?: string[];
  /** With `voters`: the ID that was added for the asking process, if it has not started. */
  announced?: string | undefined;
  /** With `voters`: the number of members, if the asking process is one of them. Otherwise whether it was removed. */
  standing?: number | 'removed' | 'unknown';
  /** The responder has data that it cannot load. */
  damaged?: boolean;
}

/** A member publishes its client URLs when it first starts. */
export const hasStarted = ({ clientURLs = [] }: Member) => clientURLs.length > 0;

/** The identity of a member that bootstraps a cluster. `token` tells it from other clusters of the same members. */
export function foundingIdentity(
  name: string,
  members: readonly MemberConfig[],
  saw: Record<string, string>,
  token = '',
): Identity {
  const names = members.map((member) => member.name).sort();
  const clusterId = hashId(names.join(',') + token);
  const initial = members.map((member) => ({
    id: hashId(`${clusterId}/${member.name}`),
    name: member.name,
    peerURLs: [`http://${member.peer ?? `${member.name}:2380`}`],
    clientURLs: [`http://${member.client}`],
  }));
  const own = initial.find((member) => member.name === name);
  if (!own) throw new RangeError(`${name} is not among the members`);
  return { id: own.id, clusterId, initial, joined: false, saw };
}

/** The identity of a member that joins a running cluster. */
export function joiningIdentity(name: string, incarnation: string, cluster: Identity): Identity {
  return { ...cluster, id: hashId(`${cluster.clusterId}/${name}/${incarnation}`), joined: true, saw: {} };
}

/** Uses the ID assigned by `member add`. Promotion is then left to the operator. */
export function announcedIdentity(joining: Identity, id: string): Identity {
  return { ...joining, id, joined: false };
}

/**
 * Decides whether an empty member bootstraps a cluster, joins one or keeps polling. After the discovery timeout
 * (`timedOut`), a quorum of empty members may bootstrap, unless a member is known to have data.
 */
export function decide(
  own: { name: string; incarnation: string; damaged: boolean },
  members: readonly MemberConfig[],
  replies: ReadonlyMap<string, HelloReply>,
  timedOut: boolean,
): 'found' | 'ask' | { join: string; cluster: Identity } {
  let empty = 1; // this member
  let hasData = own.damaged;
  for (const { name, identity, voters, damaged } of replies.values()) {
    if (!damaged && (!identity || identity.saw[own.name] === own.incarnation)) empty++;
    else if (identity && voters) return { join: name, cluster: identity };
    else hasData = true;
  }
  if (hasData) return 'ask';
  if (empty === members.length) return 'found';
  return timedOut && empty > members.length / 2 ? 'found' : 'ask';
}

/**
 * The ID that `member add` assigned to this process, if the running voters are one short of a quorum without it. It
 * then cannot claim the ID through the log, so, as in etcd, it uses the ID that they all report.
 */
export function missingVoter(
  own: string,
  replies: ReadonlyMap<string, HelloReply>,
  voters: string[],
): string | undefined {
  if (!voters.includes(own)) return undefined;
  const ids = voters.filter((name) => replies.get(name)?.identity).map((name) => replies.get(name)?.announced);
  const isOneShortOfQuorum = ids.length === Math.floor(voters.length / 2);
  const allAgree = new Set(ids).size === 1;
  return isOneShortOfQuorum && allAgree ? ids[0] : undefined;
}

/** Whether too few voters have their data to admit a member. `replies`: those of all other members. */
export function isQuorumLost(replies: ReadonlyMap<string, HelloReply>): boolean {
  const isIntact = (name: string) => replies.get(name)?.identity !== undefined;
  const lacksQuorum = (voters: string[]) => 2 * voters.filter(isIntact).length <= voters.length;
  return [...replies.values()].every(({ identity, voters }) => !identity || (voters && lacksQuorum(voters)));
}
