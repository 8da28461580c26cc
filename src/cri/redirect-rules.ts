// Rules that redirect a pod's TCP connections to one of its own ports. Linux nodes load them into nftables, and hollow
// nodes evaluate them directly.

import { cidrContains, formatCidr, parseCidrBlock, parseIp } from '../api/util/ip.ts';
import type { ConnectionInfo } from '../lib/socket.ts';

/** Applies if all its conditions match. An empty list matches nothing. */
export interface RedirectRule {
  comment: string;
  /** IPv4 CIDR blocks. */
  sources?: readonly string[];
  destinations?: readonly string[];
  ports?: readonly number[];
  /** These three are for `output` only: the connection stays within the pod; the owner of its socket. */
  loopback?: true;
  uid?: number;
  gid?: number;
  /** Without it, the connection is not redirected. */
  toPort?: number;
}

/** The first matching rule of a chain decides. */
export interface RedirectRules {
  table: string;
  /** Connections that arrive from outside the pod. */
  prerouting: readonly RedirectRule[];
  /** Connections that the pod opens. */
  output: readonly RedirectRule[];
}

export interface SocketOwner {
  uid?: number | undefined;
  gid?: number | undefined;
}

function invalid(value: unknown): never {
  throw new Error(`invalid value in a redirect rule: ${JSON.stringify(value)}`);
}

const text = (value: string, pattern: RegExp) => (pattern.test(value) ? value : invalid(value));
const integer = (value: number, bits: number) =>
  Number.isInteger(value) && value >= 0 && value < 2 ** bits ? value : invalid(value);
const block = (cidr: string) => parseCidrBlock(text(cidr, /^[\d./]+$/)) ?? invalid(cidr);
const set = (items: (string | number)[]) => (items.length > 1 ? `{ ${[...new Set(items)].join(', ')} }` : items[0]);
const blocks = (cidrs: readonly string[]) => set(cidrs.map((cidr) => formatCidr(block(cidr))));

function formatRule({ comment, sources, destinations, ports, loopback, uid, gid, toPort }: RedirectRule): string[] {
  if ([sources, destinations, ports].some((list) => list?.length === 0)) return [];
  const parts = [
    loopback && 'oifname "lo"',
    uid !== undefined && `meta skuid ${integer(uid, 32)}`,
    gid !== undefined && `meta skgid ${integer(gid, 32)}`,
    sources && `ip saddr ${blocks(sources)}`,
    destinations && `ip daddr ${blocks(destinations)}`,
    ports ? `tcp dport ${set(ports.map((port) => integer(port, 16)))}` : toPort !== undefined && 'meta l4proto tcp',
    'counter',
    toPort === undefined ? 'return' : `redirect to :${integer(toPort, 16)}`,
    `comment "${text(comment, /^[\w ,.-]{1,128}$/)}"`,
  ];
  return [`    ${parts.filter(Boolean).join(' ')}`];
}

/** Input for `nft -f` that replaces the table's rules. Throws if any value is invalid. */
export function nftablesScript(rules: RedirectRules): string {
  const table = `table ip ${text(rules.table, /^[a-z][a-z-]*$/)}`;
  const chains = (['prerouting', 'output'] as const).flatMap((hook) => [
    `  chain ${hook} {`,
    `    type nat hook ${hook} priority -100; policy accept;`,
    ...rules[hook].flatMap(formatRule),
    '  }',
  ]);
  return [`add ${table}`, `flush ${table}`, `${table} {`, ...chains, '}', ''].join('\n');
}

function contains(cidrs: readonly string[] | undefined, address: string): boolean {
  if (!cidrs) return true;
  const ip = parseIp(address);
  return ip !== undefined && cidrs.some((cidr) => cidrContains(block(cidr), ip));
}

/** The port to which a chain redirects a connection, if any. */
export const redirectedPort = (
  chain: readonly RedirectRule[],
  { source, destination }: ConnectionInfo,
  socket: SocketOwner & { loopback?: boolean } = {},
): number | undefined =>
  chain.find(
    (rule) =>
      (['loopback', 'uid', 'gid'] as const).every((key) => rule[key] === undefined || rule[key] === socket[key]) &&
      (rule.ports?.includes(destination.port) ?? true) &&
      contains(rule.sources, source.ip) &&
      contains(rule.destinations, destination.ip),
  )?.toPort;
