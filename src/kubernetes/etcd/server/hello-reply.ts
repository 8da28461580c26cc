// Builds an established member's reply to a peer that is discovering the cluster.

import { type HelloReply, hasStarted, type Identity } from './identity.ts';
import type { EtcdMember } from './member.ts';

export function describeCluster(member: EtcdMember, identity: Identity, from: string): HelloReply {
  const { name } = member.config;
  const voters = member.replica?.raft.conf.voters.map((id) => member.state.attributes.get(id)?.name ?? id);
  if (!voters) return { name, identity };
  const members = member.backend.members();
  const asker = members.find((each) => each.name === from);
  let standing: HelloReply['standing'] = 'unknown';
  if (asker) standing = members.length;
  else if (member.wasRemoved(from)) standing = 'removed';

  // A claimed ID may have voted. Reusing it is safe only with two voters, where every commit needed this
  // member too.
  const isClaimed = Boolean(member.state.attributes.get(asker?.ID ?? '')?.begun);
  const isFree = voters.length === 2 || !isClaimed;
  return {
    name,
    identity,
    voters,
    standing,
    announced: asker && !hasStarted(asker) && isFree ? asker.ID : undefined,
  };
}
