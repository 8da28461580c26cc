// Completes the membership of a member that has joined an existing cluster.

import type { Raft } from '../raft/raft.ts';
import { hasStarted, type Identity } from './identity.ts';
import type { EtcdMember } from './member.ts';

const retryTicks = 5;

/** Publishes the member's client URL and, unless an operator added it, requests its promotion to a voter. */
export async function finishJoining(member: EtcdMember, raft: Raft, { id: ID, joined }: Identity): Promise<void> {
  const { name, members } = member.config;
  const clientURLs = [`http://${members.find((each) => each.name === name)?.client}`];
  while (!member.halted) {
    await new Promise<void>((resolve) => member.clock.after(retryTicks * member.tick, resolve));
    const own = member.state.attributes.get(ID);
    if (!own) continue;
    if (!hasStarted(own)) await member.backend.propose({ memberAttributes: { ID, name, clientURLs } }).catch(() => {});
    else if (joined && raft.isLearner) await member.backend.changeMember({ type: 'promote', ID }).catch(() => {});
    else if (!joined || raft.conf.voters.includes(ID)) return;
  }
}
