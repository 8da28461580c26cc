// Multiplexes fetch-style HTTP exchanges over a Link. A response with a Content-Length is sent as one message; others
// are streamed with flow control (link-bodies.ts).

import { trimBuffer } from '../encoding/bytes.ts';
import { messageOf } from '../errors.ts';
import { BufferedRequest, bufferedResponse, contentOf, headerPairsOf } from './buffered-http.ts';
import { connectionError, connectionLostError, ResponseLostError } from './fetch-errors.ts';
import type { Handler } from './handler.ts';
import type { Body, Link, LinkMessage } from './link.ts';
import { BodyReceiver, BodySender } from './link-bodies.ts';
import { newResponse } from './new-response.ts';
import { StreamedRequest } from './streamed-request.ts';

type MessageOf<T extends LinkMessage['type']> = Extract<LinkMessage, { type: T }>;

/** The values of a message's `up` field. */
const requestBody = true;
const responseBody = false;

interface ClientExchange {
  settle(response: Response): void;
  fail(error: unknown): void;
  sender?: BodySender;
  receiver?: BodyReceiver;
  cleanUp(): void;
}

/** The client's end of a link. */
export class HttpClientLink {
  readonly #link: Link;
  readonly #exchanges = new Map<number, ClientExchange>();
  #nextId = 1;
  #closed = false;

  constructor(link: Link) {
    this.#link = link;
    link.onmessage = (message) => this.#receive(message);
    link.onclose = () => this.#lost();
  }

  get closed(): boolean {
    return this.#closed;
  }

  fetch(url: string, init: RequestInit = {}): Promise<Response> {
    if (this.#closed) return Promise.reject(connectionError(url));
    const signal = init.signal ?? undefined;
    if (signal?.aborted) return Promise.reject(signal.reason);
    const id = this.#nextId++;
    return new Promise((resolve, reject) => {
      const onAbort = () => {
        const exchange = this.#exchanges.get(id);
        if (!exchange) return;
        this.#link.send({ type: 'cancel', id, up: false });
        exchange.sender?.cancel();
        exchange.receiver?.end(messageOf(signal?.reason));
        this.#finish(id);
        reject(signal?.reason);
      };
      signal?.addEventListener('abort', onAbort, { once: true });
      const exchange: ClientExchange = {
        settle: resolve,
        fail: reject,
        cleanUp: () => signal?.removeEventListener('abort', onAbort),
      };
      this.#exchanges.set(id, exchange);
      const { body, stream } = splitBody(init.body);
      this.#link.send({
        type: 'request',
        id,
        method: init.method ?? 'GET',
        url,
        headers: headerPairs(init.headers, init.body),
        ...(body === undefined ? {} : { body }),
        streaming: stream !== undefined,
      });
      if (stream) {
        exchange.sender = new BodySender(this.#link, id, requestBody, stream);
        void exchange.sender.run();
      }
    });
  }

  close(): void {
    if (this.#closed) return;
    this.#lost();
    this.#link.close();
  }

  #finish(id: number): void {
    this.#exchanges.get(id)?.cleanUp();
    this.#exchanges.delete(id);
  }

