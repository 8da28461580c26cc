// Fully buffered requests and responses, which avoid the cost of creating streams on hot paths.
// Invariants: they behave like Request and Response, except that a body can be read repeatedly; a BufferedResponse has
// a Content-Length.

import { streamOf } from '../encoding/bytes.ts';
import { RequestHeaders } from './request-headers.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();

type Bytes = Uint8Array<ArrayBuffer>;

const textOf = (content: string | Bytes): string => (typeof content === 'string' ? content : decoder.decode(content));

function bufferOf(bytes: Bytes): ArrayBuffer {
  const { buffer, byteOffset, byteLength } = bytes;
  return byteOffset === 0 && byteLength === buffer.byteLength
    ? buffer
    : buffer.slice(byteOffset, byteOffset + byteLength);
}

export interface BufferedResponseInit {
  /** Default 200. */
  status?: number;
  statusText?: string;
  headers: Record<string, string>;
}

/**
 * Acts as a Response without creating a native one, which would cost more than all its use. Headers are created lazily.
 */
class BufferedResponse {
  readonly status: number;
  readonly statusText: string;
  readonly type = 'default';
  readonly url = '';
  readonly redirected = false;
  readonly bodyUsed = false;
  readonly #given: string | Bytes;
  #encoded: Bytes | undefined;
  readonly #fields: Record<string, string>;
  #headers: Headers | undefined;
  #stream: ReadableStream<Bytes> | undefined;

  constructor(content: string | Bytes, init: BufferedResponseInit) {
    this.#given = content;
    this.status = init.status ?? 200;
    this.statusText = init.statusText ?? '';
    this.#fields = init.headers;
  }

  /** The body, which must not be mutated. */
  get content(): Bytes {
    this.#encoded ??= typeof this.#given === 'string' ? encoder.encode(this.#given) : this.#given;
    return this.#encoded;
  }

  get asResponse(): Response {
    return this as unknown as Response;
  }

  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }

  get headers(): Headers {
    this.#headers ??= new Headers(this.fields);
    return this.#headers;
  }

  /** The raw headers, for forwarding; undefined once a Headers object has been created. */
  get fields(): Record<string, string> | undefined {
    if (this.#headers) return undefined;
    this.#fields['content-length'] = String(this.content.byteLength);
    return this.#fields;
  }

  setHeader(name: string, value: string): void {
    if (this.#headers) this.#headers.set(name, value);
    else this.#fields[name] = value;
  }

  get body(): ReadableStream<Bytes> {
    this.#stream ??= streamOf(this.content);
    return this.#stream;
  }

  async text(): Promise<string> {
    return textOf(this.#given);
  }

  async json(): Promise<unknown> {
    return JSON.parse(textOf(this.#given));
  }

  async arrayBuffer(): Promise<ArrayBuffer> {
    return bufferOf(this.content);
  }

  async bytes(): Promise<Bytes> {
    return this.content;
  }

  async blob(): Promise<Blob> {
    return new Blob([this.content], { type: this.headers.get('content-type') ?? '' });
  }

  clone(): Response {
    const { content, status, statusText } = this;
    return new BufferedResponse(content, { status, statusText, headers: Object.fromEntries(this.headers) }).asResponse;
  }
}
Object.setPrototypeOf(BufferedResponse.prototype, Response.prototype);

/** A buffered response, typed as the Response that handlers return. */
export function bufferedResponse(content: string | Bytes, init: BufferedResponseInit): Response {
  return new BufferedResponse(content, init).asResponse;
}

/** Sets a header without creating the response's Headers object. */
export function setHeader(response: Response, name: string, value: string): void {
  const it: unknown = response;
  if (it instanceof BufferedResponse) it.setHeader(name, value);
  else response.headers.set(name, value);
}

/** A fully received request. */
export interface BufferedRequestInit {
  method: string;
  headers: Headers | [string, string][];
  content: string | Bytes;
}

/** The parts of Request that servers use. Its signal and Headers are created lazily. */
export class BufferedRequest {
  readonly url: string;
  readonly method: string;
  #headers: Headers | [string, string][];
  readonly #given: string | Bytes;
  #encoded: Bytes | undefined;
  #controller: AbortController | undefined;
  #reason: unknown;
  #stream: ReadableStream<Bytes> | undefined;

  constructor(url: string, { method, headers, content }: BufferedRequestInit) {
    this.url = url;
    this.method = method;
    this.#headers = headers;
    this.#given = content;
  }

  /** The body, which must not be mutated; empty if there is none. */
  get content(): Bytes {
    this.#encoded ??= typeof this.#given === 'string' ? encoder.encode(this.#given) : this.#given;
    return this.#encoded;
  }

  /** The body, if it was given as text. */
  get givenText(): string | undefined {
    return typeof this.#given === 'string' ? this.#given : undefined;
  }

  /** This object, typed as the Request that handlers take. */
  get asRequest(): Request {
    return this as unknown as Request;
  }

  get headers(): Headers {
    if (Array.isArray(this.#headers)) this.#headers = RequestHeaders.of(this.#headers).asHeaders;
    return this.#headers;
  }

  get signal(): AbortSignal {
    if (!this.#controller) {
      this.#controller = new AbortController();
      if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    }
    return this.#controller.signal;
  }

  /** Call when the client disconnects. */
  abort(reason: unknown): void {
    this.#reason = reason;
    this.#controller?.abort(reason);
  }

  get body(): ReadableStream<Bytes> | null {
    if (this.content.byteLength === 0) return null;
    this.#stream ??= streamOf(this.content);
    return this.#stream;
  }

  async text(): Promise<string> {
    return textOf(this.#given);
  }

  async json(): Promise<unknown> {
    return JSON.parse(await this.text());
  }

  async arrayBuffer(): Promise<ArrayBuffer> {
    return bufferOf(this.content);
  }
}

export const isBuffered = (response: Response): boolean => (response as unknown) instanceof BufferedResponse;

/** The body of a buffered message, or undefined. */
export function contentOf(message: Request | Response): Uint8Array<ArrayBuffer> | undefined {
  const it: unknown = message;
  return it instanceof BufferedResponse || it instanceof BufferedRequest ? it.content : undefined;
}

/** A response's headers, with each name once. */
export function headerPairsOf(response: Response): [string, string][] {
  const it: unknown = response;
  return it instanceof BufferedResponse && it.fields ? Object.entries(it.fields) : [...response.headers];
}

/** Headers joins repeated fields with ", ". Each Kubernetes warning starts with the code 299. */
const betweenWarnings = /, (?=299 )/;

/** A response's headers by name. Multiple warnings stay separate. */
export function headersOf(response: Response): Record<string, string | string[]> {
  const it: unknown = response;
  if (it instanceof BufferedResponse && it.fields) return { ...it.fields };
  const headers: Record<string, string | string[]> = {};
  response.headers.forEach((value, name) => {
    headers[name] = name === 'warning' ? value.split(betweenWarnings) : value;
  });
  return headers;
}
