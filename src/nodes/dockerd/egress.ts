// Finds out whether a container's process tried to reach the internet, to explain its failure.

import type { Env } from '../../base/env/env.ts';
import { since } from '../../base/lib/async/date-steps.ts';
import { setNewest } from '../../base/lib/set-newest.ts';
import type { Agent } from '../machine/agent.ts';
import type { ContainerRecord } from './api.ts';

/** An address stays in the nftables set `egress` for this long after its last rejected packet. */
export const egressTimeoutSeconds = 3600;
const maxWatched = 200;

/** An element of the set: "172.17.0.2 expires 59m58s996ms". */
const setElement = /(?<ip>[\d.]+) (?:timeout \w+ )?expires (?<expires>\w+)/g;
const durationPart = /(?<count>\d+)(?<unit>ms|h|m|s)/g;
const unitMs: Record<string, number> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** The time in ms since the last rejected packet from `ip`, according to a listing of the set. */
export function ageOfAttempt(listing: string, ip: string): number | undefined {
  const expires = [...listing.matchAll(setElement)].find(({ groups }) => groups?.ip === ip)?.groups?.expires;
  if (!expires) return undefined;
  let age = egressTimeoutSeconds * 1000;
  for (const [, count, unit = ''] of expires.matchAll(durationPart)) age -= Number(count) * (unitMs[unit] ?? 0);
  return age;
}

interface Watch {
  ip: string;
  startedAt: number;
  /** The embedded DNS server forwards nothing, so its lookups cause no rejected packet. */
  lookedUpExternalName?: boolean;
}

export class EgressMonitor {
  private readonly env: Env;
  private readonly agent: Agent;
  /** By container ID. An entry outlasts its container, which `--rm` removes as it exits. */
  private readonly watched = new Map<string, Watch>();

  constructor(env: Env, agent: Agent) {
    this.env = env;
    this.agent = agent;
  }

  /** Call before a process starts. Earlier attempts do not count, since addresses are reused. */
  watch({ status, ip }: ContainerRecord): void {
    setNewest(this.watched, status.id, { ip, startedAt: this.env.clock.now() }, maxWatched);
  }

  /** A name without a dot is probably meant to be a container's. */
  recordFailedLookup({ status }: ContainerRecord, name: string): void {
    const watch = this.watched.get(status.id);
    if (watch && name.includes('.') && !name.endsWith('.arpa')) watch.lookedUpExternalName = true;
  }

  /** Whether the container has attempted egress since its latest process started. */
  async wasAttempted(id: string): Promise<boolean> {
    const watch = this.watched.get(id);
    if (!watch?.ip) return false;
    if (watch.lookedUpExternalName) return true;
    const { stdout } = await this.agent.run({ command: ['/usr/sbin/nft', 'list set ip docker egress'] });
    const age = ageOfAttempt(new TextDecoder().decode(stdout), watch.ip);
    return age !== undefined && age <= since(this.env.clock, watch.startedAt);
  }
}
