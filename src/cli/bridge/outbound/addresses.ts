// Classifies IP addresses as public or not. Requests caused by a manifest must not reach this machine, its network or
// cloud metadata services.

import { BlockList, isIPv4, isIPv6 } from 'node:net';
import { embeddedIpv4, type Nat64Prefix } from './nat64.ts';

const blocked = new BlockList();
for (const [network, prefix] of [
  ['0.0.0.0', 8],
  ['10.0.0.0', 8],
  ['100.64.0.0', 10],
  ['127.0.0.0', 8],
  ['169.254.0.0', 16],
  ['172.16.0.0', 12],
  ['192.0.0.0', 24],
  ['192.0.2.0', 24],
  ['192.88.99.0', 24],
  ['192.168.0.0', 16],
  ['198.18.0.0', 15],
  ['198.51.100.0', 24],
  ['203.0.113.0', 24],
  ['224.0.0.0', 3],
  ['168.63.129.16', 32], // Azure's platform services
] as const)
  blocked.addSubnet(network, prefix, 'ipv4');

// In IPv6 only global unicast is allowed, except for its tunnelling, documentation and reserved ranges.
const global6 = new BlockList();
global6.addSubnet('2000::', 3, 'ipv6');
const blocked6 = new BlockList();
for (const [network, prefix] of [
  ['2001::', 23],
  ['2001:db8::', 32],
  ['2002::', 16],
  ['3fff::', 20],
] as const)
  blocked6.addSubnet(network, prefix, 'ipv6');

/** Whether the text is a public IP address. A NAT64 address is as public as the IPv4 address that it embeds. */
export function isPublicAddress(text: string, nat64: readonly Nat64Prefix[] = []): boolean {
  const address = embeddedIpv4(text, nat64) ?? text;
  if (isIPv4(address)) return !blocked.check(address, 'ipv4');
  if (!isIPv6(address) || address.includes('%')) return false;
  return global6.check(address, 'ipv6') && !blocked6.check(address, 'ipv6');
}
