// The netlink attributes that declare nftables sets and verdict maps.

import { type Attributes, bigEndian, encode, type Fields, hostEndian } from './netlink.ts';
import { split, unsupported } from './script.ts';
import {
  addressRange,
  ctState,
  data,
  element,
  integerRange,
  interval,
  intervals,
  parseElement,
  type Range,
  verdict,
} from './values.ts';

/** A set that is written inside a rule. */
export interface AnonymousSet {
  declaration: Fields<'set'>;
  elements: Attributes[];
}

const flags = { anonymous: 0x1, constant: 0x2, interval: 0x4, map: 0x8, timeout: 0x10, dynamic: 0x20 };
const anonymous = flags.anonymous | flags.constant;
/** nft's numbers for data types. */
const keyTypes: Record<string, number> = { integer: 4, ipv4_addr: 7, inet_proto: 12, inet_service: 13, ct_state: 26 };
/** Each part of a concatenation takes this many bits of the key's type, and one register of the key. */
const typeBits = 6;
const registerBytes = 4;
const NFT_DATA_VERDICT = 0xffffff00;
const setSyntax = /^type (?<key>[\w. ]+?)(?<isMap> : verdict)?(?:; flags dynamic, timeout; timeout (?<seconds>\d+)s)?$/;

export function declareSet(text: string, moreFlags = 0): Fields<'set'> {
  const { key = '', isMap, seconds } = setSyntax.exec(text)?.groups ?? unsupported(text);
  let setFlags = moreFlags;
  if (isMap) setFlags |= flags.map;
  if (seconds) setFlags |= flags.dynamic | flags.timeout;

  const parts = key.split(' . ');
  let keyType = 0;
  for (const part of parts) {
    const partType = keyTypes[part] ?? unsupported(text);
    keyType = (keyType << typeBits) | partType;
  }
  return {
    flags: setFlags,
    keyType,
    keyLength: registerBytes * parts.length,
    dataType: isMap ? NFT_DATA_VERDICT : undefined,
    timeout: seconds ? bigEndian(Number(seconds) * 1000, 8) : undefined,
  };
}

/** Like nft, it uses intervals only if there is a range or a prefix: the kernel can hash single values. */
function rangeSet(type: string, keyLength: number, text: string, parse: (item: string) => Range): AnonymousSet {
  const ranges = split(text, ',').map(parse);
  const hasIntervals = /[-/]/.test(text);
  const single = ({ start }: Range) => encode('element', { key: data(bigEndian(start, keyLength)) });
  return {
    declaration: { ...declareSet(`type ${type}`, anonymous | (hasIntervals ? flags.interval : 0)), keyLength },
    elements: hasIntervals ? intervals(ranges, keyLength) : ranges.map(single),
  };
}

/** From text such as "10.0.0.0/8, 192.168.0.1". */
export const addressSet = (text: string): AnonymousSet => rangeSet('ipv4_addr', 4, text, addressRange);

/** From text such as "80, 8000-8010". */
export const portSet = (text: string): AnonymousSet =>
  rangeSet('inet_service', 2, text, (each) => integerRange(each, 2));

/** From text such as "established, related". */
export const ctStateSet = (text: string): AnonymousSet => ({
  declaration: declareSet('type ct_state', anonymous),
  elements: split(text, ',').map((each) => element(each, (key) => hostEndian(ctState(key)))),
});

/** A verdict map, from text such as "10.244.1.2 : jump a, 10.244.1.3 : jump b". */
export const addressMap = (text: string): AnonymousSet => ({
  declaration: declareSet('type ipv4_addr : verdict', anonymous),
  elements: split(text, ',').map((each) => element(each)),
});

/** A verdict map with ranges of 32-bit integers as keys, from text such as "0-9 : goto a, 10-19 : goto b". */
export const rangeMap = (text: string): AnonymousSet => ({
  declaration: declareSet('type integer : verdict', anonymous | flags.interval),
  elements: split(text, ',').flatMap((each) => {
    const { key, value = '' } = parseElement(each);
    return interval(integerRange(key, registerBytes), registerBytes, verdict(value));
  }),
});
