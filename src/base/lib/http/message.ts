// HTTP messages. The Fetch types do not fit a proxy: browsers drop Host, Cookie and Set-Cookie.

import type { Duplex } from '../socket.ts';

/** The receiver of a stream must read it to the end or cancel it. */
export type Body = string | Uint8Array | ReadableStream<Uint8Array>;

export type HeadersInit = Iterable<readonly [string, string]> | Record<string, string>;

/** Ordered header fields with lower-case names. Repeated fields stay separate. */
export class HttpHeaders implements Iterable<readonly [string, string]> {
  #fields: (readonly [string, string])[] = [];

  constructor(init: HeadersInit = []) {
    for (const [name, value] of Symbol.iterator in init ? init : Object.entries(init)) this.append(name, value);
  }

  /** Repeated fields are joined with commas. */
  get(name: string): string | undefined {
    const values = this.getAll(name);
    return values.length > 0 ? values.join(',') : undefined;
  }

  getAll(name: string): string[] {
    const key = name.toLowerCase();
    return this.#fields.filter((field) => field[0] === key).map((field) => field[1]);
  }

  /** The lower-case items of a comma-separated field such as Connection. */
  tokens(name: string): string[] {
    const items = this.get(name)?.toLowerCase().split(',') ?? [];
    return items.map((item) => item.trim()).filter(Boolean);
  }

  has(name: string): boolean {
    return this.getAll(name).length > 0;
  }

  append(name: string, value: string): void {
    this.#fields.push([name.toLowerCase(), value]);
  }

  set(name: string, value: string): void {
    this.delete(name);
    this.append(name, value);
  }

  delete(name: string): void {
    const key = name.toLowerCase();
    this.#fields = this.#fields.filter((field) => field[0] !== key);
  }

  [Symbol.iterator]() {
    return this.#fields[Symbol.iterator]();
  }
}

export interface HttpRequest {
  method: string;
  /** The path and query, still percent-encoded. */
  target: string;
  /** Without hop-by-hop fields, except Upgrade. */
  headers: HttpHeaders;
  body?: Body;
}

export interface HttpResponse {
  status: number;
  /** Replaces the standard reason phrase. */
  reason?: string;
  headers: HttpHeaders;
  body?: Body;
  /** With status 101: the other end of the upgraded connection. */
  tunnel?: Duplex;
}

/** An error that the server turns into a response with this status. */
export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function textResponse(status: number, body = '', headers: Record<string, string> = {}): HttpResponse {
  const defaults = body ? { 'content-type': 'text/plain; charset=utf-8' } : undefined;
  return { status, headers: new HttpHeaders({ ...defaults, ...headers }), body };
}

export const jsonResponse = (status: number, value: unknown): HttpResponse =>
  textResponse(status, JSON.stringify(value), { 'content-type': 'application/json' });

export const pathOf = ({ target }: HttpRequest): string => target.split('?', 1)[0]!;

export const queryOf = (request: HttpRequest): URLSearchParams =>
  new URLSearchParams(request.target.slice(pathOf(request).length));

/** The Host header in lower case, without its port or a trailing dot. */
export const hostnameOf = ({ headers }: HttpRequest): string =>
  (headers.get('host') ?? '').toLowerCase().replace(/\.?(:\d*)?$/, '');
