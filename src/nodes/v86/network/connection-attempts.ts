// Records the destinations that pods dial in an nftables set. Conntrack cannot provide them: it keeps no entry for a
// refused or dropped connection.

import { firstTracePort } from '../../../kubernetes/api/endpoints/failures.ts';
import type { ConnectionAttempt, NodeConnectionAttempt } from '../../../kubernetes/cri/inspection.ts';
import type { Agent } from '../../machine/agent.ts';
import { bridge } from '../containers/pod-sandboxes.ts';

const timeoutMs = 600_000;
/** Entries age by the guest's clock, pods by the cluster's. */
const clockSkewMs = 10_000;
const unitMs: Record<string, number> = { m: 60_000, s: 1000, ms: 1 };
const tcpProtocolNumber = '6';
const setElement =
  /(?<source>[\d.]+) \. (?<address>[\d.]+) \. (?<protocol>\d+) \. (?<port>\d+) [^,]*?expires (?<expires>\w+)/g;

const podTable = 'diagnostics';

/**
 * Records the connections that arrive at these interfaces. A nat chain sees only the first packet of a connection; this
 * priority puts it before Service and hostPort translation. The connections of a diagnosis are left out.
 */
export function attemptRules(table: string, interfaces: string[]): string {
  const match = `meta l4proto { tcp, udp } th sport < ${firstTracePort}`;
  const update = `${match} update @dialled { ip saddr . ip daddr . meta l4proto . th dport }`;
  return `
table ip ${table}
delete table ip ${table}
table ip ${table} {
  set dialled {
    type ipv4_addr . ipv4_addr . inet_proto . inet_service
    flags dynamic, timeout; timeout ${timeoutMs / 1000}s; gc-interval 1m; size 1024
  }
  chain prerouting {
    type nat hook prerouting priority -120;
    ${interfaces.map((name) => `iifname "${name}" ${update}`).join('\n')}
  }
}
`;
}

export const connectionAttemptRules = attemptRules(podTable, [bridge]);

/** Entries older than `podAgeMs` belong to a previous pod with the same IP address. */
export async function connectionAttempts(agent: Agent, podIp: string, podAgeMs: number): Promise<ConnectionAttempt[]> {
  return (await nodeConnectionAttempts(agent)).filter(
    ({ source, ageMs }) => source === podIp && ageMs <= podAgeMs + clockSkewMs,
  );
}

/** Newest first. */
export async function nodeConnectionAttempts(agent: Agent, table = podTable): Promise<NodeConnectionAttempt[]> {
  const { stdout } = await agent.run({ command: ['/usr/sbin/nft', '-p', `list set ip ${table} dialled`] });
  const listing = new TextDecoder().decode(stdout);
  const attempts = [...listing.matchAll(setElement)].map((match) => {
    const { source = '', address = '', protocol, port, expires = '' } = match.groups ?? {};
    return {
      source,
      protocol: protocol === tcpProtocolNumber ? 'TCP' : 'UDP',
      address,
      port: Number(port),
      ageMs: timeoutMs - durationMs(expires),
    };
  });
  return attempts.sort((a, b) => a.ageMs - b.ageMs);
}

/** Parses an nft duration, such as "9m58s20ms". */
function durationMs(text: string): number {
  let total = 0;
  for (const match of text.matchAll(/(?<count>\d+)(?<unit>\D+)/g)) {
    const { count, unit = '' } = match.groups ?? {};
    total += Number(count) * (unitMs[unit] ?? 0);
  }
  return total;
}
