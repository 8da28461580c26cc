// Protocol detection from a client's first bytes, like Envoy's TLS and HTTP inspectors.

import { byteString, concat } from '../../../lib/encoding/bytes.ts';
import { type Inspector, needMore } from './socket.ts';

const maxRequestLine = 8192;
const maxHelloRecords = 8;
const handshakeRecord = 22;
const extensionTypes = { serverName: 0, alpn: 16 };
const methods =
  'GET HEAD POST PUT DELETE OPTIONS TRACE PATCH PURGE COPY MOVE LOCK UNLOCK MKCOL PROPFIND PROPPATCH REPORT SEARCH PRI'.split(
    ' ',
  );

export const inspectHttp: Inspector<'http' | 'http2'> = (bytes) => {
  const end = bytes.indexOf(10);
  const line = byteString(bytes.subarray(0, end < 0 ? 16 : end));
  if (line === 'PRI * HTTP/2.0\r') return 'http2';
  if (end >= 0) return /^(?!CONNECT )[A-Z-]+ [^ ]+ HTTP\/1\.[01]\r?$/.test(line) ? 'http' : undefined;
  if (!methods.some((method) => `${method} `.startsWith(line.slice(0, method.length + 1)))) return undefined;
  return bytes.length < maxRequestLine ? needMore : 'http';
};

export interface ClientHello {
  serverName?: string;
  alpn: string[];
}

/** Reads TLS's integers and length-prefixed vectors. Throws a RangeError at the end. */
class Cursor {
  rest: Uint8Array;

  constructor(bytes: Uint8Array) {
    this.rest = bytes;
  }

  take(length: number): Uint8Array {
    if (length > this.rest.length) throw new RangeError('truncated');
    const bytes = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return bytes;
  }

  integer(size: number): number {
    return this.take(size).reduce((value, byte) => value * 256 + byte, 0);
  }

  vector(lengthSize: number): Cursor {
    return new Cursor(this.take(this.integer(lengthSize)));
  }
}

/** RFC 8446, section 4.1.2. */
function parseHello(body: Cursor): ClientHello | undefined {
  const hello: ClientHello = { alpn: [] };
  try {
    // The version and random; then the session ID, cipher suites and compression methods.
    body.take(34);
    for (const lengthSize of [1, 2, 1]) body.vector(lengthSize);
    for (const extensions = body.vector(2); extensions.rest.length > 0; ) {
      const [type, data] = [extensions.integer(2), extensions.vector(2)];
      if (type === extensionTypes.serverName) {
        data.take(3);
        hello.serverName = byteString(data.vector(2).rest.subarray(0, 255)).toLowerCase();
      }
      if (type === extensionTypes.alpn)
        for (const list = data.vector(2); list.rest.length > 0; ) hello.alpn.push(byteString(list.vector(1).rest));
    }
    return hello;
  } catch {
    return undefined;
  }
}

export const inspectTls: Inspector<ClientHello> = (bytes) => {
  const records = new Cursor(bytes);
  const fragments: Uint8Array[] = [];
  try {
    while (fragments.length < maxHelloRecords && records.integer(1) === handshakeRecord && records.integer(1) === 3) {
      records.take(1);
      fragments.push(records.vector(2).rest);
      const message = new Cursor(concat(fragments));
      if (message.rest.length < 4) continue;
      if (message.integer(1) !== 1) break;
      if (message.integer(3) <= message.rest.length) return parseHello(message);
    }
    return undefined;
  } catch {
    return needMore;
  }
};
