// Parses and serializes HTTP/1.1 message heads (RFC 9112). Ambiguous framing is rejected, so that a proxy and its
// backend cannot disagree about where a message ends.

import { toBytes } from '../../lib/encoding/bytes.ts';
import { type ByteReader, byteString, HeaderOverflowError, readFields } from '../../lib/http/http1-reader.ts';
import { HttpError, HttpHeaders } from './message.ts';

// Envoy's defaults.
const maxHeadBytes = 60 * 1024;
const maxFields = 100;

const tlsHandshake = 0x16;
const token = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
const controlCharacter = /[\x00-\x08\x0a-\x1f\x7f]/;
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

async function readHead(reader: ByteReader, startLine: string, version: string, unframed: Framing): Promise<Head> {
  const fields = await readFields(reader, maxHeadBytes - startLine.length);
  if (fields.length > maxFields) throw new HeaderOverflowError('too many header fields');
  if (!fields.every(([name, value]) => isValidField(name, value))) throw new TypeError('malformed HTTP header');
  const headers = new HttpHeaders(fields);
  const framing = framingOf(headers, version) ?? unframed;
  const options = headers.tokens('connection');
  for (const name of new Set([...hopByHop, ...options]))
    if (name !== 'upgrade' && name !== 'host' && name !== 'content-length') headers.delete(name);
  // An h2c tunnel would carry further requests past the routing rules.
  if (!options.includes('upgrade') || headers.tokens('upgrade').includes('h2c')) headers.delete('upgrade');
  const keepAlive = !options.includes('close') && (version === 'HTTP/1.1' || options.includes('keep-alive'));
  return { version, headers, framing, keepAlive };
}

export async function readRequestHead(reader: ByteReader): Promise<RequestHead> {
  if (reader.peek() === tlsHandshake) throw new TypeError('an HTTPS request was sent to an HTTP port');
  // Some clients send an empty line after a body.
  const line = (await reader.line()) || (await reader.line());
  const [, method = '', uri = '', version = ''] = /^([^ ]+) ([^\x00-\x20\x7f#]+) (HTTP\/\d\.\d)$/.exec(line) ?? [];
  if (!token.test(method)) throw new TypeError('malformed request line');
  if (version !== 'HTTP/1.1' && version !== 'HTTP/1.0') throw new HttpError(505, `${version} is not supported`);
  if (method === 'CONNECT') throw new HttpError(501, 'CONNECT is not supported');
  const head = await readHead(reader, line, version, 0);

  const [, authority, rest] = /^https?:\/\/([^/?]+)\/?(.*)$/i.exec(uri) ?? [];
  if (authority) head.headers.set('host', authority);
  const target = authority ? `/${rest}` : uri;
  if (!target.startsWith('/') && !(target === '*' && method === 'OPTIONS')) throw new TypeError('malformed path');
  const host = head.headers.get('host');
  if (host === undefined && version === 'HTTP/1.1') throw new TypeError('missing Host header');
  if (host && !/^[\w.~%*:[\]-]+$/.test(host)) throw new TypeError('malformed Host header');
  return { ...head, method, target };
}

/** Skips a bounded number of interim responses. */
export async function readResponseHead(reader: ByteReader, method: string): Promise<Head & { status: number }> {
  for (let interim = 0; interim <= 5; interim++) {
    const line = await reader.line();
    const [, version, code] = /^(HTTP\/1\.[01]) ([1-9]\d\d)(?: |$)/.exec(line) ?? [];
    if (!version) throw new TypeError('malformed status line');
    const status = Number(code);
    const head = await readHead(reader, line, version, Number.POSITIVE_INFINITY);
    if (status < 200 && status !== 101) continue;
    return { ...head, status, framing: method !== 'HEAD' && statusAllowsBody(status) ? head.framing : 0 };
  }
  throw new TypeError('too many interim responses');
}

export function requestLine(method: string, target: string): string {
  if (!token.test(method) || !/^[^\x00-\x20\x7f]+$/.test(target)) throw new TypeError('invalid method or path');
  return `${method} ${target} HTTP/1.1`;
}

/** Transport fields come from `framing` and `connection`. Throws on a field that could split the message. */
export function encodeHead(
  startLine: string,
  headers: HttpHeaders,
  framing?: Framing,
  connection?: string,
): Uint8Array {
  const lines = [startLine];
  for (const [name, value] of headers) {
    if (!isValidField(name, value)) throw new TypeError(`invalid header field ${JSON.stringify(name)}`);
    if (!isTransportField(name) || (name === 'upgrade' && connection === 'upgrade')) lines.push(`${name}: ${value}`);
  }
  if (framing === 'chunked') lines.push('transfer-encoding: chunked');
  else if (Number.isFinite(framing)) lines.push(`content-length: ${framing}`);
  if (connection) lines.push(`connection: ${connection}`);
  const text = `${lines.join('\r\n')}\r\n\r\n`.replace(/[^\x00-\xff]+/g, fieldValue);
  const bytes = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at);
  return bytes;
}
