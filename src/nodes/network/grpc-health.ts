// A minimal plaintext HTTP/2 client (RFC 9113) for one grpc.health.v1.Health/Check call.

import { concat } from '../../base/lib/encoding/bytes.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import { readHeaderBlock, writeHeaderBlock } from './header-block.ts';

export type Health =
  | { status: 'UNKNOWN' | 'SERVING' | 'NOT_SERVING' | 'SERVICE_UNKNOWN' }
  /** A gRPC status code: 12 (Unimplemented) if the server has no health service. */
  | { code: number; message: string };

const types = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, continuation: 9 };
const flags = { acknowledge: 1, endStream: 1, endHeaders: 4, padded: 8, priority: 32 };
const statuses = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'] as const;
const largestFrame = 16_384;
/** A frame starts with its payload's length (3 bytes), its type, its flags and its stream ID (4 bytes). */
const headerLength = 9;
const priorityLength = 5;
const connectionStream = 0;
const callStream = 1;
const grpcCodes = { ok: 0, unknown: 2 };
const grpcPrefixLength = 5;
/** The Protobuf tags of HealthCheckRequest's `service` and HealthCheckResponse's `status`. */
const tags = { service: 0x0a, status: 0x08 };
/** The largest length that fits in a one-byte varint. */
const maxServiceLength = 127;
const encoder = new TextEncoder();

function frame(type: number, flag: number, stream: number, payload: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(headerLength + payload.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, (payload.length << 8) | type);
  bytes[4] = flag;
  view.setUint32(5, stream);
  bytes.set(payload, headerLength);
  return bytes;
}

/** HealthCheckRequest { service = 1 } with gRPC's five-byte prefix. */
function encodeRequest(service: string): Uint8Array {
  const name = encoder.encode(service).subarray(0, maxServiceLength);
  const message = name.length > 0 ? [tags.service, name.length, ...name] : [];
  return Uint8Array.from([0, 0, 0, 0, message.length, ...message]);
}

/** Rejects if the connection closes before the response. `authority`: "10.244.1.5:50051". */
export async function checkHealth(
  { readable, writable }: Duplex,
  { authority, service, userAgent }: { authority: string; service: string; userAgent: string },
): Promise<Health> {
  const writer = writable.getWriter();
  const reader = readable.getReader();
  const headers = writeHeaderBlock([
    [':method', 'POST'],
    [':scheme', 'http'],
    [':path', '/grpc.health.v1.Health/Check'],
    [':authority', authority],
    ['content-type', 'application/grpc'],
    ['user-agent', userAgent],
    ['te', 'trailers'],
  ]);
  await writer.write(
    concat([
      encoder.encode('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
      frame(types.settings, 0, connectionStream, new Uint8Array()),
      frame(types.headers, flags.endHeaders, callStream, headers),
      frame(types.data, flags.endStream, callStream, encodeRequest(service)),
    ]),
  );
  let bytes = new Uint8Array();
  let body = new Uint8Array();
  const responseHeaders = new Map<string, string>();
  try {
    for (;;) {
      const length = bytes.length < headerLength ? 0 : new DataView(bytes.buffer, bytes.byteOffset).getUint32(0) >>> 8;
      if (length > largestFrame) throw new Error('http2: frame too large');
      if (bytes.length < headerLength + length) {
        const { done, value } = await reader.read();
        if (done) throw new Error('connection closed before server preface received');
        bytes = concat([bytes, value]);
        continue;
      }
      const [type = 0, flag = 0] = bytes.subarray(3, 5);
      const payload = unpadded(type, flag, bytes.slice(headerLength, headerLength + length));
      bytes = bytes.slice(headerLength + length);
      if (type === types.settings && !(flag & flags.acknowledge))
        await writer.write(frame(types.settings, flags.acknowledge, connectionStream, new Uint8Array()));
      else if (type === types.ping && !(flag & flags.acknowledge))
        await writer.write(frame(types.ping, flags.acknowledge, connectionStream, payload));
      else if (type === types.reset || type === types.goAway)
        throw new Error('the server closed the stream without a response');
      else if (type === types.data) body = concat([body, payload]);
      else if (type === types.headers || type === types.continuation)
        for (const [name, value] of readHeaderBlock(payload)) responseHeaders.set(name, value);
      const ended = (type === types.headers || type === types.data) && (flag & flags.endStream) !== 0;
      if (ended) return decodeResponse(body, responseHeaders);
    }
  } finally {
    reader.cancel().catch(() => {});
    writer.close().catch(() => {});
  }
}

/** A frame's content without padding and priority. */
function unpadded(type: number, flag: number, payload: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
  if (type !== types.data && type !== types.headers) return payload;
  // A padded frame starts with one byte that gives the length of the padding at its end.
  const isPadded = (flag & flags.padded) !== 0;
  const padding = isPadded ? (payload[0] ?? 0) : 0;
  let start = isPadded ? 1 : 0;
  if (type === types.headers && flag & flags.priority) start += priorityLength;
  return payload.slice(start, payload.length - padding);
}

function decodeResponse(body: Uint8Array, responseHeaders: ReadonlyMap<string, string>): Health {
  const defaultCode = body.length > 0 ? grpcCodes.ok : grpcCodes.unknown;
  const code = Number(responseHeaders.get('grpc-status') ?? defaultCode);
  if (code !== grpcCodes.ok) {
    const message = responseHeaders.get('grpc-message') ?? '';
    return { code, message: message.replace(/(?:%[0-9a-f]{2})+/gi, (escaped) => unescaped(escaped)) };
  }
  // Protobuf omits a field that has its default value, which is UNKNOWN here.
  const [tag, value = 0] = body.subarray(grpcPrefixLength);
  const status = tag === tags.status ? statuses[value] : undefined;
  return { status: status ?? 'UNKNOWN' };
}

function unescaped(text: string): string {
  const bytes = text
    .slice(1)
    .split('%')
    .map((hex) => Number.parseInt(hex, 16));
  return new TextDecoder().decode(Uint8Array.from(bytes));
}
