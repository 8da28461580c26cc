// Parses and serializes HTTP/1.1 message heads (RFC 9112). Ambiguous framing is rejected, so that a proxy and its
// backend cannot disagree about where a message ends.

import { byteString, bytesOfBinary, toBytes } from '../encoding/bytes.ts';
import { HttpError, HttpHeaders } from './message.ts';
import { type ByteReader, HeaderOverflowError, readFields } from './reader.ts';

// Envoy's defaults.
const maxHeadBytes = 60 * 1024;
const maxFields = 100;
const maxInterimResponses = 5;

const tlsHandshake = 0x16;
const token = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
const controlCharacter = /[\x00-\x08\x0a-\x1f\x7f]/;
const requestLinePattern = /^(?<method>[^ ]+) (?<uri>[^\x00-\x20\x7f#]+) (?<version>HTTP\/\d\.\d)$/;
const statusLinePattern = /^(?<version>HTTP\/1\.[01]) (?<code>[1-9]\d\d)(?: (?<reason>.*)|$)/;
const absoluteUri = /^https?:\/\/(?<authority>[^/?]+)\/?(?<rest>.*)$/i;
const hostAndPort = /^[\w.~%*:[\]-]+$/;
const withoutSpaceOrControl = /^[^\x00-\x20\x7f]+$/;
const beyondLatin1 = /[^\x00-\xff]+/g;
const hopByHop = ['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'transfer-encoding'];

/** A body's length in bytes. Infinity: until the connection closes. */
export type Framing = number | 'chunked';

interface Head {
  version: string;
  headers: HttpHeaders;
  framing: Framing;
  keepAlive: boolean;
}

export interface RequestHead extends Head {
  method: string;
  target: string;
}

export const isValidField = (name: string, value: string): boolean => token.test(name) && !controlCharacter.test(value);

/** Whether a lower-case field describes the connection or the framing. */
export const isTransportField = (name: string): boolean =>
  hopByHop.includes(name) || name === 'content-length' || name === 'upgrade';

export const statusAllowsBody = (status: number): boolean => status >= 200 && status !== 204 && status !== 304;

/** Text as it appears in a parsed head: UTF-8, one character per byte. */
export const fieldValue = (text: string): string => (/[^\x00-\x7f]/.test(text) ? byteString(toBytes(text)) : text);

export function contentLength(headers: HttpHeaders): number | undefined {
  const value = headers.get('content-length');
  if (value === undefined) return undefined;
  if (!/^\d{1,15}$/.test(value)) throw new TypeError('invalid Content-Length');
  return Number(value);
}

function framingOf(headers: HttpHeaders, version: string): Framing | undefined {
  const encoding = headers.get('transfer-encoding');
  if (encoding === undefined) return contentLength(headers);
  if (headers.has('content-length')) throw new TypeError('both Content-Length and Transfer-Encoding are set');
  if (version === 'HTTP/1.0') throw new TypeError('HTTP/1.0 does not support Transfer-Encoding');
  if (encoding.toLowerCase() !== 'chunked') throw new HttpError(501, 'unsupported Transfer-Encoding');
  return 'chunked';
}

async function readHeaders(reader: ByteReader, limit = maxHeadBytes): Promise<HttpHeaders> {
  const fields = await readFields(reader, limit);
  if (fields.length > maxFields) throw new HeaderOverflowError('too many header fields');
  if (!fields.every(([name, value]) => isValidField(name, value))) throw new TypeError('malformed HTTP header');
  return new HttpHeaders(fields);
}

/** Resolves ambiguous framing instead of rejecting it: chunks take precedence, and a length may be repeated. */
export async function readLenientHeaders(reader: ByteReader): Promise<HttpHeaders> {
  const fields = await readFields(reader);
  const headers = new HttpHeaders(fields.map(([name, value]) => [name.trim(), value] as const));
  const lengths = new Set(headers.tokens('content-length'));
  const chunked = headers.tokens('transfer-encoding').includes('chunked');
  for (const name of ['content-length', 'transfer-encoding']) headers.delete(name);
  if (chunked) {
    headers.set('transfer-encoding', 'chunked');
  } else {
    for (const length of lengths) headers.append('content-length', length);
  }
  return headers;
}

/** `unframed` applies if the headers declare neither a length nor chunks. */
function headOf(headers: HttpHeaders, version: string, unframed: Framing): Head {
  const framing = framingOf(headers, version) ?? unframed;
  const options = headers.tokens('connection');
  for (const name of new Set([...hopByHop, ...options])) {
    if (name !== 'upgrade' && name !== 'host' && name !== 'content-length') headers.delete(name);
  }
  // An h2c tunnel would carry further requests past the routing rules.
  if (!options.includes('upgrade') || headers.tokens('upgrade').includes('h2c')) headers.delete('upgrade');
  const keepAlive = !options.includes('close') && (version === 'HTTP/1.1' || options.includes('keep-alive'));
  return { version, headers, framing, keepAlive };
}

export async function readRequestHead(reader: ByteReader): Promise<RequestHead> {
  if (reader.peek() === tlsHandshake) throw new TypeError('an HTTPS request was sent to an HTTP port');
  // Some clients send an empty line after a body.
  const line = (await reader.line()) || (await reader.line());
  const { method = '', uri = '', version = '' } = requestLinePattern.exec(line)?.groups ?? {};
  if (!token.test(method)) throw new TypeError('malformed request line');
  if (version !== 'HTTP/1.1' && version !== 'HTTP/1.0') throw new HttpError(505, `${version} is not supported`);
  if (method === 'CONNECT') throw new HttpError(501, 'CONNECT is not supported');
  const head = headOf(await readHeaders(reader, maxHeadBytes - line.length), version, 0);

  const { authority, rest } = absoluteUri.exec(uri)?.groups ?? {};
  if (authority) head.headers.set('host', authority);
  const target = authority ? `/${rest}` : uri;
  if (!target.startsWith('/') && !(target === '*' && method === 'OPTIONS')) throw new TypeError('malformed path');
  const host = head.headers.get('host');
  if (host === undefined && version === 'HTTP/1.1') throw new TypeError('missing Host header');
  if (host && !hostAndPort.test(host)) throw new TypeError('malformed Host header');
  return { ...head, method, target };
}

export async function readStatusLine(reader: ByteReader): Promise<{ version: string; status: number; reason: string }> {
  if (!(await reader.hasMore())) throw new TypeError('EOF');
  const line = await reader.line();
  const { version, code, reason = '' } = statusLinePattern.exec(line)?.groups ?? {};
  if (!version) throw new TypeError('malformed HTTP response');
  return { version, status: Number(code), reason };
}

/** Skips a bounded number of interim responses. */
export async function readResponseHead(
  reader: ByteReader,
  method: string,
  lenient: boolean,
): Promise<Head & { status: number }> {
  for (let interim = 0; interim <= maxInterimResponses; interim++) {
    const { version, status } = await readStatusLine(reader);
    const headers = lenient ? await readLenientHeaders(reader) : await readHeaders(reader);
    // Python's http.server declares HTTP/1.0 by default, even if its handler sends chunks.
    const head = headOf(headers, lenient ? 'HTTP/1.1' : version, Number.POSITIVE_INFINITY);
    if (status < 200 && status !== 101) continue;
    const hasBody = method !== 'HEAD' && statusAllowsBody(status);
    return { ...head, version, status, framing: hasBody ? head.framing : 0 };
  }
  throw new TypeError('too many interim responses');
}

export function requestLine(method: string, target: string): string {
  if (!token.test(method)) throw new TypeError(`invalid method ${JSON.stringify(method)}`);
  if (!withoutSpaceOrControl.test(target)) throw new TypeError(`invalid path ${JSON.stringify(target)}`);
  return `${method} ${target} HTTP/1.1`;
}

/** Transport fields come from `framing` and `connection`. */
export function encodeHead(
  startLine: string,
  headers: HttpHeaders,
  framing?: Framing,
  connection?: string,
): Uint8Array {
  const fields = [...headers].filter(
    ([name]) => !isTransportField(name) || (name === 'upgrade' && connection === 'upgrade'),
  );
  if (framing === 'chunked') fields.push(['transfer-encoding', 'chunked']);
  else if (Number.isFinite(framing)) fields.push(['content-length', String(framing)]);
  if (connection) fields.push(['connection', connection]);
  return serializeHead(startLine, fields);
}

/** Writes exactly these fields, in their own case. Throws on one that could split the message. */
export function serializeHead(startLine: string, fields: Iterable<readonly [string, string]>): Uint8Array {
  const lines = [startLine];
  for (const [name, value] of fields) {
    if (!isValidField(name, value)) throw new TypeError(`invalid header field ${JSON.stringify(name)}`);
    lines.push(`${name}: ${value}`);
  }
  const head = `${lines.join('\r\n')}\r\n\r\n`;
  return bytesOfBinary(head.replace(beyondLatin1, fieldValue));
}
