// An HTTPS server in front of a Fetch handler, for kubectl and the official clients.
//
// Invariants: it binds only to the given address; a client certificate is forwarded only from the TLS handshake, in a
// header that is stripped from incoming requests.

import { constants } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { gzipSync } from 'node:zlib';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { drained } from '../../../base/lib/async/drained.ts';
import { BufferedRequest, contentOf, headersOf } from '../../../base/lib/http/buffered-http.ts';
import { RequestHeaders } from '../../../base/lib/http/request-headers.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { certificateHeader } from '../../../kubernetes/api/endpoints/client-certificate.ts';
import { requestTargetError } from '../../../kubernetes/api/endpoints/request-target.ts';
import { pushSourceOf } from '../../../kubernetes/apiserver/request/push.ts';
import { createHttpsServer } from './https-server.ts';
import { sendPushed } from './pushed-output.ts';
import { serveUpgrades } from './upgrades.ts';

export interface GatewayOptions {
  host: string;
  /** 0: any free port. */
  port: number;
  certificate: string;
  key: string;
  /**
   * Verifies client certificates with `ca`, and forwards their subject with the API server's `frontKey`. Without it,
   * the header holds the unverified certificate as base64 DER.
   */
  clientAuth?: { ca: string; frontKey: string };
  clock: Clock;
  handler: Handler;
}

export interface Gateway {
  port: number;
  /** Drops all open connections. New ones are still accepted. */
  disconnect(): void;
  close(): Promise<void>;
}

// As in kube-apiserver, smaller responses are not compressed.
const minCompressedBytes = 128 * 1024;
const maxBodyBytes = 4 * 1024 * 1024;

/** Resolves when listening. */
export async function openHttpsGateway(options: GatewayOptions): Promise<Gateway> {
  const { handler, host, port, certificate, key, clientAuth } = options;
  const endOfTurn = sharedImmediate();
  const server = createHttpsServer(
    {
      cert: certificate,
      key,
      ca: clientAuth?.ca,
      requestCert: true,
      rejectUnauthorized: false,
      // Renegotiation would let a client replace its certificate after the handshake.
      secureOptions: constants.SSL_OP_NO_RENEGOTIATION,
      keepAliveTimeout: 120_000,
    },
    (message, out) => {
      exchange(options, message, out, endOfTurn).catch(() => out.destroy());
    },
  );
  server.requestTimeout = 0;
  server.headersTimeout = 60_000;
  const closeUpgraded = serveUpgrades(server, {
    handler,
    clock: options.clock,
    headersOf: (message) => toHeaders(message, options),
  });
  server.on('clientError', (_error, socket) => socket.destroy());
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, resolve);
  });
  return {
    port: (server.address() as AddressInfo).port,
    disconnect() {
      server.closeAllConnections();
      closeUpgraded();
    },
    close: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
        closeUpgraded();
      }),
  };
}

/** The headers by lower-case name, with the handshake's client certificate in place of whatever the client claimed. */
function headersFrom(message: IncomingMessage, { clientAuth }: GatewayOptions): Map<string, string> {
  const headers = new Map<string, string>();
  const { rawHeaders } = message;
  for (let i = 0; i + 1 < rawHeaders.length; i += 2) {
    const name = (rawHeaders[i] as string).toLowerCase();
    if (name === certificateHeader || name === 'connection' || name === 'transfer-encoding' || name === 'expect')
      continue;
    const before = headers.get(name);
    headers.set(name, before === undefined ? (rawHeaders[i + 1] as string) : `${before}, ${rawHeaders[i + 1]}`);
  }
  const socket = message.socket as TLSSocket;
  const identity = getOrInsert(identities, socket, () =>
    clientAuth ? encodedSubject(socket) : (socket.getPeerCertificate()?.raw?.toString('base64') ?? ''),
  );
  if (identity) headers.set(certificateHeader, clientAuth ? `${clientAuth.frontKey} ${identity}` : identity);
  return headers;
}

/** Cached, because reading a certificate costs more than a request. */
const identities = new WeakMap<TLSSocket, string>();

/** The client certificate's subject as a header value: '' without a certificate or user, '-' if it is invalid. */
function encodedSubject(socket: TLSSocket): string {
  const { subject, fingerprint256 = '' } = socket.getPeerCertificate() ?? {};
  if (!subject) return '';
  if (!socket.authorized) return '-';
  // Node gives a repeated attribute as an array.
  const user = [subject.CN].flat().at(-1);
  const identity = {
    user,
    groups: [subject.O ?? []].flat(),
    fingerprint: fingerprint256.replaceAll(':', '').toLowerCase(),
  };
  return user ? Buffer.from(JSON.stringify(identity)).toString('base64') : '';
}

/** Converts to Fetch Headers, dropping fields that are valid in HTTP but not in Fetch. No handler reads those. */
function toHeaders(message: IncomingMessage, options: GatewayOptions): Headers {
  const headers = new Headers();
  for (const [name, value] of headersFrom(message, options)) {
    try {
      headers.set(name, value);
    } catch {}
  }
  return headers;
}

