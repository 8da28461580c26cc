// The nftables tables of a capture. They enable nftrace for the packets that may belong to its connection, and change
// no packet.
// Invariant: each combination of addresses, length and flags is traced once, and a full set ends the tracing.

import { parseIp } from '../../../kubernetes/api/util/ip.ts';
import { type CaptureFilter, captureTable, portsPerCapture } from './protocol.ts';

/** How many packets are traced with the capture's ports, and with a node's address. */
export const traceLimits = { own: 96, others: 160 };
/** The capture sends itself datagrams at this address, to learn how far `nft monitor` has got. */
export const markerIp = '127.0.84.1';

const families = ['ip', 'bridge'];
const vxlanPort = 8472;
/** Hook priorities. */
const beforeAllChains = -500;
const afterAllChains = 500;
/** The raw fields are the transport header's two ports and the TCP flags. */
const packetKey = 'ip saddr . ip daddr . @th,0,32 . ip length . @th,104,8';
/** A counter, then the first 40 bytes of the packet in three parts. */
const headerKey = 'numgen inc mod 65536 . @nh,0,128 . @nh,128,128 . @nh,256,64';
/** A listed `headerKey`. nft omits the leading zeros of each part. */
const headerElement = /(?<sequence>\d+) \. 0x(?<first>\w+) \. 0x(?<second>\w+) \. 0x(?<third>\w+)/g;

export const removalRules = (port: number): string =>
  families
    .map((family) => `add table ${family} ${captureTable}${port}\ndelete table ${family} ${captureTable}${port}\n`)
    .join('');

/** Starts the tracing. Until then the sets stay empty, because `nft monitor` aborts if it loads their elements. */
export const enablingRules = (port: number): string =>
  families.map((family) => `add element ${family} ${captureTable}${port} protocols { tcp, udp }\n`).join('');

/** Throws if the filter has an invalid value. */
export function captureRules({ port, podIp, nodeIps }: CaptureFilter): string {
  const invalid = [podIp, ...nodeIps].find((ip) => !/^[\d.]+$/.test(ip) || !parseIp(ip));
  if (invalid !== undefined || !Number.isInteger(port)) throw new Error(`invalid capture filter: ${invalid ?? port}`);
  const ports = `${port}-${port + portsPerCapture - 1}`;
  const nodes = `{ ${[...new Set(nodeIps)].join(', ')} }`;
  const traceOnce = (name: keyof typeof traceLimits) => `
  set ${name} { typeof ${packetKey}; flags dynamic; size ${traceLimits[name]}; }
  chain ${name} { ${packetKey} != @${name} add @${name} { ${packetKey} } meta nftrace set 1; }`;
  const selection = `${traceOnce('own')}${traceOnce('others')}
  set protocols { type inet_proto; }
  chain select {
    ip protocol != @protocols return
    tcp flags & (syn | rst | psh) == 0 ip length <= 100 return
    ip saddr ${podIp} th sport ${ports} goto own
    ip daddr ${podIp} th dport ${ports} goto own
    ip saddr ${nodes} ip daddr ${nodes} udp dport ${vxlanPort} return
    ip saddr ${nodes} goto others
    ip daddr ${nodes} goto others
  }`;
  const record = [`ip saddr ${podIp} tcp sport ${port} jump record`, `ip daddr ${podIp} tcp dport ${port} jump record`];
  // Chains before and after all others show each packet as it arrives and as it leaves, even if they are empty.
  function chain(name: string, hook: string, priority: number, ...rules: string[]): string {
    const body = rules.map((rule) => `${rule};`).join(' ');
    return `chain ${name} { type filter hook ${hook} priority ${priority}; ${body} }`;
  }
  const traceMarker = `ip daddr ${markerIp} udp dport ${port} meta nftrace set 1 drop`;
  return `${removalRules(port)}
table bridge ${captureTable}${port} {${selection}
  ${chain('bridge-in', 'prerouting', beforeAllChains, 'meta protocol ip jump select')}
  ${chain('bridge-out', 'postrouting', afterAllChains)}
}
table ip ${captureTable}${port} {${selection}
  set headers { typeof ${headerKey}; flags dynamic; size 512; }
  chain record { add @headers { ${headerKey} }; }
  ${chain('received', 'prerouting', beforeAllChains, ...record, 'meta iifkind "bridge" accept', 'jump select')}
  ${chain('routing', 'prerouting', afterAllChains)}
  ${chain('delivered', 'input', afterAllChains)}
  ${chain('created', 'output', beforeAllChains, traceMarker, 'jump select')}
  ${chain('sent', 'postrouting', afterAllChains, ...record)}
}
`;
}

/** The packets in the listing of the set `headers`, in order. One that passed unchanged is recorded twice. */
export function parseHeaders(listing: string): Uint8Array[] {
  const elements = [...listing.matchAll(headerElement)]
    .map((match) => match.groups ?? {})
    .sort((a, b) => Number(a.sequence) - Number(b.sequence))
    .map(
      ({ first = '', second = '', third = '' }) =>
        first.padStart(32, '0') + second.padStart(32, '0') + third.padStart(16, '0'),
    );
  return elements
    .filter((hex, i) => hex !== elements[i - 1])
    .map((hex) => Uint8Array.from(hex.match(/../g) ?? [], (byte) => Number.parseInt(byte, 16)));
}
