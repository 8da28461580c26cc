// TLS clients for webhooks and extension API servers, over a node's connection or to a URL with a private CA.
//
// Invariants: unless `insecure` is set, server certificates are verified against the given CA or else Node's roots;
// errors use the wording of Go's crypto/tls, so that users can search for them.

import { Duplex, Readable } from 'node:stream';
import { connect, type TLSSocket } from 'node:tls';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import type { Duplex as Connection } from '../../../base/lib/socket.ts';
import type { ServiceTls } from '../../../kubernetes/apiserver/config.ts';

/** Starts TLS over a raw connection. Rejects with Go's error message. */
export async function secureConnection(connection: Connection, trust: ServiceTls): Promise<Connection> {
  return handshake(connect({ socket: Duplex.fromWeb(connection as never), ...optionsOf(trust) }));
}

/** A fetch that trusts `ca`, if given, instead of Node's roots. Uses one connection per request. */
export async function fetchWithCa(url: string, init: RequestInit, ca?: string): Promise<Response> {
  const target = new URL(url);
  if (ca === undefined || target.protocol !== 'https:') return fetch(url, init);
  init.signal?.throwIfAborted();
  const serverName = target.hostname.replace(/^\[|\]$/g, '');
  const socket = connect({ host: serverName, port: Number(target.port || 443), ...optionsOf({ serverName, ca }) });
  init.signal?.addEventListener('abort', () => socket.destroy(), { once: true });
  const headers = new Headers(init.headers);
  headers.set('host', target.host);
  return exchangeHttp(await handshake(socket), {
    method: init.method ?? 'GET',
    path: target.pathname + target.search,
    headers,
    body: new TextEncoder().encode(String(init.body ?? '')),
  });
}

const isAddress = (name: string) => /^[\d.]+$/.test(name) || name.includes(':');

const optionsOf = ({ serverName, ca, insecure, keyPair }: ServiceTls) => ({
  // An IP address is not sent by SNI, but is still verified against the certificate.
  ...(isAddress(serverName) ? { host: serverName } : { servername: serverName }),
  ...(ca !== undefined && { ca }),
  rejectUnauthorized: !insecure,
  ...keyPair,
  minVersion: 'TLSv1.2' as const,
  ALPNProtocols: ['http/1.1'],
});

function handshake(socket: TLSSocket): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const failed = (error: Error) => reject(new Error(toGoTlsError(error)));
    const ended = () => failed(new Error('EOF'));
    socket.once('error', failed).once('close', ended);
    socket.once('secureConnect', () => {
      socket.off('error', failed).off('close', ended);
      // Node's own adapter throws an uncaught error if it is closed after the server has ended the connection.
      const writable = new WritableStream<Uint8Array>({
        write: (bytes) => new Promise((done, fail) => socket.write(bytes, (error) => (error ? fail(error) : done()))),
        close: () => void socket.end(),
        abort: () => void socket.destroy(),
      });
      resolve({ readable: Readable.toWeb(socket) as Connection['readable'], writable });
    });
  });
}

const untrusted = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
  'CERT_SIGNATURE_FAILURE',
]);

/** The equivalent error message of Go's crypto/tls. */
export function toGoTlsError(
  error: Error & { code?: string; cert?: { subjectaltname?: string }; host?: string },
): string {
  const { code = '', cert, host, message } = error;
  const refused = (why: string) => `tls: failed to verify certificate: x509: ${why}`;
  if (untrusted.has(code)) return refused('certificate signed by unknown authority');
  if (code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID')
    return refused('certificate has expired or is not yet valid');
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const names = (cert?.subjectaltname ?? '').replace(/(DNS|IP Address):/g, '');
    return refused(
      names === ''
        ? `certificate is not valid for any names, but wanted to match ${host}`
        : `certificate is valid for ${names}, not ${host}`,
    );
  }
  if (/wrong version number|packet length too long|http request/i.test(message))
    return 'http: server gave HTTP response to HTTPS client';
  return message;
}
