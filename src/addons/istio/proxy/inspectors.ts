// Protocol detection from a client's first bytes, like Envoy's TLS and HTTP inspectors.

import { byteString, concat } from '../../../base/lib/encoding/bytes.ts';
import { type Inspector, needMore } from './socket.ts';

const maxRequestLine = 8192;
const maxHelloRecords = 8;
const handshakeRecord = 22;
const tlsMajorVersion = 3;
const clientHelloMessage = 1;
/** A handshake message starts with its type (1 byte) and its length (3 bytes). */
const handshakeHeaderBytes = 4;
const versionAndRandomBytes = 34;
const maxServerNameBytes = 255;
const lineFeed = 10;
/** Enough for the longest method and the space after it. */
const methodPrefixBytes = 16;
const http1RequestLine = /^(?!CONNECT )[A-Z-]+ [^ ]+ HTTP\/1\.[01]\r?$/;
const extensionTypes = { serverName: 0, alpn: 16 };
const methods =
  'GET HEAD POST PUT DELETE OPTIONS TRACE PATCH PURGE COPY MOVE LOCK UNLOCK MKCOL PROPFIND PROPPATCH REPORT SEARCH PRI'.split(
    ' ',
  );

export const inspectHttp: Inspector<'http' | 'http2'> = (bytes) => {
  const end = bytes.indexOf(lineFeed);
  const line = byteString(bytes.subarray(0, end < 0 ? methodPrefixBytes : end));
  if (line === 'PRI * HTTP/2.0\r') return 'http2';
  if (end >= 0) return http1RequestLine.test(line) ? 'http' : undefined;
  const mayStartWith = (method: string) => `${method} `.startsWith(line.slice(0, method.length + 1));
  if (!methods.some(mayStartWith)) return undefined;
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
    body.take(versionAndRandomBytes);
    body.vector(1); // session ID
    body.vector(2); // cipher suites
    body.vector(1); // compression methods
    const extensions = body.vector(2);
    while (extensions.rest.length > 0) {
      const type = extensions.integer(2);
      const data = extensions.vector(2);
      if (type === extensionTypes.serverName) {
        data.take(3); // the length of the list and the type of its first name
        hello.serverName = byteString(data.vector(2).rest.subarray(0, maxServerNameBytes)).toLowerCase();
      }
      if (type === extensionTypes.alpn) {
        const protocols = data.vector(2);
        while (protocols.rest.length > 0) hello.alpn.push(byteString(protocols.vector(1).rest));
      }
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
    while (fragments.length < maxHelloRecords) {
      if (records.integer(1) !== handshakeRecord) break;
      if (records.integer(1) !== tlsMajorVersion) break;
      records.take(1); // minor version
      fragments.push(records.vector(2).rest);
      const message = new Cursor(concat(fragments));
      if (message.rest.length < handshakeHeaderBytes) continue;
      if (message.integer(1) !== clientHelloMessage) break;
      const bodyLength = message.integer(3);
      if (bodyLength <= message.rest.length) return parseHello(message);
    }
    return undefined;
  } catch {
    return needMore;
  }
};
