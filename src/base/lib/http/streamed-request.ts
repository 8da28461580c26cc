// A request with a streaming body, which the native Request lacks in Firefox and Safari.
// Invariant: it behaves like Request, but preserves forbidden headers such as User-Agent.

export interface StreamedRequestInit {
  method: string;
  headers: HeadersInit;
  body: ReadableStream<Uint8Array>;
  signal: AbortSignal;
}

export class StreamedRequest {
  readonly url: string;
  readonly method: string;
  readonly headers: Headers;
  readonly body: ReadableStream<Uint8Array>;
  readonly signal: AbortSignal;

  constructor(url: string, { method, headers, body, signal }: StreamedRequestInit) {
    this.url = url;
    this.method = method;
    this.headers = new Headers(headers);
    this.body = body;
    this.signal = signal;
  }

  /** This object, typed as the Request that handlers take. */
  get asRequest(): Request {
    return this as unknown as Request;
  }

  get bodyUsed(): boolean {
    return this.body.locked;
  }

  text(): Promise<string> {
    return this.#whole().text();
  }

  json(): Promise<unknown> {
    return this.#whole().json();
  }

  arrayBuffer(): Promise<ArrayBuffer> {
    return this.#whole().arrayBuffer();
  }

  /** Unlike Request, Response accepts a stream in all browsers. */
  #whole(): Response {
    return new Response(this.body as ReadableStream<Uint8Array<ArrayBuffer>>);
  }
}