  #lost(): void {
    this.#closed = true;
    for (const [id, exchange] of this.#exchanges) {
      exchange.sender?.cancel();
      if (exchange.receiver) exchange.receiver.end('connection lost');
      else exchange.fail(connectionLostError());
      this.#finish(id);
    }
  }

  #receive(message: LinkMessage): void {
    const exchange = this.#exchanges.get(message.id);
    if (!exchange) return;
    switch (message.type) {
      case 'response':
        this.#onResponse(exchange, message);
        return;
      case 'chunk':
        if (!message.up) exchange.receiver?.chunk(message.bytes);
        return;
      case 'end':
        if (message.up) return;
        if (exchange.receiver) exchange.receiver.end(message.error);
        else exchange.fail(new ResponseLostError());
        exchange.sender?.cancel();
        this.#finish(message.id);
        return;
      case 'consumed':
        if (message.up) exchange.sender?.consumed(message.bytes);
        return;
      case 'cancel':
        if (message.up) exchange.sender?.cancel();
        return;
      case 'request':
        return;
    }
  }

  #onResponse(exchange: ClientExchange, message: MessageOf<'response'>): void {
    const { status, statusText, headers, body } = message;
    const init = { status, statusText, headers };
    if (!message.streaming) {
      exchange.sender?.cancel();
      this.#finish(message.id);
      const bodyless = body === undefined || status === 204 || status === 205 || status === 304 || status < 200;
      const content = body as string | Uint8Array<ArrayBuffer>;
      exchange.settle(
        bodyless
          ? newResponse(null, init)
          : bufferedResponse(content, { status, statusText, headers: Object.fromEntries(headers) }),
      );
      return;
    }
    exchange.receiver = new BodyReceiver(this.#link, message.id, responseBody, () => {
      exchange.sender?.cancel();
      this.#finish(message.id);
    });
    exchange.settle(newResponse(exchange.receiver.stream, init));
  }
}

interface ServerExchange {
  /** Aborted when the client disconnects. Set when the request is created. */
  caller?: { abort(reason: unknown): void };
  sender?: BodySender;
  receiver?: BodyReceiver;
}

/** The server's end of a link, which calls a handler. */
export class HttpServerLink {
  readonly #link: Link;
  readonly #handler: Handler;
  readonly #exchanges = new Map<number, ServerExchange>();

  constructor(link: Link, handler: Handler) {
    this.#link = link;
    this.#handler = handler;
    link.onmessage = (message) => this.#receive(message);
    link.onclose = () => this.#lost();
  }

  close(): void {
    this.#lost();
    this.#link.close();
  }

