// The API client: JSON requests, Status responses as StatusError, Warning headers on stderr, and watches as async
// iterables.

import { CliError, PlainError } from '../../../base/command/errors.ts';
import { timeoutSignal } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { ResponseLostError } from '../../../base/lib/http/fetch-errors.ts';
import { type Status, StatusError } from '../cli/errors.ts';
import type { KubectlIo } from '../io.ts';
import type { KubeObject } from '../object.ts';

const minLoggingVerbosity = 6;
/** One warning of a Warning header: the code 299, an agent, and a quoted text. */
const warningEntry = /299 \S+ "(?<text>(?:\\.|[^"\\])*)"/g;

export type Query = Record<string, string | number | boolean | string[] | undefined>;

export interface RequestOptions {
  method?: string;
  query?: Query;
  body?: unknown;
  contentType?: string;
  accept?: string;
  signal?: AbortSignal | undefined;
}

export interface WatchEvent<T = KubeObject> {
  type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  object: T;
}

export const tableAccept =
  'application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json';

export function withQuery(path: string, query: Query = {}): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value === undefined || value === '' || value === false) continue;
    for (const each of Array.isArray(value) ? value : [value]) search.append(name, String(each));
  }
  const text = search.toString();
  return text ? `${path}?${text}` : path;
}

/** Decodes a header's byte string as UTF-8. */
const fromBytes = (header: string) =>
  new TextDecoder().decode(Uint8Array.from(header, (character) => character.charCodeAt(0)));

export class ApiClient {
  readonly #io: KubectlIo;
  readonly #credentials: () => Promise<Record<string, string>>;
  readonly #server: string;
  readonly #verbosity: number;
  /** Identifies the command. Upstream's is a UUID; a timestamp keeps simulations deterministic. */
  #session: string | undefined;
  readonly #warned = new Set<string>();
  /** Milliseconds allowed for a whole response, including a watch; 0 for no limit. */
  readonly timeout: number;

  constructor(
    io: KubectlIo,
    credentials: () => Promise<Record<string, string>>,
    server: string,
    timeout = 0,
    verbosity = 0,
  ) {
    this.#verbosity = verbosity;
    this.#io = io;
    this.#credentials = credentials;
    this.#server = server;
    this.timeout = timeout;
  }

  get warningCount(): number {
    return this.#warned.size;
  }

