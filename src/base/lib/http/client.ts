// An HTTP/1.1 client with a connection pool. Passing it a server's request makes a reverse proxy.

import { abortable } from '../async/abortable.ts';
import { type Cancel, type Clock, timeoutSignal } from '../async/clock.ts';
import { onAbort } from '../async/on-abort.ts';
import { toBytes } from '../encoding/bytes.ts';
import { messageOf } from '../errors.ts';
import type { Duplex, SocketAddress } from '../socket.ts';
import { isStream } from './body.ts';
import { HttpConnection, resetDuplex, WriteError } from './connection.ts';
import { contentLength, encodeHead, type Framing, readResponseHead, requestLine } from './head.ts';
import { type Body, type HeadersInit, HttpError, HttpHeaders, type HttpResponse } from './message.ts';

/** Shorter than the server's, so that the client closes first. */
const defaultIdleTimeout = 60_000;
const defaultConnectTimeout = 10_000;
const maxIdlePerAddress = 100;
const idempotentMethods = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE', 'PUT', 'DELETE']);

export interface ClientRequest {
  method?: string;
  target: string;
  headers?: HeadersInit;
  body?: Body;
  /** Also aborts the response body. */
  signal?: AbortSignal;
  /** Default: 10,000 ms. */
  connectTimeout?: number;
  /** Called with what `dial` returned, when the request has a new or pooled connection. */
  onConnection?(transport: Duplex): void;
}

interface PoolOptions {
  idleTimeout?: number;
  maxRequestsPerConnection?: number;
}

/** No connection was established. The body is unread, and the request can be retried. */
export class ConnectError extends HttpError {
  readonly timedOut: boolean;

  constructor(message: string, timedOut: boolean) {
    super(502, message);
    this.timedOut = timedOut;
  }
}

/** The connection ended before the first byte of a response. */
export class ResetError extends HttpError {}

/** The response was not valid HTTP. */
export class ProtocolError extends HttpError {}

export const formatAddress = ({ ip, port }: SocketAddress): string => `${ip}:${port}`;

interface ClientHost {
  clock: Clock;
  signal?: AbortSignal;
  dial(ip: string, port: number, options?: { signal?: AbortSignal }): Promise<Duplex>;
}

export class HttpClient {
  readonly #host: ClientHost;
  /** By address: the idle connections, each with the function that removes it from the pool. */
  readonly #idle = new Map<string, Map<HttpConnection, Cancel>>();
  readonly #options: PoolOptions;
  #closed = false;

  constructor(host: ClientHost, options: PoolOptions = {}) {
    this.#host = host;
    this.#options = options;
  }

  hasIdle(address: SocketAddress): boolean {
    return this.#idle.has(formatAddress(address));
  }

  /** Resolves when the response head has arrived. Rejects with the signal's reason if it aborts. */
  async request(address: SocketAddress, request: ClientRequest): Promise<HttpResponse> {
    request.signal?.throwIfAborted();
    const key = formatAddress(address);
    const encoded = encodeRequest(request, key);
    const pooled = this.#takeIdle(key);
    if (pooled) {
      try {
        return await this.#exchange(pooled, key, encoded, request);
      } catch (error) {
        // The server may have closed the idle connection just as the request was sent.
        const repeatable = idempotentMethods.has(encoded.method) && !isStream(encoded.body);
        if (!(error instanceof ResetError && repeatable)) throw error;
      }
    }
    return this.#exchange(await this.#connect(address, request), key, encoded, request);
  }

