// Shell values may hold bytes that are not valid UTF-8. As in Python's "surrogateescape", a string represents the byte
// 0xNN by the lone surrogate U+DCNN.

import { toBytes } from '../../base/lib/encoding/bytes.ts';

const rawOffset = 0xdc00;
const rawByte = /[\udc80-\udcff]/u;
const codePointsPerCall = 4096;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export function encodeValue(value: string | Uint8Array): Uint8Array {
  const bytes = toBytes(value);
  if (typeof value !== 'string' || !rawByte.test(value)) return bytes;
  // Compacts in place: each raw byte was encoded as the three bytes of U+FFFD.
  let from = 0;
  let to = 0;
  for (const char of value) {
    const size = sequenceLength(bytes, from);
    if (rawByte.test(char)) bytes[to++] = char.charCodeAt(0) - rawOffset;
    else for (let i = 0; i < size; i++) bytes[to++] = bytes[from + i]!;
    from += size;
  }
  return bytes.slice(0, to);
}

const isContinuationByte = (byte: number) => byte >> 6 === 0b10;

/** The length of the UTF-8 sequence at `at`, or 0 if it is invalid. */
function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at]!;
  if (first < 0x80) return 1;
  if (first < 0xc2 || first > 0xf4) return 0;
  const second = bytes[at + 1] ?? 0;
  const isOverlong = (first === 0xe0 && second < 0xa0) || (first === 0xf0 && second < 0x90);
  const isSurrogate = first === 0xed && second > 0x9f;
  const isBeyondUnicode = first === 0xf4 && second > 0x8f;
  if (isOverlong || isSurrogate || isBeyondUnicode) return 0;

  let size = 4;
  if (first < 0xe0) size = 2;
  else if (first < 0xf0) size = 3;
  for (let i = 1; i < size; i++) {
    if (!isContinuationByte(bytes[at + i] ?? 0)) return 0;
  }
  return size;
}

export function decodeValue(bytes: Uint8Array): string {
  const text = decoder.decode(bytes);
  if (!text.includes('\ufffd')) return text;
  let result = '';
  const codes: number[] = [];
  for (let at = 0; at < bytes.length;) {
    const size = sequenceLength(bytes, at);
    let code = size === 0 ? rawOffset + bytes[at]! : bytes[at]! & (0xff >> size);
    for (let i = 1; i < size; i++) code = (code << 6) | (bytes[at + i]! & 0x3f);
    at += size || 1;
    codes.push(code);
    if (codes.length === codePointsPerCall) result += String.fromCodePoint(...codes.splice(0));
  }
  return result + String.fromCodePoint(...codes);
}

/** Decodes a file or a command's output, without its byte order mark. */
export const decodeInput = (bytes: Uint8Array): string => decodeValue(bytes).replace(/^\ufeff/, '');

/** Replaces raw bytes by U+FFFD, for places that need Unicode. */
export const wellFormed = (value: string): string => (rawByte.test(value) ? decoder.decode(encodeValue(value)) : value);
