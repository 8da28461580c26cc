// Writes pushed response bodies to sockets.
//
// Invariant: data shared by several responses is framed as a chunk (RFC 9112, 7.1) only once.

import type { Writable } from 'node:stream';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { PushSource } from '../../../kubernetes/apiserver/request/push.ts';

/**
 * Sends `source` as the body of `out`, with back pressure. The headers must already be written. With `chunked`, it also
 * frames the chunks, including the final one.
 */
export function sendPushed(source: PushSource, out: Writable, chunked: boolean): void {
  out.on('drain', () => source.resume());
  out.on('close', () => source.cancel());
  source.start({
    write: (piece) => out.write(chunked ? chunkOf(piece) : piece),
    end: (error) => (error ? out.destroy() : out.end(chunked ? lastChunk : undefined)),
  });
}

const chunks = new WeakMap<Uint8Array, Buffer>();
const lineEnd = Buffer.from('\r\n');
const lastChunk = Buffer.from('0\r\n\r\n');

function chunkOf(piece: Uint8Array): Buffer {
  return getOrInsert(chunks, piece, () =>
    Buffer.concat([Buffer.from(`${piece.length.toString(16)}\r\n`), piece, lineEnd]),
  );
}
