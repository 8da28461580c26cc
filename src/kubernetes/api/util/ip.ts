// IP addresses and CIDR blocks as bytes, and their canonical text (Go's net.ParseIP as upstream's
// utilnet.ParseIPSloppy, RFC 5952).
//
// Invariant: an IPv4 address written as IPv6 ("::ffff:10.0.0.1") has the bytes of the IPv4 address, and has `mapped`
// set.

export interface Ip {
  /** 4 bytes for IPv4, 16 for IPv6. */
  bytes: readonly number[];
  /** Written as an IPv4-mapped IPv6 address. */
  mapped: boolean;
  /** An octet has leading zeros, which other parsers read as octal. */
  leadingZeros: boolean;
}

export interface Cidr {
  ip: Ip;
  /** The prefix length: up to 32 for IPv4, or 128 for IPv6. */
  bits: number;
  leadingZeros: boolean;
}

export const mappedPrefix = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255];
const ipv6Groups = 8;
const hexGroup = /^[0-9a-fA-F]{1,4}$/;

const hasLeadingZero = (digits: string) => digits.length > 1 && digits.startsWith('0');
const formatGroups = (groups: number[]) => groups.map((group) => group.toString(16)).join(':');

/** Joins pairs of bytes into 16-bit groups. */
function toGroups(bytes: readonly number[], count: number): number[] {
  return Array.from({ length: count }, (_, i) => {
    const high = bytes[2 * i] ?? 0;
    const low = bytes[2 * i + 1] ?? 0;
    return high * 256 + low;
  });
}

function parseOctets(text: string): { bytes: number[]; leadingZeros: boolean } | undefined {
  const parts = text.split('.');
  if (parts.length !== 4 || !parts.every((part) => /^\d{1,9}$/.test(part))) return undefined;
  const bytes = parts.map(Number);
  if (bytes.some((byte) => byte > 255)) return undefined;
  return { bytes, leadingZeros: parts.some(hasLeadingZero) };
}

/** The groups of an IPv6 address in hexadecimal, with "::" expanded. */
function parseGroups(text: string): number[] | undefined {
  const halves = text.split('::').map((half) => (half === '' ? [] : half.split(':')));
  if (halves.length > 2 || !halves.flat().every((group) => hexGroup.test(group))) return undefined;
  const [left = [], right = []] = halves;
  const omitted = ipv6Groups - left.length - right.length;
  const isCompressed = halves.length === 2;
  const hasValidLength = isCompressed ? omitted > 0 : omitted === 0;
  if (!hasValidLength) return undefined;
  const zeros = Array<string>(omitted).fill('0');
  return [...left, ...zeros, ...right].map((group) => Number.parseInt(group, 16));
}

/** An address in any form that upstream has ever accepted. */
export function parseIp(text: string): Ip | undefined {
  if (!text.includes(':')) {
    const octets = parseOctets(text);
    return octets && { ...octets, mapped: false };
  }
  let hexText = text;
  let leadingZeros = false;
  const tail = text.slice(text.lastIndexOf(':') + 1);
  if (tail.includes('.')) {
    const octets = parseOctets(tail);
    if (!octets) return undefined;
    leadingZeros = octets.leadingZeros;
    hexText = text.slice(0, -tail.length) + formatGroups(toGroups(octets.bytes, 2));
  }

  const groups = parseGroups(hexText);
  if (!groups) return undefined;
  const bytes = groups.flatMap((group) => [group >> 8, group & 255]);
  const mapped = mappedPrefix.every((byte, i) => bytes[i] === byte);
  return { bytes: mapped ? bytes.slice(mappedPrefix.length) : bytes, mapped, leadingZeros };
}

export function parseCidrBlock(text: string): Cidr | undefined {
  const slash = text.indexOf('/');
  const length = text.slice(slash + 1);
  const ip = slash < 0 ? undefined : parseIp(text.slice(0, slash));
  if (!ip || !/^\d{1,6}$/.test(length)) return undefined;
  const bits = Number(length) - (ip.mapped ? mappedPrefix.length * 8 : 0);
  if (bits < 0 || bits > ip.bytes.length * 8) return undefined;
  return { ip, bits, leadingZeros: ip.leadingZeros || hasLeadingZero(length) };
}

export const isIpv6Address = ({ bytes }: Ip): boolean => bytes.length === 16;

/** The RFC 5952 form: lower case, with the longest run of zero groups compressed. */
export function formatIp({ bytes }: Pick<Ip, 'bytes'>): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups = toGroups(bytes, ipv6Groups);
  let longestRun = { start: 0, length: 0 };
  for (let i = 0; i < ipv6Groups; i++) {
    let length = 0;
    while (groups[i + length] === 0) length++;
    if (length > longestRun.length) longestRun = { start: i, length };
    i += length;
  }
  if (longestRun.length < 2) return formatGroups(groups);
  const before = groups.slice(0, longestRun.start);
  const after = groups.slice(longestRun.start + longestRun.length);
  return `${formatGroups(before)}::${formatGroups(after)}`;
}

/** The network address, with all host bits cleared. */
export function networkOf({ ip, bits }: Cidr): Ip {
  const bytes = ip.bytes.map((byte, i) => {
    const bitsPastPrefix = 8 * (i + 1) - bits;
    const hostBits = Math.min(8, Math.max(0, bitsPastPrefix));
    const mask = (0xff << hostBits) & 0xff;
    return byte & mask;
  });
  return { bytes, mapped: false, leadingZeros: false };
}

export const formatCidr = (cidr: Cidr): string => `${formatIp(networkOf(cidr))}/${cidr.bits}`;

export const sameIp = (a: Ip, b: Ip): boolean =>
  a.bytes.length === b.bytes.length && a.bytes.every((byte, i) => byte === b.bytes[i]);

export const cidrContains = (cidr: Cidr, ip: Ip): boolean =>
  ip.bytes.length === cidr.ip.bytes.length && sameIp(networkOf({ ...cidr, ip }), networkOf(cidr));

/** Whether one CIDR is within another. False if either is malformed. */
export function containsCidr(outer: string, inner: string): boolean {
  const outerBlock = parseCidrBlock(outer);
  const innerBlock = parseCidrBlock(inner);
  if (!outerBlock || !innerBlock) return false;
  return outerBlock.bits <= innerBlock.bits && cidrContains(outerBlock, innerBlock.ip);
}
