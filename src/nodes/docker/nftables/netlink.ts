// The wire format of nf_tables, from <linux/netfilter/nf_tables.h>. Host byte order is little-endian on both supported
// architectures.

/** The attributes of each structure. An attribute's type is its position, counted from 1. */
const structures = {
  table: ['name'],
  chain: ['table', 'handle', 'name', 'hook', 'policy', 'use', 'type'],
  hook: ['number', 'priority'],
  rule: ['table', 'chain', 'handle', 'expressions', 'compat', 'position', 'userData'],
  // biome-ignore format: one line for each structure
  set: ['table', 'name', 'flags', 'keyType', 'keyLength', 'dataType', 'dataLength', 'policy', 'description', 'id', 'timeout', 'gcInterval', 'userData'],
  elements: ['table', 'set', 'elements', 'setId'],
  element: ['key', 'data', 'flags', 'timeout', 'expiration', 'userData'],
  data: ['value', 'verdict'],
  verdict: ['code', 'chain'],
  expression: ['name', 'data'],
  // expressions, under the kernel's names
  bitwise: ['source', 'destination', 'length', 'mask', 'xor'],
  cmp: ['source', 'operator', 'data'],
  ct: ['destination', 'key'],
  dynset: ['set', 'setId', 'operation', 'source'],
  immediate: ['destination', 'data'],
  lookup: ['set', 'source', 'destination', 'setId', 'flags'],
  masq: ['flags'],
  meta: ['destination', 'key', 'source'],
  nat: ['type', 'family', 'addressMin', 'addressMax', 'portMin'],
  payload: ['destination', 'base', 'offset', 'length'],
  redir: ['portMin', 'portMax', 'flags'],
  reject: ['type', 'icmpCode'],
} as const;

export type Attributes = Buffer[];
type Structure = keyof typeof structures;
/** A number is encoded as a big-endian u32. */
type Value = string | number | Buffer | Attributes;
export type Fields<S extends Structure> = Partial<Record<(typeof structures)[S][number], Value>>;

export interface Message {
  type: number;
  flags: number;
  body: Attributes;
}

/** NFT_MSG_NEW*. */
const messageTypes = { table: 0, chain: 3, rule: 6, set: 9, elements: 12 };
/** The distance from an NFT_MSG_NEW* to the matching NFT_MSG_DEL*. */
const deleteOffset = 2;
const NFNL_SUBSYS_NFTABLES = 10;
const NFNL_MSG_BATCH_BEGIN = 16;
const NFNL_MSG_BATCH_END = 17;
const NLM_F_REQUEST = 0x1;
const NLM_F_CREATE = 0x400;
const NLM_F_APPEND = 0x800;
const NLA_F_NESTED = 0x8000;
const NFTA_LIST_ELEM = 1;
export const NFPROTO_IPV4 = 2;

/** A message starts with struct nlmsghdr and struct nfgenmsg. */
const headerBytes = 20;
const headerOffsets = { length: 0, type: 4, flags: 6, sequence: 8, family: 16, resourceId: 18 };

export function bigEndian(value: number, length = 4): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(BigInt(value));
  return bytes.subarray(-length);
}

export const hostEndian = (value: number, length = 4): Buffer => bigEndian(value, length).reverse();

/** Pads to a multiple of 4 bytes. */
export const aligned = (bytes: Buffer): Buffer => Buffer.concat([bytes], Math.ceil(bytes.length / 4) * 4);

function attribute(type: number, value: Value): Buffer {
  if (typeof value === 'string') return attribute(type, Buffer.from(`${value}\0`));
  if (typeof value === 'number') return attribute(type, bigEndian(value));
  if (Array.isArray(value)) return attribute(type | NLA_F_NESTED, Buffer.concat(value));
  const header = Buffer.alloc(4);
  header.writeUInt16LE(4 + value.length);
  header.writeUInt16LE(type, 2);
  return aligned(Buffer.concat([header, value]));
}

export function encode<S extends Structure>(structure: S, fields: Fields<S>): Attributes {
  return structures[structure].flatMap((name, index) => {
    const value = (fields as Record<string, Value | undefined>)[name];
    return value === undefined ? [] : [attribute(index + 1, value)];
  });
}

export const list = (items: Attributes[]): Attributes => items.map((item) => attribute(NFTA_LIST_ELEM, item));

export const expression = <S extends Structure>(name: S, fields: Fields<S>): Attributes =>
  encode('expression', { name, data: encode(name, fields) });

export function message<S extends keyof typeof messageTypes>(
  verb: 'add' | 'delete',
  kind: S,
  fields: Fields<S>,
): Message {
  const type = (NFNL_SUBSYS_NFTABLES << 8) + messageTypes[kind] + (verb === 'add' ? 0 : deleteOffset);
  return { type, flags: verb === 'add' ? NLM_F_CREATE | NLM_F_APPEND : 0, body: encode(kind, fields) };
}

/**
 * One transaction. The messages of the first group have sequence number 1, and so on; the kernel quotes it in an error.
 */
export function batch(groups: Message[][]): Buffer {
  const frame = ({ type, flags, body }: Message, sequence: number) => {
    const bytes = Buffer.concat([Buffer.alloc(headerBytes), ...body]);
    bytes.writeUInt32LE(bytes.length, headerOffsets.length);
    bytes.writeUInt16LE(type, headerOffsets.type);
    bytes.writeUInt16LE(NLM_F_REQUEST | flags, headerOffsets.flags);
    bytes.writeUInt32LE(sequence, headerOffsets.sequence);
    bytes.writeUInt8(NFPROTO_IPV4, headerOffsets.family);
    bytes.writeUInt16BE(NFNL_SUBSYS_NFTABLES, headerOffsets.resourceId);
    return bytes;
  };
  const marker = (type: number) => frame({ type, flags: 0, body: [] }, 0);
  const frames = groups.flatMap((group, index) => group.map((each) => frame(each, index + 1)));
  return Buffer.concat([marker(NFNL_MSG_BATCH_BEGIN), ...frames, marker(NFNL_MSG_BATCH_END)]);
}