  #lost(): void {
    for (const exchange of this.#exchanges.values()) {
      exchange.caller?.abort(new DOMException('the client disconnected', 'AbortError'));
      exchange.sender?.cancel();
      exchange.receiver?.end('connection lost');
    }
    this.#exchanges.clear();
  }

  #receive(message: LinkMessage): void {
    if (message.type === 'request') {
      void this.#serve(message);
      return;
    }
    const exchange = this.#exchanges.get(message.id);
    if (!exchange) return;
    switch (message.type) {
      case 'chunk':
        if (message.up) exchange.receiver?.chunk(message.bytes);
        return;
      case 'end':
        if (message.up) exchange.receiver?.end(message.error);
        return;
      case 'consumed':
        if (!message.up) exchange.sender?.consumed(message.bytes);
        return;
      case 'cancel':
        if (message.up) return;
        exchange.caller?.abort(new DOMException('the client cancelled the request', 'AbortError'));
        exchange.sender?.cancel();
        exchange.receiver?.end('the client cancelled the request');
        this.#exchanges.delete(message.id);
        return;
      case 'response':
        return;
    }
  }

  async #serve(message: MessageOf<'request'>): Promise<void> {
    const exchange: ServerExchange = {};
    this.#exchanges.set(message.id, exchange);
    await this.#handleRequest(message, exchange);
    // End the request body, because a browser never garbage-collects a pending reader or what it references.
    exchange.receiver?.end('the request was answered');
  }

  async #handleRequest(message: MessageOf<'request'>, exchange: ServerExchange): Promise<void> {
    const { id } = message;
    let response: Response;
    try {
      response = await this.#handler(this.#request(message, exchange));
    } catch (error) {
      if (error instanceof ResponseLostError) {
        if (this.#exchanges.delete(id)) this.#link.send({ type: 'end', id, up: false });
        return;
      }
      response = textResponse(500, messageOf(error));
    }
    if (!this.#exchanges.has(id)) {
      response.body?.cancel().catch(() => {});
      return;
    }
    const { status, statusText } = response;
    const head = { type: 'response' as const, id, status, statusText, headers: headerPairsOf(response) };
    const whole = contentOf(response);
    if (whole) {
      this.#exchanges.delete(id);
      this.#link.send({ ...head, body: trimBuffer(whole), streaming: false });
      return;
    }
    if (response.body === null) {
      this.#link.send({ ...head, streaming: false });
      this.#exchanges.delete(id);
      return;
    }
    if (response.headers.has('content-length')) {
      try {
        const body = new Uint8Array(await response.arrayBuffer());
        if (this.#exchanges.delete(id)) this.#link.send({ ...head, body, streaming: false });
      } catch (error) {
        // Report the truncated body as a streamed one would be: a head, then an error.
        if (!this.#exchanges.delete(id)) return;
        this.#link.send({ ...head, streaming: true });
        this.#link.send({ type: 'end', id, up: false, error: messageOf(error) });
      }
      return;
    }
    this.#link.send({ ...head, streaming: true });
    exchange.sender = new BodySender(this.#link, id, responseBody, response.body);
    await exchange.sender.run();
    this.#exchanges.delete(id);
  }

  #request(message: MessageOf<'request'>, exchange: ServerExchange): Request {
    const { method, url, headers, body: content = '' } = message;
    if (!message.streaming) {
      const whole = new BufferedRequest(url, { method, headers, content: content as string | Uint8Array<ArrayBuffer> });
      exchange.caller = whole;
      return whole.asRequest;
    }
    const controller = new AbortController();
    exchange.caller = controller;
    exchange.receiver = new BodyReceiver(this.#link, message.id, requestBody, () => {});
    const { stream } = exchange.receiver;
    return new StreamedRequest(url, { method, headers, body: stream, signal: controller.signal }).asRequest;
  }
}

/** Classifies a fetch body as buffered or streamed. Throws a TypeError for unsupported types. */
function splitBody(body: BodyInit | null | undefined): { body?: Body; stream?: ReadableStream<Uint8Array> } {
  if (body === null || body === undefined) return {};
  if (typeof body === 'string') return { body };
  if (body instanceof Uint8Array) return { body };
  if (body instanceof ArrayBuffer) return { body: new Uint8Array(body) };
  if (body instanceof URLSearchParams) return { body: body.toString() };
  if (body instanceof ReadableStream) return { stream: body };
  throw new TypeError('unsupported request body: give a string, bytes or a stream');
}

function headerPairs(headers: HeadersInit | undefined, body: BodyInit | null | undefined): [string, string][] {
  const iterable = headers !== undefined && Symbol.iterator in headers;
  const pairs: [string, string][] = iterable
    ? [...new Headers(headers)]
    : Object.entries(headers ?? {}).map(([name, value]) => [name.toLowerCase(), value]);
  const hasContentType = pairs.some(([name]) => name === 'content-type');
  if (typeof body === 'string' && !hasContentType) pairs.push(['content-type', 'text/plain;charset=UTF-8']);
  if (body instanceof URLSearchParams && !hasContentType)
    pairs.push(['content-type', 'application/x-www-form-urlencoded;charset=UTF-8']);
  return pairs;
}

/** Converts a Request into arguments for HttpClientLink.fetch. Buffers its body unless it is a channel stream. */
export async function toFetchArguments(request: Request): Promise<{ url: string; init: RequestInit }> {
  const init: RequestInit = { method: request.method, headers: request.headers, signal: request.signal };
  if (request.body !== null) {
    const streaming =
      request.headers.get('content-type')?.startsWith('application/vnd.drydock.channel-stream') ?? false;
    // Firefox's Request has no `body`, and cannot stream one.
    init.body = streaming && request.body ? request.body : new Uint8Array(await request.arrayBuffer());
  }
  return { url: request.url, init };
}

export function textResponse(status: number, text: string): Response {
  return new Response(text, { status, headers: { 'content-type': 'text/plain; charset=utf-8' } });
}
