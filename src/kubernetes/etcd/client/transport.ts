// The transport interface and its HTTP implementation: failover, encoding negotiation, errors and streaming.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { type Method, methods, type Path } from '../api/messages.ts';
import { batchable, batchPath, isPackedRange, plainType, readRange } from '../api/plain.ts';
import { decode, encode } from '../api/schema.ts';
import { etcdError, grpc } from '../errors.ts';
import { Batcher, type BatchResponse } from './batcher.ts';
import { KeepAlive } from './keep-alive.ts';
import { EtcdError } from './types.ts';

type Data = Record<string, unknown>;

export interface CallOptions {
  /** Retries if the member is unreachable or has no leader. */
  retry?: boolean;
  signal?: AbortSignal | undefined;
}

/** Sends in-memory messages (../api/types.ts) to a gateway path. Error responses reject with an EtcdError. */
export interface Transport {
  /** A unary call. */
  call<T>(path: string, request: object, options?: CallOptions): Promise<T>;
  /** A server-streaming call. Yields responses until the stream ends or the signal aborts. */
  stream<T>(path: string, request: object, signal: AbortSignal): AsyncGenerator<T>;
}

interface Endpoint {
  url: string;
  /** Whether it has responded in the plain encoding. */
  plain: boolean;
  alive: KeepAlive;
  batchers: { read: Batcher; write: Batcher };
}

/** How many times a read tries all endpoints, and the delay between rounds in ms. */
export const rounds = 3;
export const pause = 100;

export class HttpTransport implements Transport {
  private readonly endpoints: Endpoint[];
  private readonly fetch: (input: string, init?: RequestInit) => Promise<Response>;
  private readonly clock: Clock;
  private current: number;

  constructor(config: {
    endpoints: string[];
    fetch: (input: string, init?: RequestInit) => Promise<Response>;
    clock: Clock;
    random: Random;
  }) {
    if (config.endpoints.length === 0) throw new RangeError('an etcd client needs at least one endpoint');
    this.fetch = config.fetch;
    this.clock = config.clock;
    this.endpoints = config.endpoints.map((given) => {
      const url = given.replace(/\/+$/, '');
      const alive = new KeepAlive(new URL(url).hostname, this.clock, (signal) =>
        this.fetch(`${url}/version`, { signal }),
      );
      const exchange = (body: string) => alive.during(this.exchange(url, body));
      const batchers = { read: new Batcher(this.clock, exchange), write: new Batcher(this.clock, exchange) };
      return { url, plain: false, alive, batchers };
    });
    this.current = Math.floor(config.random.next() * this.endpoints.length);
  }

  async call<T>(path: string, request: object, options: CallOptions = {}): Promise<T> {
    const attempts = rounds * this.endpoints.length;
    for (let attempt = 1; ; attempt++) {
      const endpoint = this.endpoint();
      try {
        const isSingleKey = !('rangeEnd' in request);
        const kind = endpoint.plain && isSingleKey ? batchable[path as Path] : undefined;
        if (kind) return (await this.batched(endpoint.batchers[kind], path, request, options.signal)) as T;
        const response = await endpoint.alive.during(this.send(endpoint, path, request, options.signal));
        return readResponse(path, response, await endpoint.alive.during(response.text())) as T;
      } catch (error) {
        options.signal?.throwIfAborted();
        const shouldFailOver = !(error instanceof EtcdError) || isCutOff(error);
        if (shouldFailOver) this.failOverFrom(endpoint);
        const isSafeToRetry = options.retry || wasNotProposed(error);
        if (!shouldFailOver || !isSafeToRetry || attempt >= attempts) throw error;
        if (attempt % this.endpoints.length === 0) await sleep(this.clock, pause, options.signal);
      }
    }
  }

  async *stream<T>(path: string, request: object, signal: AbortSignal): AsyncGenerator<T> {
    const endpoint = this.endpoint();
    let reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
    const onAbort = () => void reader?.cancel().catch(() => {});
    signal.addEventListener('abort', onAbort, { once: true });
    try {
      const response = await endpoint.alive.during(this.send(endpoint, path, request, signal));
      if (!response.ok || !response.body) {
        // This throws the error that the response holds.
        readResponse(path, response, await response.text());
        return;
      }
      const plain = response.headers.get('content-type') === plainType;
      reader = response.body.getReader();
      if (signal.aborted) onAbort();
      const decoder = new TextDecoder();
      let rest = '';
      for (;;) {
        const { done, value } = await endpoint.alive.during(reader.read());
        if (done) return;
        const lines = (rest + decoder.decode(value, { stream: true })).split('\n');
        rest = lines.pop() as string;
        for (const line of lines) if (line !== '') yield readLine(path, line, plain) as T;
      }
    } catch (error) {
      if (signal.aborted) return;
      if (!(error instanceof EtcdError) || isCutOff(error)) this.failOverFrom(endpoint);
      throw error;
    } finally {
      signal.removeEventListener('abort', onAbort);
      onAbort();
    }
  }

