// An HTTP/1.1 server. A response that fails midway resets the connection, so that the client
// never takes a truncated body for a complete one.

import { abortable } from '../async/abortable.ts';
import { type Cancel, type Clock, timeoutSignal } from '../async/clock.ts';
import { onAbort } from '../async/on-abort.ts';
import { toBytes } from '../encoding/bytes.ts';
import { messageOf } from '../errors.ts';
import type { ConnectionInfo, Duplex } from '../socket.ts';
import { discard, forEachChunk, isStream } from './body.ts';
import { HttpConnection, resetDuplex } from './connection.ts';
import { ResponseLostError } from './fetch-errors.ts';
import {
  contentLength,
  encodeHead,
  type Framing,
  type RequestHead,
  readRequestHead,
  statusAllowsBody,
} from './head.ts';
import { HttpError, type HttpRequest, type HttpResponse, textResponse } from './message.ts';
import { HeaderOverflowError } from './reader.ts';
import { statusText } from './status-text.ts';

const idleTimeout = 300_000;
/** While draining. Closing at once would fail requests that are already on their way. */
const drainIdleTimeout = 1000;
/** For a TLS handshake, and for a request head after its first byte. */
const headTimeout = 60_000;
const maxConnections = 16_384;
const noAddress = { ip: '', port: 0 };

export interface ServerRequest extends HttpRequest {
  /** "HTTP/1.1" or "HTTP/1.0". */
  version: string;
  /** Aborts if the client disconnects before the response is complete. As in Envoy and Go, a half-close counts. */
  signal: AbortSignal;
  info: ConnectionInfo;
  /** What `wrap` returned, for properties such as the TLS server name. Its streams are in use. */
  transport: Duplex;
}

export type HttpHandler = (request: ServerRequest) => HttpResponse | Promise<HttpResponse>;

/** Layers a protocol such as TLS under HTTP. */
type WrapConnection = (duplex: Duplex, info: ConnectionInfo, signal: AbortSignal) => Promise<Duplex>;

interface ServerOptions {
  wrap?: WrapConnection;
  /** Called with the response to a request that could not be parsed, before it is sent. */
  onInvalidRequest?(response: HttpResponse): void;
}

type Peer = Pick<ServerRequest, 'info' | 'transport'>;

export class HttpServer {
  readonly #clock: Clock;
  readonly #handler: HttpHandler;
  readonly #options: ServerOptions;
  readonly #connections = new Set<Promise<void>>();
  readonly #draining = new AbortController();
  readonly #closed = new AbortController();
  readonly draining = this.#draining.signal;

  constructor(clock: Clock, handler: HttpHandler, options: ServerOptions = {}) {
    this.#clock = clock;
    this.#handler = handler;
    this.#options = options;
  }

