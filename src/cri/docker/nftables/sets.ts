// The netlink attributes that declare nftables sets and verdict maps.

import { type Attributes, bigEndian, type Fields, hostEndian } from './netlink.ts';
import { split, unsupported } from './script.ts';
import { element, intervals, userData } from './values.ts';

/** A set that is written inside a rule. */
export interface AnonymousSet {
  declaration: Fields<'set'>;
  elements: Attributes[];
}

const flags = { anonymous: 0x1, constant: 0x2, interval: 0x4, map: 0x8, timeout: 0x10, dynamic: 0x20 };
/** nft's numbers for data types. */
const keyTypes: Record<string, number> = { integer: 4, ipv4_addr: 7, inet_proto: 12, inet_service: 13 };
/** Each part of a concatenation takes this many bits of the key's type, and one register of the key. */
const typeBits = 6;
const registerBytes = 4;
const NFT_DATA_VERDICT = 0xffffff00;
const BYTEORDER_HOST_ENDIAN = 1;
const setSyntax =
  /^type (?<key>[\w. ]+?)(?<verdict> : verdict)?(?:; flags dynamic, timeout; timeout (?<seconds>\d+)s)?$/;

export function declareSet(text: string, moreFlags = 0): Fields<'set'> {
  const { key = '', verdict, seconds } = setSyntax.exec(text)?.groups ?? unsupported(text);
  let setFlags = moreFlags;
  if (verdict) setFlags |= flags.map;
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
    dataType: verdict ? NFT_DATA_VERDICT : undefined,
    timeout: seconds ? bigEndian(Number(seconds) * 1000, 8) : undefined,
  };
}

/** A set of CIDR blocks, from text such as "10.0.0.0/8, 192.168.0.0/16". */
export const cidrSet = (text: string): AnonymousSet => ({
  declaration: declareSet('type ipv4_addr', flags.anonymous | flags.constant | flags.interval),
  elements: intervals(split(text, ',')),
});

/** A verdict map with integer keys, from text such as "0 : goto a, 1 : goto b". */
export const integerMap = (text: string): AnonymousSet => ({
  declaration: {
    ...declareSet('type integer : verdict', flags.anonymous | flags.constant),
    userData: userData(hostEndian(BYTEORDER_HOST_ENDIAN)),
  },
  elements: split(text, ',').map((each) => element(each, (key) => hostEndian(Number(key)))),
});