  private endpoint(): Endpoint {
    return this.endpoints[this.current % this.endpoints.length] as Endpoint;
  }

  /** Fails over to the next endpoint, unless another call already has. */
  private failOverFrom(endpoint: Endpoint): void {
    endpoint.plain = false;
    if (this.endpoint() === endpoint) this.current = (this.current + 1) % this.endpoints.length;
  }

  private async batched(batcher: Batcher, path: string, request: object, signal?: AbortSignal): Promise<Data> {
    const pending = batcher.call(`["${path}",${JSON.stringify(request)}]`);
    const response = await (signal ? abortable(pending, signal) : pending);
    if (response.ok) return response.ok;
    throw new EtcdError(response.code ?? grpc.unknown, response.message ?? 'unknown error');
  }

  private async exchange(url: string, body: string): Promise<BatchResponse[]> {
    const headers = { 'content-type': plainType, accept: plainType };
    const response = await this.fetch(url + batchPath, { method: 'POST', headers, body });
    const text = await response.text();
    if (!response.ok) throw refusal(response.status, text);
    return JSON.parse(text) as BatchResponse[];
  }

  private async send(endpoint: Endpoint, path: string, request: object, signal?: AbortSignal): Promise<Response> {
    const method = (methods as Record<string, Method>)[path] as Method;
    const body = JSON.stringify(endpoint.plain ? request : encode(method.request, request as Data));
    const response = await this.fetch(endpoint.url + path, {
      method: 'POST',
      headers: { 'content-type': endpoint.plain ? plainType : 'application/json', accept: plainType },
      body,
      signal: signal ?? null,
    });
    if (response.headers.get('content-type') === plainType) endpoint.plain = true;
    return response;
  }
}

/** Decodes a unary response of either encoding. Throws an EtcdError for an error response. */
export function readResponse(path: string, response: Response, text: string): Data {
  if (!response.ok) throw refusal(response.status, text);
  if (isPackedRange(text)) return readRange(text) as Data;
  const json: unknown = JSON.parse(text);
  if (response.headers.get('content-type') === plainType) return json as Data;
  return decode((methods as Record<string, Method>)[path]?.response as Method['response'], json);
}

/** Decodes one line of a streamed response. */
export function readLine(path: string, line: string, plain: boolean): Data {
  const json = JSON.parse(line) as { result?: Data; error?: { grpc_code?: number; code?: number; message?: string } };
  if (json.error)
    throw new EtcdError(json.error.grpc_code ?? json.error.code ?? grpc.unknown, json.error.message ?? 'unknown error');
  if (plain) return json.result ?? {};
  return decode((methods as Record<string, Method>)[path]?.response as Method['response'], json.result ?? {});
}

/** Whether the member cannot reach a quorum, so that another endpoint may do better. */
export function isCutOff(error: EtcdError): boolean {
  const isTemporary = error.code === grpc.unavailable || error.code === grpc.aborted;
  return isTemporary || error.message === etcdError('deadlineExceeded').message;
}

/** Whether a write was refused by a learner, or by a member with a full disk, and so had no effect. */
export function wasNotProposed(error: unknown): boolean {
  if (!(error instanceof EtcdError)) return false;
  return error.code === grpc.aborted || error.message === etcdError('notSupportedForLearner').message;
}

interface Refusal {
  message?: string;
  code?: number;
  grpc_code?: number;
}

function refusal(status: number, text: string): EtcdError {
  try {
    const body = JSON.parse(text) as Refusal & { error?: string | Refusal };
    // A stream that fails before its first message nests the status under `error`.
    const { code, grpc_code = code, message } = typeof body.error === 'object' ? body.error : body;
    return new EtcdError(grpc_code ?? grpc.unknown, message ?? (typeof body.error === 'string' ? body.error : text));
  } catch {
    const code = status === 503 || status === 502 ? grpc.unavailable : grpc.unknown;
    return new EtcdError(code, text.trim() || `HTTP status ${status}`);
  }
}
