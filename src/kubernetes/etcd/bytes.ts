// Byte strings hold one byte per character (code units 0-255). `<` therefore gives etcd's bytewise order, engines store
// them compactly, and ASCII text (nearly all Kubernetes JSON) needs no conversion.
//
// Invariant: below the client and the JSON gateway, all keys and values are byte strings.

import { byteString, bytesOfBinary } from '../../base/lib/encoding/bytes.ts';

const asciiOnly = /^[\x00-\x7f]*$/;
const encoder = new TextEncoder();
const decoder = new TextDecoder();
/** Encoding a long string into this buffer detects non-ASCII several times faster than a regular expression. */
const scratch = new Uint8Array(1 << 16);
const minLengthForEncoding = 200;

function isAscii(text: string): boolean {
  if (text.length < minLengthForEncoding || text.length > scratch.length) return asciiOnly.test(text);
  const { read, written } = encoder.encodeInto(text, scratch);
  return read === text.length && written === text.length;
}

/** Concatenates strings as UTF-8, after `offset` reserved bytes. */
export function encodeParts(parts: readonly string[], offset = 0): Uint8Array<ArrayBuffer> {
  let characters = 0;
  for (const part of parts) characters += part.length;
  // Assume ASCII first, then the worst case of three bytes per code unit.
  for (let bytesPerUnit = 1; ; bytesPerUnit += 2) {
    const bytes = encodeInto(parts, offset, offset + bytesPerUnit * characters);
    if (bytes) return bytes;
  }
}

/** Returns undefined if the result exceeds `capacity` bytes. */
function encodeInto(parts: readonly string[], offset: number, capacity: number): Uint8Array<ArrayBuffer> | undefined {
  const buffer = new Uint8Array(capacity);
  let at = offset;
  for (const part of parts) {
    const { read, written } = encoder.encodeInto(part, buffer.subarray(at));
    if (read !== part.length) return undefined;
    at += written;
  }
  return at === capacity ? buffer : buffer.slice(0, at);
}

/** Copies a string, because a substring can keep its parent from being garbage collected. */
export function ownCopy(bytes: string): string {
  if (bytes.length <= scratch.length) {
    const { read, written } = encoder.encodeInto(bytes, scratch);
    if (read === bytes.length && written === read) return decoder.decode(scratch.subarray(0, written));
  }
  return byteString(bytesOfBinary(bytes));
}

/** UTF-8 bytes of a text, as a byte string. */
export function utf8ToBytes(text: string): string {
  return isAscii(text) ? text : byteString(encoder.encode(text));
}

/** Decodes a byte string as UTF-8. Malformed bytes become U+FFFD. */
export function bytesToUtf8(bytes: string): string {
  return isAscii(bytes) ? bytes : decoder.decode(bytesOfBinary(bytes));
}

/** Whether the API server encrypted a value. Such a value is binary, so it stays a byte string above the client too. */
export const isEncrypted = (value: string): boolean => value.startsWith('k8s:enc:');

export const valueToBytes = (value: string): string => (isEncrypted(value) ? value : utf8ToBytes(value));

const base64 = /^[A-Za-z0-9+/]*={0,2}$/;

/** Returns undefined for invalid base64. Ignores line breaks, as Go does. */
export function fromBase64(text: string): string | undefined {
  const compact = text.includes('\n') || text.includes('\r') ? text.replace(/[\r\n]/g, '') : text;
  if (compact.length % 4 !== 0 || !base64.test(compact)) return undefined;
  return atob(compact);
}

/** The end of the range of all keys that begin with `prefix`: '\0' (no end) when every byte is 255. */
export function prefixRangeEnd(prefix: string): string {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const code = prefix.charCodeAt(i);
    if (code < 0xff) return prefix.slice(0, i) + String.fromCharCode(code + 1);
  }
  return '\0';
}
