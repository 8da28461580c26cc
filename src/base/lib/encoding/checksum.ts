// Checksums for stored data. New data uses `checksum`, a four-lane multiplicative hash that is several times faster
// than a table-driven CRC in JavaScript (100 MB may be verified at every start). CRC-32 (IEEE 802.3) is accepted for
// older data.
// Invariant: corruption within one 32-bit word always changes the checksum, because each lane step is a bijection and
// the lanes are combined with XOR.

const crcPolynomial = 0xedb88320;
const crcTable = new Uint32Array(256);
for (let n = 0; n < 256; n++) {
  let c = n;
  for (let bit = 0; bit < 8; bit++) c = c & 1 ? crcPolynomial ^ (c >>> 1) : c >>> 1;
  crcTable[n] = c >>> 0;
}

/** CRC-32 of the bytes, as an unsigned number. */
export function crc32(bytes: Uint8Array): number {
  let c = 0xffffffff;
  for (let i = 0; i < bytes.length; i++) {
    const index = (c ^ bytes[i]!) & 0xff;
    c = crcTable[index]! ^ (c >>> 8);
  }
  return (c ^ 0xffffffff) >>> 0;
}

const prime = 0x9e3779b1;

function mix(lane: number, word: number): number {
  const product = Math.imul(lane ^ word, prime);
  // Rotate left by 13 bits.
  return (product << 13) | (product >>> 19);
}

/** An unsigned 32-bit hash of the bytes and their length. */
export function checksum(bytes: Uint8Array): number {
  const { length } = bytes;
  const view = new DataView(bytes.buffer, bytes.byteOffset, length);
  let a = mix(1, length);
  let b = 2;
  let c = 3;
  let d = 4;
  let at = 0;
  // Each round takes one little-endian word for each of the four lanes.
  for (; at + 16 <= length; at += 16) {
    a = mix(a, view.getInt32(at, true));
    b = mix(b, view.getInt32(at + 4, true));
    c = mix(c, view.getInt32(at + 8, true));
    d = mix(d, view.getInt32(at + 12, true));
  }
  for (; at < length; at++) a = mix(a, view.getUint8(at));
  // Mix each lane differently, so that swapping lanes changes the result.
  return (mix(a, 5) ^ mix(b, 6) ^ mix(c, 7) ^ mix(d, 8)) >>> 0;
}

const fnvOffsetBasis = 0xcbf29ce484222325n;
const fnvPrime = 0x100000001b3n;

/** FNV-1a with 64 bits, over UTF-16 code units. Stored IDs are derived from it. */
export function fnv1a64(text: string): bigint {
  let hash = fnvOffsetBasis;
  for (let i = 0; i < text.length; i++) {
    hash ^= BigInt(text.charCodeAt(i));
    hash = BigInt.asUintN(64, hash * fnvPrime);
  }
  return hash;
}

/** Verifies a checksum of either kind. */
export function isIntact(bytes: Uint8Array, sum: number): boolean {
  return checksum(bytes) === sum || crc32(bytes) === sum;
}

const checksumOfJson = (value: object) => checksum(new TextEncoder().encode(JSON.stringify(value)));

/** JSON with an additional field, `checksum`, which older readers ignore. */
export const sealJson = (value: object): string => JSON.stringify({ ...value, checksum: checksumOfJson(value) });

/**
 * Parses what `sealJson` wrote, or an older object without a checksum. Throws an Error that quotes none of the text.
 */
export function unsealJson<T extends object>(
  text: string,
  fields: readonly (keyof T)[],
): { value: T; sealed: boolean } {
  let parsed: Record<string, unknown>;
  try {
    parsed = { ...JSON.parse(text) };
  } catch (error) {
    if (text === '') throw new Error('the file is empty');
    const offset = /at position (\d+)/.exec(String(error))?.[1];
    throw new Error(offset ? `invalid JSON at offset ${offset}` : 'invalid JSON');
  }
  const { checksum: sum, ...value } = parsed;
  if (sum !== undefined && sum !== checksumOfJson(value)) throw new Error('checksum mismatch');
  const hasExpectedFields = Object.keys(value).sort().join() === fields.toSorted().join();
  if (!hasExpectedFields) throw new Error(`expected the fields ${fields.join(', ')}`);
  return { value: value as T, sealed: sum !== undefined };
}