  /** Returns the response regardless of its status. Throws if the server is unreachable. */
  async send(path: string, options: RequestOptions & { rawBody?: BodyInit } = {}): Promise<Response> {
    this.#session ??= String(this.#io.clock.now());
    const init: RequestInit & { duplex?: 'half' } = {
      method: options.method ?? 'GET',
      headers: {
        'User-Agent': 'kubectl',
        'Kubectl-Session': this.#session,
        Accept: options.accept ?? 'application/json',
        ...(await this.#credentials()),
      },
    };
    const signal = options.signal ?? this.#io.signal;
    if (signal) init.signal = signal;
    if (options.rawBody !== undefined) {
      init.body = options.rawBody;
      if (options.rawBody instanceof ReadableStream) init.duplex = 'half';
    } else if (options.body !== undefined) {
      init.body = typeof options.body === 'string' ? options.body : JSON.stringify(options.body);
    }
    if (init.body !== undefined) {
      (init.headers as Record<string, string>)['Content-Type'] = options.contentType ?? 'application/json';
    }
    let transport: Pick<KubectlIo, 'fetch'> = this.#io;
    if (this.#verbosity >= minLoggingVerbosity) {
      const { loggingTransport } = await loadModule(() => import('./request-log.ts'));
      transport = loggingTransport(this.#io, this.#server, this.#verbosity);
    }
    let response: Response;
    try {
      response = await transport.fetch(withQuery(path, options.query), init);
    } catch (error) {
      if (signal?.aborted || error instanceof CliError) throw error;
      if (error instanceof ResponseLostError) throw new PlainError('Unable to connect to the server: EOF');
      const host = this.#server.replace(/^https?:\/\//, '');
      throw new PlainError(
        `The connection to the server ${host} was refused - did you specify the right host or port?`,
      );
    }
    const warning = fromBytes(response.headers.get('warning') ?? '');
    for (const match of warning.matchAll(warningEntry)) {
      const message = match.groups!['text']!.replace(/\\(.)/g, '$1');
      if (this.#warned.has(message)) continue;
      this.#warned.add(message);
      this.#io.stderr(`Warning: ${message}\n`);
    }
    return response;
  }

  /** Returns a successful response, or throws a StatusError. */
  async request(path: string, options: RequestOptions & { rawBody?: BodyInit } = {}): Promise<Response> {
    const response = await this.send(path, options);
    const { method = 'GET' } = options;
    const error = response.ok ? undefined : await toStatusError(response, method);
    this.#io.onResponse?.({ method, path, status: error?.status });
    if (error) throw error;
    return response;
  }

  async json<T = KubeObject>(path: string, options: RequestOptions = {}): Promise<T> {
    return JSON.parse(await this.text(path, options)) as T;
  }

  /** The whole body of a successful response, within the request timeout. */
  async text(path: string, options: RequestOptions & { rawBody?: BodyInit } = {}): Promise<string> {
    if (this.timeout <= 0) return (await this.request(path, options)).text();
    const { signal, expired, cancel } = this.#limited(options);
    try {
      return await (await this.request(path, { ...options, signal })).text();
    } catch (error) {
      if (!expired()) throw error;
      throw new PlainError(
        'Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded while awaiting headers)',
      );
    } finally {
      cancel();
    }
  }

  #limited(options: RequestOptions): { signal: AbortSignal; expired(): boolean; cancel(): void } {
    const { signal: timer, cancel } = timeoutSignal(this.#io.clock, this.timeout);
    const callerSignal = options.signal ?? this.#io.signal;
    return {
      signal: callerSignal ? AbortSignal.any([callerSignal, timer]) : timer,
      expired: () => timer.aborted,
      cancel,
    };
  }

  /**
   * Follows a watch until it ends or `signal` aborts. Bookmarks are passed on; an ERROR event is thrown as a
   * StatusError.
   */
  async *watch<T = KubeObject>(path: string, options: RequestOptions = {}): AsyncGenerator<WatchEvent<T>> {
    const limit = this.timeout > 0 ? this.#limited(options) : undefined;
    const signal = limit?.signal ?? options.signal ?? this.#io.signal;
    try {
      const response = await this.request(path, { ...options, signal, query: { ...options.query, watch: true } });
      for await (const line of linesOf(response, signal)) {
        if (line.trim() === '') continue;
        const event = JSON.parse(line) as WatchEvent<T>;
        if (event.type === 'ERROR') throw new StatusError(event.object as Status);
        yield event;
      }
    } finally {
      limit?.cancel();
    }
  }
}

/** The lines of a streamed body. Ends quietly when `signal` aborts. */
export async function* linesOf(response: Response, signal?: AbortSignal): AsyncGenerator<string> {
  let rest = '';
  const decoder = new TextDecoder();
  for await (const chunk of chunksOf(response, signal)) {
    const parts = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = parts.pop()!;
    yield* parts;
  }
  if (rest !== '') yield rest;
}

/** The chunks of a streamed body. Ends quietly when `signal` aborts. */
export async function* chunksOf(response: Response, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
  const reader = response.body?.getReader();
  if (!reader) return;
  const stop = () => void reader.cancel().catch(() => {});
  signal?.addEventListener('abort', stop, { once: true });
  try {
    while (!signal?.aborted) {
      const { done, value } = await reader.read();
      if (done) return;
      yield value;
    }
  } catch (error) {
    if (!signal?.aborted) throw error;
  } finally {
    signal?.removeEventListener('abort', stop);
    stop();
  }
}

/** Reads an error response's Status, or synthesizes one, as client-go does. */
export async function toStatusError(response: Response, verb: string): Promise<StatusError> {
  const body = await response.text();
  try {
    const status = JSON.parse(body) as Status;
    if (status.kind === 'Status') return new StatusError(status);
  } catch {
    // Not JSON: use the generic message below.
  }
  const generic: Record<number, [string, string]> = {
    404: ['NotFound', 'the server could not find the requested resource'],
    405: ['MethodNotAllowed', 'the server does not allow this method on the requested resource'],
    406: ['NotAcceptable', 'the server was unable to respond with a content type that the client supports'],
    409: ['Conflict', 'the server reported a conflict'],
    415: ['UnsupportedMediaType', 'the body of the request was in an unknown format'],
    429: ['TooManyRequests', 'the server has received too many requests and has asked us to try again later'],
    503: ['ServiceUnavailable', 'the server is currently unable to handle the request'],
    504: [
      'Timeout',
      'the server was unable to return a response in the time allotted, but may still be processing the request',
    ],
    401: ['Unauthorized', 'the server has asked for the client to provide credentials'],
    403: ['Forbidden', body || 'the server does not allow access to the requested resource'],
  };
  const [reason, message] = generic[response.status] ?? [
    'InternalError',
    `an error on the server (${JSON.stringify(body || 'unknown')}) has prevented the request from succeeding`,
  ];
  return new StatusError({ status: 'Failure', code: response.status, reason, message: message || verb });
}
