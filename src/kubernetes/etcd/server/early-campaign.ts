// Campaigns soon after startup, so that members that start together need not wait for an election timeout. PreVote
// makes this harmless if there is a leader.

import type { Cancel, Clock } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import type { Replica } from './replica.ts';

const maxEarlyTries = 8;
/** The delays of early campaigns, in ticks: `min` plus a random part of `jitter`. */
const firstCampaignDelay = { min: 0.2, jitter: 2 };
const nextCampaignDelay = { min: 2, jitter: 3 };

interface CampaignHost {
  readonly clock: Clock;
  readonly random: Random;
  /** The length of a tick, in ms. */
  readonly tick: number;
  readonly halted: boolean;
  readonly peers: { readonly paused: boolean };
}

/** Tries until there is a leader. A member that sees another candidate's new term skips an attempt. */
export function campaignEarly(host: CampaignHost, replica: Replica): Cancel {
  const { raft } = replica;
  const delayMs = ({ min, jitter }: { min: number; jitter: number }) => (min + jitter * host.random.next()) * host.tick;
  let tries = 0;
  let { term } = raft;
  const campaign = () => {
    if (host.halted || raft.leader !== '' || raft.role === 'leader' || tries++ === maxEarlyTries) return;
    cancel = host.clock.after(delayMs(nextCampaignDelay), campaign);
    const isNewTerm = raft.term !== term && raft.vote !== raft.id;
    term = raft.term;
    if (isNewTerm || host.peers.paused || raft.role === 'candidate') return;
    raft.campaign();
    replica.drain();
  };
  let cancel = host.clock.after(delayMs(firstCampaignDelay), campaign);
  return () => cancel();
}
