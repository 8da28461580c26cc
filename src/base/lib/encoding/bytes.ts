// Helpers for byte arrays and streams. They avoid Blob, whose reads are low-priority browser tasks that can take
// seconds per 64 KiB chunk on a busy machine.

import { chunksOf } from '../async/chunks.ts';

/** Stores the bytes, and returns a function that reads a range of them. */
export type OffloadBytes = (bytes: Uint8Array) => (from: number, to: number) => Uint8Array;

/** Text as UTF-8; bytes as they are. */
export const toBytes = (content: string | Uint8Array): Uint8Array =>
  typeof content === 'string' ? new TextEncoder().encode(content) : content;

/** A stream with these bytes as its only chunk. */
export function streamOf(bytes: Uint8Array): ReadableStream<Uint8Array<ArrayBuffer>> {
  return new ReadableStream({
    start(controller) {
      if (bytes.length > 0) controller.enqueue(bytes as Uint8Array<ArrayBuffer>);
      controller.close();
    },
  });
}

/** Concatenates byte arrays. */
export function concat(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const out = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    out.set(part, at);
    at += part.length;
  }
  return out;
}

/** The bytes in a buffer that holds nothing else. A MessagePort, for example, copies all of a view's buffer. */
export function trimBuffer(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return bytes.byteLength === bytes.buffer.byteLength ? (bytes as Uint8Array<ArrayBuffer>) : new Uint8Array(bytes);
}

/** Each number as 32 bits. */
export const wordBytes = (numbers: number[]): Uint8Array => new Uint8Array(Uint32Array.from(numbers).buffer);

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true;
  if (a.length !== b.length) return false;
  // Several times faster than `every`.
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
}

/** All bytes of a stream. */
export async function collect(stream: ReadableStream<Uint8Array>): Promise<Uint8Array<ArrayBuffer>> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunksOf(stream)) parts.push(chunk);
  return concat(parts);
}

/** Checks the gzip magic number. A .gz file may arrive decompressed because of Content-Encoding. */
export const isGzip = (bytes: Uint8Array): boolean => bytes[0] === 0x1f && bytes[1] === 0x8b;

export function gzip(bytes: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
  return collect(streamOf(bytes).pipeThrough(new CompressionStream('gzip')));
}

/** Decompresses gzip. Rejects for invalid input. */
export function gunzip(bytes: Uint8Array): Promise<Uint8Array<ArrayBuffer>> {
  return collect(streamOf(bytes).pipeThrough(new DecompressionStream('gzip')));
}

export const hexOf = (bytes: Uint8Array): string =>
  Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

/** Checks the zstd magic number (RFC 8878). */
export const isZstd = (bytes: Uint8Array): boolean => [0x28, 0xb5, 0x2f, 0xfd].every((byte, at) => bytes[at] === byte);

export const formatMegabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;

export function formatSize(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  // The thresholds are where rounding would give 1000 kB and 1000 MB.
  if (bytes < 999_500) return `${Math.round(bytes / 1000)} kB`;
  return bytes < 999_500_000 ? formatMegabytes(bytes) : `${(bytes / 1e9).toFixed(1)} GB`;
}

/** Reads a body and reports the running byte count. If `onBytes` throws, the download is cancelled. */
export async function bodyOf(
  { body }: Pick<Body, 'body'>,
  onBytes: (sum: number) => void = () => {},
): Promise<Uint8Array<ArrayBuffer>> {
  const parts: Uint8Array[] = [];
  let sum = 0;
  for await (const chunk of body ? chunksOf(body) : []) {
    sum += chunk.length;
    onBytes(sum);
    parts.push(chunk);
  }
  return concat(parts);
}

/** The characters (each 0-255) as bytes. */
export function bytesOfBinary(text: string): Uint8Array<ArrayBuffer> {
  const out = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) out[i] = text.charCodeAt(i);
  return out;
}

/** One character per byte. TextDecoder's "latin1" is Windows-1252, which does not preserve bytes. */
export function byteString(bytes: Uint8Array): string {
  let text = '';
  // Well below the limit on a call's arguments.
  const chunk = 8192;
  for (let at = 0; at < bytes.length; at += chunk)
    text += Reflect.apply(String.fromCharCode, undefined, bytes.subarray(at, at + chunk));
  return text;
}

/** Checks the magic string in the first header of a tar archive. */
export function isTar(bytes: Uint8Array): boolean {
  const magic = 'ustar';
  const magicOffset = 257;
  return String.fromCharCode(...bytes.subarray(magicOffset, magicOffset + magic.length)) === magic;
}
