// Encodes nftables literals: addresses, protocols, ports, verdicts, comments and set elements.

import { networkOf, parseCidrBlock, parseIp } from '../../../kubernetes/api/util/ip.ts';
import { type Attributes, aligned, bigEndian, encode } from './netlink.ts';
import { unsupported } from './script.ts';

const protocols: Record<string, number> = { tcp: 6, udp: 17, sctp: 132 };
const verdicts: Record<string, number> = { drop: 0, accept: 1, jump: -3, goto: -4, return: -5 };
const ctStates: Record<string, number> = { established: 0x2, related: 0x4, new: 0x8 };
const NFT_SET_ELEM_INTERVAL_END = 1;
const rangeSyntax = /^(?<first>\d+)(?:-(?<last>\d+))?$/;
const elementSyntax = /^(?<key>.*?)(?: comment "(?<comment>[^"]*)")?(?: : (?<value>.*))?$/;

export const data = (value: Buffer): Attributes => encode('data', { value });

/** An IPv4 address, protocol or port, as it appears in a packet. */
export function literal(text: string): Buffer {
  if (protocols[text]) return Buffer.of(protocols[text]);
  if (/^\d+$/.test(text) && Number(text) < 2 ** 16) return bigEndian(Number(text), 2);
  const ip = parseIp(text);
  return ip?.bytes.length === 4 ? Buffer.from(ip.bytes) : unsupported(text);
}

/** `end` is exclusive. */
export interface Range {
  start: number;
  end: number;
}

/** The addresses of a CIDR block, or a single address. */
export function addressRange(text: string): Range {
  const cidr = parseCidrBlock(text.includes('/') ? text : `${text}/32`);
  if (cidr?.ip.bytes.length !== 4) return unsupported(text);
  const start = Buffer.from(networkOf(cidr).bytes).readUInt32BE();
  return { start, end: start + 2 ** (32 - cidr.bits) };
}

/** From text such as "80" or "8000-8010". The integers have `length` bytes. */
export function integerRange(text: string, length: number): Range {
  const { first, last = first } = rangeSyntax.exec(text)?.groups ?? {};
  const [start, end] = [Number(first), Number(last) + 1];
  return start < end && end <= 256 ** length ? { start, end } : unsupported(text);
}

/** The bit of a connection tracking state. */
export const ctState = (name: string): number => ctStates[name] ?? unsupported(name);

export function verdict(text: string): Attributes {
  const [name = '', chain] = text.split(' ');
  return encode('data', { verdict: encode('verdict', { code: verdicts[name] ?? unsupported(text), chain }) });
}

/** User data of type 0, which only `nft list` reads. */
export function commentData(comment?: string): Buffer | undefined {
  if (!comment) return undefined;
  const value = Buffer.from(`${comment}\0`);
  return Buffer.concat([Buffer.of(0, value.length), value]);
}

export function parseElement(text: string) {
  const { key = '', comment, value } = elementSyntax.exec(text)?.groups ?? unsupported(text);
  return { key, comment, value };
}

const concatenation = (text: string): Buffer => Buffer.concat(text.split(' . ').map(literal).map(aligned));

export function element(text: string, encodeKey = concatenation): Attributes {
  const { key, comment, value } = parseElement(text);
  return encode('element', {
    key: data(encodeKey(key)),
    data: value && verdict(value),
    userData: commentData(comment),
  });
}

/** The elements of one interval. If it reaches the highest key, it has no end element. `value` is for maps. */
export function interval({ start, end }: Range, keyLength: number, value?: Attributes): Attributes[] {
  const key = (bound: number) => data(bigEndian(bound, keyLength));
  const first = encode('element', { key: key(start), data: value });
  if (end >= 256 ** keyLength) return [first];
  return [first, encode('element', { key: key(end), flags: NFT_SET_ELEM_INTERVAL_END })];
}

/** The elements of an interval set, merged because the kernel rejects overlaps. */
export function intervals(ranges: readonly Range[], keyLength: number): Attributes[] {
  const merged: Range[] = [];
  for (const { start, end } of ranges.toSorted((a, b) => a.start - b.start)) {
    const last = merged.at(-1);
    if (last && start <= last.end) last.end = Math.max(last.end, end);
    else merged.push({ start, end });
  }
  return merged.flatMap((range) => interval(range, keyLength));
}