  /** Resolves when the connection has ended. Never rejects. */
  async serve(duplex: Duplex, info: ConnectionInfo = { source: noAddress, destination: noAddress }): Promise<void> {
    if (this.#connections.size >= maxConnections) return resetDuplex(duplex);
    const served = this.#serve(duplex, info).catch(() => resetDuplex(duplex));
    this.#connections.add(served);
    await served;
    this.#connections.delete(served);
  }

  /** Stops listening, and resolves when the requests in flight are complete and all connections are closed. */
  async drain(): Promise<void> {
    this.#draining.abort();
    while (this.#connections.size > 0) await Promise.all(this.#connections);
  }

  /** Stops listening and resets all connections. */
  close(): void {
    this.#draining.abort();
    this.#closed.abort();
  }

  async #serve(duplex: Duplex, info: ConnectionInfo): Promise<void> {
    let transport = duplex;
    if (this.#options.wrap) {
      const { signal, cancel } = timeoutSignal(this.#clock, headTimeout, this.#closed.signal);
      transport = await abortable(this.#options.wrap(duplex, info, signal), signal).finally(cancel);
    }
    const connection = new HttpConnection(transport, 'request', { clock: this.#clock });
    const unsubscribe = onAbort(this.#closed.signal, () => connection.reset());
    try {
      while (await this.#awaitRequest(connection)) {
        const head = await this.#readHead(connection);
        if (!head || !(await this.#exchange(connection, head, { info, transport }))) break;
      }
      await connection.close();
    } catch (error) {
      connection.reset(error);
    } finally {
      unsubscribe();
    }
  }

  /** False if the connection ends or stays idle. */
  #awaitRequest(connection: HttpConnection): Promise<boolean> {
    const cleanups: Cancel[] = [];
    return new Promise<boolean>((resolve, reject) => {
      connection.closed.throwIfAborted();
      const expireAfter = (timeout: number) => cleanups.push(this.#clock.after(timeout, () => resolve(false)));
      expireAfter(idleTimeout);
      cleanups.push(onAbort(this.draining, () => expireAfter(drainIdleTimeout)));
      connection.reader.hasMore().then(resolve, reject);
    }).finally(() => {
      for (const cleanup of cleanups) cleanup();
    });
  }

  /** Responds to an invalid head itself. */
  async #readHead(connection: HttpConnection): Promise<RequestHead | undefined> {
    const { signal, cancel } = timeoutSignal(this.#clock, headTimeout);
    try {
      return await abortable(readRequestHead(connection.reader), signal).finally(cancel);
    } catch (error) {
      const response =
        error instanceof HeaderOverflowError
          ? textResponse(431, statusText(431))
          : errorResponse(error, signal.aborted ? 408 : 400);
      this.#options.onInvalidRequest?.(response);
      const { head, body } = this.#encode(response, { method: 'GET', version: 'HTTP/1.1' }, { reusable: false });
      await connection.send(head, body);
      return undefined;
    }
  }

  /** Handles one request, and returns whether the connection can take another. */
  async #exchange(connection: HttpConnection, head: RequestHead, peer: Peer): Promise<boolean> {
    const { method, target, version, headers } = head;
    if (headers.tokens('expect').includes('100-continue')) {
      headers.delete('expect');
      if (version === 'HTTP/1.1') await connection.write(toBytes('HTTP/1.1 100 Continue\r\n\r\n'));
    }
    let bodyRead = false;
    const body = connection.receive(head.framing, (complete) => {
      bodyRead = complete;
    });
    const cancelled = new AbortController();
    const { signal } = cancelled;
    const cancel = () => cancelled.abort(new DOMException('the client disconnected', 'AbortError'));
    const unsubscribe = onAbort(connection.peerClosed, cancel);
    const encode = (response: HttpResponse) =>
      this.#encode(response, head, { reusable: head.keepAlive && bodyRead && !this.draining.aborted });

    let response: HttpResponse | undefined;
    try {
      let encoded: EncodedResponse;
      try {
        response = await this.#handler({ method, target, version, headers, body, signal, ...peer });
        encoded = encode(response);
      } catch (error) {
        if (error === signal.reason) return false;
        if (error instanceof ResponseLostError) throw error;
        encoded = encode(errorResponse(error, 500));
      }
      await connection.send(encoded.head, encoded.body, encoded.framing, signal);
      if (!encoded.tunnel) return encoded.keepAlive;
      // The client's last bytes must be forwarded before its close is.
      unsubscribe();
      await splice(connection, encoded.tunnel);
      return false;
    } catch (error) {
      cancel();
      throw error;
    } finally {
      unsubscribe();
      if (response) discard(response);
    }
  }

  #encode(
    response: HttpResponse,
    request: Pick<RequestHead, 'method' | 'version'>,
    { reusable }: { reusable: boolean },
  ): EncodedResponse {
    const { status, headers, tunnel, body: content = '' } = response;
    const line = `HTTP/1.1 ${status} ${response.reason ?? statusText(status)}`;
    if (tunnel) return { head: encodeHead(line, headers, undefined, 'upgrade'), tunnel, keepAlive: false };
    if (!Number.isInteger(status) || status < 200 || status > 999) throw new Error(`invalid status code ${status}`);
    if (!headers.has('date')) headers.set('date', new Date(this.#clock.now()).toUTCString());

    const http10 = request.version === 'HTTP/1.0';
    const body = isStream(content) ? content : toBytes(content);
    const sendsBody = request.method !== 'HEAD' && statusAllowsBody(status);
    let framing: Framing | undefined;
    if (isStream(body)) framing = contentLength(headers) ?? (http10 ? Number.POSITIVE_INFINITY : 'chunked');
    else if (sendsBody || response.body !== undefined) framing = body.length;
    // A response to HEAD may declare the length of a body that it does not have.
    else framing = contentLength(headers);
    if (!statusAllowsBody(status)) framing = undefined;

    const keepAlive =
      reusable && framing !== Number.POSITIVE_INFINITY && !headers.tokens('connection').includes('close');
    const persistent = http10 ? 'keep-alive' : undefined;
    const head = encodeHead(line, headers, framing, keepAlive ? persistent : 'close');
    return { head, body: sendsBody ? body : undefined, framing, keepAlive };
  }
}

interface EncodedResponse extends Pick<HttpResponse, 'body' | 'tunnel'> {
  head: Uint8Array;
  framing?: Framing;
  keepAlive: boolean;
}

const errorResponse = (error: unknown, defaultStatus: number): HttpResponse =>
  textResponse(error instanceof HttpError ? error.status : defaultStatus, `${messageOf(error)}\n`);

/** Copies in both directions until the tunnel ends. */
async function splice(connection: HttpConnection, tunnel: Duplex): Promise<void> {
  connection
    .stream(Number.POSITIVE_INFINITY)
    .pipeTo(tunnel.writable)
    .catch(() => {}); // a broken connection also ends the other direction
  await forEachChunk(tunnel.readable, (chunk) => connection.write(chunk), connection.closed);
}

interface ServerHost {
  clock: Clock;
  signal: AbortSignal;
  accept(
    port: number,
    take: (duplex: Duplex, info: ConnectionInfo) => void,
    options: { signal: AbortSignal; address?: string },
  ): Promise<void>;
}

/** Serves a port until the server is drained or the host's signal aborts. Rejects if the port is in use. */
export async function serveHttp(
  host: ServerHost,
  port: number,
  handler: HttpHandler,
  { wrap, address }: { wrap?: WrapConnection; address?: string } = {},
): Promise<HttpServer> {
  const server = new HttpServer(host.clock, handler, { wrap });
  await host.accept(port, (duplex, info) => void server.serve(duplex, info), { signal: server.draining, address });
  const unsubscribe = onAbort(host.signal, () => server.close());
  onAbort(server.draining, () => void server.drain().then(unsubscribe));
  return server;
}
