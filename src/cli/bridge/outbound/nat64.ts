// On an IPv6-only network, DNS64 returns IPv6 addresses that embed IPv4 addresses (RFC 6052). This finds the IPv4
// address behind one.

import { parseIp } from '../../../kubernetes/api/util/ip.ts';

/** The leading bytes of the addresses that a NAT64 gateway translates. */
export type Nat64Prefix = readonly number[];

/** A name that has only these IPv4 addresses, so that its IPv6 addresses reveal the network's prefixes (RFC 7050). */
export const discoveryName = 'ipv4only.arpa';
const discoveryAddresses = ['192.0.0.170', '192.0.0.171'];

/** The bytes of an IPv6 address. Empty for any other text. */
function bytesOf(address: string) {
  if (!address.includes(':')) return [];
  return parseIp(address)?.bytes ?? [];
}

/** The lengths that RFC 6052 allows, in bytes. */
const prefixLengths = [12, 8, 7, 6, 5, 4];
const wellKnownPrefix = bytesOf('64:ff9b::').slice(0, 12);

/** An embedded IPv4 address skips the byte at this index. */
const reservedByte = 8;

const ipv4At = (bytes: readonly number[], offset: number) =>
  bytes
    .filter((_, i) => i >= offset && i !== reservedByte)
    .slice(0, 4)
    .join('.');

/** The prefixes in the addresses of `discoveryName`. */
export const prefixesIn = (addresses: readonly string[]): Nat64Prefix[] =>
  addresses.map(bytesOf).flatMap((bytes) => {
    const length = prefixLengths.find((each) => discoveryAddresses.includes(ipv4At(bytes, each)));
    return length ? [bytes.slice(0, length)] : [];
  });

/** Undefined if the address has neither the well-known prefix nor one of these. */
export function embeddedIpv4(address: string, prefixes: readonly Nat64Prefix[]): string | undefined {
  const bytes = bytesOf(address);
  const lengths = [wellKnownPrefix, ...prefixes]
    .filter((prefix) => prefix.every((byte, i) => byte === bytes[i]))
    .map(({ length }) => length);
  return lengths.length > 0 ? ipv4At(bytes, Math.max(...lengths)) : undefined;
}