  /** Closes idle connections. Requests in flight continue, and close theirs when they end. */
  close(): void {
    this.#closed = true;
    for (const pool of this.#idle.values())
      for (const [connection, remove] of pool) {
        remove();
        void connection.close();
      }
  }

  async #connect(address: SocketAddress, request: ClientRequest): Promise<HttpConnection> {
    const timeout = request.connectTimeout ?? defaultConnectTimeout;
    const { signal, cancel } = timeoutSignal(this.#host.clock, timeout, request.signal);
    const dialing = this.#host.dial(address.ip, address.port, { signal });
    try {
      return new HttpConnection(await abortable(dialing, signal), 'response', { clock: this.#host.clock });
    } catch (error) {
      dialing.then(resetDuplex, () => {});
      request.signal?.throwIfAborted();
      const message = signal.aborted ? `dial tcp ${formatAddress(address)}: i/o timeout` : messageOf(error);
      throw new ConnectError(message, signal.aborted);
    } finally {
      cancel();
    }
  }

  async #exchange(
    connection: HttpConnection,
    key: string,
    request: EncodedRequest,
    { signal, onConnection }: ClientRequest,
  ): Promise<HttpResponse> {
    onConnection?.(connection.transport);
    connection.requests++;
    const isLastRequest = connection.requests === this.#options.maxRequestsPerConnection;
    // A request has a Connection header only to close or upgrade the connection.
    const reusable = !isLastRequest && !request.connection;
    const unsubscribe = signal ? onAbort(signal, () => connection.reset(signal.reason)) : () => {};
    let responded = false;
    connection.reader.hasMore().then(
      (more) => {
        responded = more;
      },
      () => {},
    );
    try {
      const response = await roundTrip(connection, request, (complete, keepAlive) => {
        unsubscribe();
        if (!complete) connection.reset();
        else if (keepAlive && reusable) this.#release(key, connection);
        else void connection.close();
      });
      if (response.tunnel) onAbort(connection.closed, unsubscribe);
      return response;
    } catch (error) {
      unsubscribe();
      connection.reset(
        responded
          ? new ProtocolError(502, `invalid response from ${key}: ${messageOf(error)}`)
          : new ResetError(502, `${key} closed the connection without a response`),
      );
      // The first cause wins, which may be an abort or a failed request body.
      throw connection.closed.reason;
    }
  }

  #takeIdle(key: string): HttpConnection | undefined {
    const newestFirst = [...(this.#idle.get(key) ?? [])].reverse();
    for (const [connection, remove] of newestFirst) {
      remove();
      // Unsolicited bytes must not become the next request's response.
      if (connection.reader.buffered === 0) return connection;
      connection.reset();
    }
    return undefined;
  }

  #release(key: string, connection: HttpConnection): void {
    const { clock, signal } = this.#host;
    const pool = this.#idle.get(key) ?? new Map<HttpConnection, Cancel>();
    if (this.#closed || signal?.aborted || connection.peerClosed.aborted || pool.size >= maxIdlePerAddress) {
      void connection.close();
      return;
    }
    const remove = () => {
      for (const cleanup of cleanups) cleanup?.();
      pool.delete(connection);
      if (pool.size === 0) this.#idle.delete(key);
    };
    const evict = () => {
      remove();
      void connection.close();
    };
    const cleanups = [
      clock.after(this.#options.idleTimeout || defaultIdleTimeout, evict),
      onAbort(connection.peerClosed, evict),
      signal && onAbort(signal, evict),
    ];
    this.#idle.set(key, pool.set(connection, remove));
  }
}

/** Calls `onEnd` after the response body, unless the connection is upgraded. `complete` covers both bodies. */
export async function roundTrip(
  connection: HttpConnection,
  request: EncodedRequest,
  onEnd: (complete: boolean, keepAlive: boolean) => void,
): Promise<HttpResponse> {
  let sent = !isStream(request.body);
  // Not awaited: a server may respond before it has read the body, and that response survives a write error.
  connection.send(request.head, request.body, request.framing).then(
    () => {
      sent = true;
    },
    (error) => {
      sent = false;
      if (!(error instanceof WriteError)) connection.reset(error);
    },
  );
  const { reader, lenient } = connection;
  const { status, headers, framing, keepAlive } = await readResponseHead(reader, request.method, lenient);
  connection.closed.throwIfAborted();
  if (status !== 101)
    return { status, headers, body: connection.receive(framing, (complete) => onEnd(complete && sent, keepAlive)) };
  if (request.connection !== 'upgrade') throw new TypeError('unexpected protocol upgrade');
  return { status, headers, tunnel: connection.tunnel() };
}

type EncodedRequest = ReturnType<typeof encodeRequest>;

export function encodeRequest(
  { method = 'GET', target, headers: init, body: content = '' }: ClientRequest,
  defaultHost: string,
) {
  const headers = new HttpHeaders(init);
  if (!headers.has('host')) headers.set('host', defaultHost);
  const body = isStream(content) ? content : toBytes(content);
  let framing: Framing | undefined;
  if (isStream(body)) framing = contentLength(headers) ?? 'chunked';
  else if (body.length > 0 || ['POST', 'PUT', 'PATCH'].includes(method)) framing = body.length;
  const connection = headers.has('upgrade') ? 'upgrade' : headers.tokens('connection').find((item) => item === 'close');
  return {
    method,
    head: encodeHead(requestLine(method, target), headers, framing, connection),
    body,
    framing,
    connection,
  };
}
