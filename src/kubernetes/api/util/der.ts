// Reads enough ASN.1 DER (X.690) to inspect certificates and CSRs. asn1js would add 17 kB gzipped to both the API
// server and the controller manager, on every first visit: validation is synchronous, so it could not load it lazily.

import { bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';

export interface DerElement {
  tag: number;
  /** Where the value begins and ends in the bytes. */
  start: number;
  end: number;
}

export class DerError extends Error {}

/**
 * The bytes of the first PEM block of a label ("CERTIFICATE"), or undefined if there is none. Throws a DerError when it
 * is not base64.
 */
export function pemBytes(pem: string, label: string): Uint8Array<ArrayBuffer> | undefined {
  const block = new RegExp(`-----BEGIN ${label}-----([\\s\\S]+?)-----END ${label}-----`).exec(pem)?.[1];
  if (block === undefined) return undefined;
  try {
    return bytesOfBase64(block.replace(/\s+/g, ''));
  } catch {
    throw new DerError('malformed PEM');
  }
}

const longFormFlag = 0x80;
const maxLengthBytes = 4;

/** The tag-length-value element at `at`. Throws a DerError if it is truncated. */
export function derElement(bytes: Uint8Array, at: number): DerElement {
  const broken = () => new DerError('malformed DER');
  const tag = bytes[at];
  let length = bytes[at + 1];
  if (tag === undefined || length === undefined) throw broken();
  let start = at + 2;
  if (length >= longFormFlag) {
    // In the long form, the other bits are the number of bytes that hold the length.
    const size = length - longFormFlag;
    if (size === 0 || size > maxLengthBytes) throw broken();
    length = 0;
    for (let i = 0; i < size; i++) {
      const byte = bytes[start + i];
      if (byte === undefined) throw broken();
      length = length * 256 + byte;
    }
    start += size;
  }
  if (start + length > bytes.length) throw broken();
  return { tag, start, end: start + length };
}

/** The children of a SEQUENCE or SET. Throws a DerError. */
export function derChildren(bytes: Uint8Array, { start, end }: DerElement): DerElement[] {
  const out: DerElement[] = [];
  for (let at = start; at < end;) {
    const child = derElement(bytes, at);
    if (child.end > end) throw new DerError('malformed DER');
    out.push(child);
    at = child.end;
  }
  return out;
}
