// The plain encoding: in-memory v3 messages as JSON, negotiated with `accept` (server/http.ts). It adds two
// optimizations: batched calls, and packed range responses whose values are not escaped.

import { encodeParts } from '../bytes.ts';
import { EtcdError } from '../client/types.ts';
import { grpc } from '../errors.ts';
import type { Path } from './messages.ts';
import type { Field, Message } from './schema.ts';
import type { KeyValue, RangeResponse } from './types.ts';

export const plainType = 'application/vnd.drydock.etcd+json';

/** Takes a JSON list of [path, request]; returns { ok: response } or { code, message } for each, in order. */
export const batchPath = '/drydock/batch';

/** Batched reads share one ReadIndex request, and batched writes share one log append. */
export const batchable: { [path in Path]?: 'read' | 'write' } = {
  '/v3/kv/range': 'read',
  '/v3/kv/put': 'write',
  '/v3/kv/deleterange': 'write',
  '/v3/kv/txn': 'write',
};

const byteString = /^[\x00-\xff]*$/;
const decimalInteger = /^-?\d{1,20}$/;

function fits(type: Field['type'], value: unknown): boolean {
  if (typeof type === 'object') {
    if ('values' in type) return typeof value === 'string' && type.values.includes(value);
    return isPlain(type, value);
  }
  switch (type) {
    case 'bytes':
      return typeof value === 'string' && byteString.test(value);
    case 'string':
      return typeof value === 'string';
    case 'bool':
      return typeof value === 'boolean';
    case 'id':
    case 'uid':
      return typeof value === 'string' && decimalInteger.test(value);
    case 'int64':
    case 'uint32':
      return Number.isSafeInteger(value);
  }
}

function isPlain(type: Message, value: unknown): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  for (const [name, inner] of Object.entries(value)) {
    const field = type.byName.get(name);
    if (!field || field.name !== name) return false;
    const isValid = field.repeated
      ? Array.isArray(inner) && inner.every((item) => fits(field.type, item))
      : fits(field.type, inner);
    if (!isValid) return false;
  }
  return true;
}

/** Validates a request, or throws INVALID_ARGUMENT. A malformed log entry would crash every member on replay. */
export function readPlain(type: Message, value: unknown): Record<string, unknown> {
  if (!isPlain(type, value)) throw new EtcdError(grpc.invalidArgument, 'malformed message in the plain form');
  return value as Record<string, unknown>;
}

/** The minimum number of key-value pairs in a packed range. */
const packFrom = 8;

type Row = [key: string, create: number, mod: number, version: number, lease: string, valueLength: number];

/** The first character of a packed range indicates whether it is all ASCII. */
const marks = { any: '#', ascii: '=' } as const;

export function isPackedRange(text: string): boolean {
  return text.startsWith(marks.any) || text.startsWith(marks.ascii);
}

/**
 * Encodes a short range response as JSON, and a long one as a marker, "<header length>\n", a JSON header and the
 * concatenated values. The latter goes straight to UTF-8: two more string copies would dominate the request's cost.
 */
export function writeRange(response: RangeResponse): string | Uint8Array<ArrayBuffer> {
  const { kvs = [], ...rest } = response;
  if (kvs.length < packFrom) return JSON.stringify(response);
  // The first part is a placeholder for the header, which depends on the rows.
  const parts = [''];
  let characters = 0;
  const rows = kvs.map((kv): Row => {
    const { key, createRevision = 0, modRevision = 0, version = 0, lease = '0', value = '' } = kv;
    parts.push(value);
    characters += value.length;
    return [key, createRevision, modRevision, version, lease, value.length];
  });
  const head = JSON.stringify({ ...rest, rows });
  parts[0] = `${marks.any}${head.length}\n${head}`;
  const bytes = encodeParts(parts);
  const isAscii = bytes.length === characters + parts[0].length;
  if (isAscii) bytes[0] = marks.ascii.charCodeAt(0);
  return bytes;
}

/** Decodes a packed range. */
export function readRange(text: string): RangeResponse {
  const lineEnd = text.indexOf('\n');
  let at = lineEnd + 1 + Number(text.slice(1, lineEnd));
  const { rows, ...rest } = JSON.parse(text.slice(lineEnd + 1, at)) as RangeResponse & { rows: Row[] };
  const kvs = rows.map(([key, createRevision, modRevision, version, lease, length]): KeyValue => {
    const value = text.slice(at, at + length);
    at += length;
    return { key, createRevision, modRevision, version, lease, value };
  });
  return text.startsWith(marks.ascii) ? { ...rest, kvs, ascii: true } : { ...rest, kvs };
}
