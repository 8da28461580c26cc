// Rules that redirect a pod's TCP connections to one of its own ports. Linux nodes load them into nftables, and hollow
// nodes evaluate them directly.

import type { ConnectionInfo } from '../../base/lib/socket.ts';
import { cidrContains, formatCidr, parseCidrBlock, parseIp } from '../api/util/ip.ts';

/** Applies if all its conditions match. An empty list matches nothing. */
export interface RedirectRule {
  comment: string;
  /** IPv4 CIDR blocks. */
  sources?: readonly string[];
  destinations?: readonly string[];
  ports?: readonly number[];
  /** For `output` only: matches connections that stay within the pod. */
  loopback?: true;
  /** For `output` only, like `gid`: matches the owner of the socket. */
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

const portBits = 16;
const idBits = 32;

function invalid(value: unknown): never {
  throw new Error(`invalid value in a redirect rule: ${JSON.stringify(value)}`);
}

const checkedText = (value: string, pattern: RegExp) => (pattern.test(value) ? value : invalid(value));
const checkedUint = (value: number, bits: number) =>
  Number.isInteger(value) && value >= 0 && value < 2 ** bits ? value : invalid(value);
const checkedCidr = (cidr: string) => parseCidrBlock(checkedText(cidr, /^[\d./]+$/)) ?? invalid(cidr);

function formatSet(items: (string | number)[]) {
  if (items.length <= 1) return items[0];
  const unique = [...new Set(items)];
  return `{ ${unique.join(', ')} }`;
}

const formatCidrs = (cidrs: readonly string[]) => formatSet(cidrs.map((cidr) => formatCidr(checkedCidr(cidr))));
const formatPorts = (ports: readonly number[]) => formatSet(ports.map((port) => checkedUint(port, portBits)));

const safeComment = /^[\w ,.-]{1,128}$/;
const safeTableName = /^[a-z][a-z-]*$/;

function formatRule({ comment, sources, destinations, ports, loopback, uid, gid, toPort }: RedirectRule): string[] {
  if ([sources, destinations, ports].some((list) => list?.length === 0)) return [];
  const parts: string[] = [];
  if (loopback) parts.push('oifname "lo"');
  if (uid !== undefined) parts.push(`meta skuid ${checkedUint(uid, idBits)}`);
  if (gid !== undefined) parts.push(`meta skgid ${checkedUint(gid, idBits)}`);
  if (sources) parts.push(`ip saddr ${formatCidrs(sources)}`);
  if (destinations) parts.push(`ip daddr ${formatCidrs(destinations)}`);
  if (ports) parts.push(`tcp dport ${formatPorts(ports)}`);
  else if (toPort !== undefined) parts.push('meta l4proto tcp');

  const verdict = toPort === undefined ? 'return' : `redirect to :${checkedUint(toPort, portBits)}`;
  parts.push('counter', verdict, `comment "${checkedText(comment, safeComment)}"`);
  return [`    ${parts.join(' ')}`];
}

/** Input for `nft -f` that replaces the table's rules. Throws if any value is invalid. */
export function nftablesScript(rules: RedirectRules): string {
  const table = `table ip ${checkedText(rules.table, safeTableName)}`;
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
  return ip !== undefined && cidrs.some((cidr) => cidrContains(checkedCidr(cidr), ip));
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