/**
 * Returns a function that waits for the end of this turn of the event loop, with one promise for all its callers.
 * Requests that arrived together then pass through each stage of the handler together, while its code is in the CPU's
 * caches.
 */
function sharedImmediate(): () => Promise<void> {
  let pending: Promise<void> | undefined;
  return () => {
    pending ??= setImmediate().then(() => {
      pending = undefined;
    });
    return pending;
  };
}

async function exchange(
  options: GatewayOptions,
  message: IncomingMessage,
  out: ServerResponse,
  endOfTurn: () => Promise<void>,
): Promise<void> {
  const method = message.method ?? 'GET';
  const misrouted = requestTargetError(method, message.url ?? '/')?.status;
  if (misrouted) {
    out.writeHead(misrouted.code ?? 400, { 'content-type': 'application/json' }).end(JSON.stringify(misrouted));
    return;
  }
  let request: BufferedRequest;
  try {
    const fields = headersFrom(message, options);
    request = new BufferedRequest(absolute(message.url ?? '/'), {
      method,
      headers: new RequestHeaders(fields).asHeaders,
      content: hasBody(method, fields, message) ? await readAll(message) : emptyBody,
    });
  } catch {
    out.writeHead(400, { 'content-type': 'text/plain' }).end('400 Bad Request');
    return;
  }
  out.on('close', () => {
    if (!out.writableFinished) request.abort(new DOMException('the client disconnected', 'AbortError'));
  });
  await endOfTurn();
  const response = await options.handler(request.asRequest);
  const headers = headersOf(response);
  const content = contentOf(response);
  if (method === 'HEAD' || (!content && response.body === null)) {
    out.writeHead(response.status, headers).end();
    if (!content) await response.body?.cancel();
    return;
  }
  const source = pushSourceOf(response);
  if (content) sendBuffered(content, response.status, headers, message, out);
  else if (source) {
    out.writeHead(response.status, headers);
    out.flushHeaders();
    // Frame data shared by many watchers once instead of per response: framing is a third of a write's cost.
    const framed = out.chunkedEncoding;
    out.chunkedEncoding = false;
    sendPushed(source, out, framed);
  } else await send(response, headers, message, out);
}

const emptyBody = new Uint8Array();

/** Resolves a request target against the handler's own origin. Throws if it is invalid. */
function absolute(target: string): string {
  const origin = 'http://kube-apiserver:6443';
  // Any path is valid, but other forms must parse as a URL.
  return target.startsWith('/') ? origin + target : new URL(target, origin).href;
}

function hasBody(method: string, headers: ReadonlyMap<string, string>, message: IncomingMessage): boolean {
  if (method === 'GET' || method === 'HEAD') return false;
  const length = headers.get('content-length');
  return length === undefined ? message.headers['transfer-encoding'] !== undefined : length !== '0';
}

/** Reads the body, truncated just above the handler's limit so that the handler reports the error. */
async function readAll(message: IncomingMessage): Promise<Uint8Array<ArrayBuffer>> {
  const chunks: Buffer[] = [];
  let size = 0;
  await new Promise<void>((resolve, reject) => {
    message.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= maxBodyBytes) chunks.push(chunk);
    });
    message.on('end', resolve);
    message.on('error', reject);
  });
  return (chunks.length === 1 ? chunks[0] : Buffer.concat(chunks)) as Uint8Array<ArrayBuffer>;
}

/** Sends a buffered body with its length, compressed if it is large and the client accepts gzip. */
function sendBuffered(
  content: Uint8Array,
  status: number,
  headers: Record<string, string | string[]>,
  message: IncomingMessage,
  out: ServerResponse,
): void {
  let body = content;
  if (body.length >= minCompressedBytes && /\bgzip\b/.test(String(message.headers['accept-encoding'] ?? ''))) {
    body = gzipSync(body, { level: 1 });
    headers['content-encoding'] = 'gzip';
    headers['vary'] = 'Accept-Encoding';
    headers['content-length'] = String(body.length);
  }
  out.writeHead(status, headers).end(body);
}

/** Streams a body. */
async function send(
  response: Response,
  headers: Record<string, string | string[]>,
  message: IncomingMessage,
  out: ServerResponse,
): Promise<void> {
  if (response.headers.has('content-length')) {
    sendBuffered(new Uint8Array(await response.arrayBuffer()), response.status, headers, message, out);
    return;
  }
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  out.on('close', () => {
    reader.cancel().catch(() => {});
  });
  out.writeHead(response.status, headers);
  out.flushHeaders();
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done || out.destroyed) break;
      if (!out.write(value)) await drained(out);
    }
    out.end();
  } catch {
    // A final chunk would mark the body as complete. Node 26 buffers the earlier chunks until the next tick.
    process.nextTick(() => out.socket?.destroySoon());
  }
}
