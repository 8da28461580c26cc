// Shell values may hold bytes that are not valid UTF-8. As in Python's "surrogateescape", a string represents the byte
// 0xNN by the lone surrogate U+DCNN.

import { toBytes } from '../../lib/encoding/bytes.ts';

const rawOffset = 0xdc00;
const rawByte = /[\udc80-\udcff]/u;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export function encodeValue(value: string | Uint8Array): Uint8Array {
  const bytes = toBytes(value);
  if (typeof value !== 'string' || !rawByte.test(value)) return bytes;
  // Compacts in place: each raw byte was encoded as the three bytes of U+FFFD.
  let [from, to] = [0, 0];
  for (const char of value) {
    const size = sequenceLength(bytes, from);
    if (rawByte.test(char)) bytes[to++] = char.charCodeAt(0) - rawOffset;
    else for (let i = 0; i < size; i++) bytes[to++] = bytes[from + i]!;
    from += size;
  }
  return bytes.slice(0, to);
}

/** The length of the UTF-8 sequence at `at`, or 0 if it is invalid. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at]!;
  if (first < 0x80) return 1;
  const second = bytes[at + 1] ?? 0;
  const min = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80;
  const max = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf;
  if (first < 0xc2 || first > 0xf4 || second < min || second > max) return 0;
  const size = first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  for (let i = 2; i < size; i++) if ((bytes[at + i] ?? 0) >> 6 !== 2) return 0;
  return size;
}

export function decodeValue(bytes: Uint8Array): string {
  const text = decoder.decode(bytes);
  if (!text.includes('\ufffd')) return text;
  let result = '';
  const codes: number[] = [];
  for (let at = 0; at < bytes.length; ) {
    const size = sequenceLength(bytes, at);
    let code = size === 0 ? rawOffset + bytes[at]! : bytes[at]! & (0xff >> size);
    for (let i = 1; i < size; i++) code = (code << 6) | (bytes[at + i]! & 0x3f);
    at += size || 1;
    if (codes.push(code) === 4096) result += String.fromCodePoint(...codes.splice(0));
  }
  return result + String.fromCodePoint(...codes);
}

/** Decodes a file or a command's output, without its byte order mark. */
export const decodeInput = (bytes: Uint8Array): string => decodeValue(bytes).replace(/^\ufeff/, '');

/** Replaces raw bytes by U+FFFD, for places that need Unicode. */
export const wellFormed = (value: string): string => (rawByte.test(value) ? decoder.decode(encodeValue(value)) : value);
