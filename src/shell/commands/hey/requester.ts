// One of hey's workers: sends a request at a time over its own connection, and times the phases.

import { type Clock, timeoutSignal } from '../../../base/env/clock.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { discard, forEachChunk, isStream } from '../../../base/lib/http/body.ts';
import { HttpClient, ResetError } from '../../../base/lib/http/client.ts';
import { HttpHeaders, type HttpResponse } from '../../../base/lib/http/message.ts';
import type { Result } from '../../../base/lib/result.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { Options } from './options.ts';
import type { Sample } from './report.ts';
import type { Targets } from './targets.ts';

const redirects = new Set([301, 302, 303, 307, 308]);
const methodPreservingRedirects = new Set([307, 308]);
const maxRedirects = 10;
/** One day, which is used where the user wants no timeout. */
const unlimitedMs = 86_400_000;

export class Requester {
  readonly #clock: Clock;
  readonly #options: Options;
  readonly #client: HttpClient;
  /** The phases of the current request. */
  #phases = { dial: 0, lookup: 0, write: 0 };
  /** The proxy reports a refused connection on the first read, which the client sees only as a reset. */
  #readError: unknown;

  constructor(clock: Clock, targets: Targets, options: Options) {
    this.#clock = clock;
    this.#options = options;
    // The client pools by address, and here the address is a URL's origin.
    this.#client = new HttpClient({ clock, dial: (origin, _, { signal } = {}) => this.#dial(targets, origin, signal) });
  }

  /** Resolves with the request's measurements, or with an error message as Go's HTTP client words it. */
  async send(interrupt: AbortSignal | undefined): Promise<Result<Sample>> {
    const clock = this.#clock;
    const { timeout, method, url } = this.#options;
    const { signal, cancel } = timeoutSignal(clock, timeout || unlimitedMs, interrupt);
    const phases = { dial: 0, lookup: 0, write: 0 };
    this.#phases = phases;
    const start = clock.now();
    let responded: number | undefined;
    try {
      const { status, headers, body } = await this.#follow(signal);
      responded = clock.now();
      if (isStream(body)) await forEachChunk(body, () => {});
      const end = clock.now();
      const wait = Math.max(0, responded - start - phases.dial - phases.write);
      const size = Number(headers.get('content-length')) || 0;
      return { ok: true, value: { status, size, start, total: end - start, ...phases, wait, read: end - responded } };
    } catch (error) {
      const stage = responded === undefined ? 'awaiting headers' : 'reading body';
      const cause = signal.aborted
        ? `context deadline exceeded (Client.Timeout exceeded while ${stage})`
        : messageOf(error instanceof ResetError ? (this.#readError ?? 'EOF') : error);
      return { ok: false, error: `${method[0]}${method.slice(1).toLowerCase()} "${url.href}": ${cause}` };
    } finally {
      cancel();
    }
  }

  close(): void {
    this.#client.close();
  }

  async #follow(signal: AbortSignal): Promise<HttpResponse> {
    let { url, method, body } = this.#options;
    const headers = new HttpHeaders(this.#options.headers);
    for (let count = 0; count < maxRedirects; count++) {
      if (!headers.has('host')) headers.set('host', url.host);
      const request = { method, target: url.pathname + url.search, headers, body, signal, connectTimeout: unlimitedMs };
      const response = await this.#client.request({ ip: url.origin, port: 0 }, request);
      const location = response.headers.get('location');
      if (!this.#options.followRedirects || !redirects.has(response.status) || !location) return response;
      discard(response);
      const next = new URL(location, url);
      if (!/^https?:$/.test(next.protocol))
        throw new Error(`unsupported protocol scheme "${next.protocol.slice(0, -1)}"`);
      if (next.host !== url.host) for (const name of ['host', 'authorization', 'cookie']) headers.delete(name);
      if (!methodPreservingRedirects.has(response.status) && method !== 'HEAD') {
        method = 'GET';
        body = new Uint8Array();
      }
      url = next;
    }
    throw new Error(`stopped after ${maxRedirects} redirects`);
  }

  async #dial(targets: Targets, origin: string, signal: AbortSignal | undefined): Promise<Duplex> {
    const clock = this.#clock;
    const phases = this.#phases;
    const start = clock.now();
    const connect = await targets.resolve(origin);
    phases.lookup += clock.now() - start;
    const connection = await connect(signal);
    phases.dial += clock.now() - start;
    return this.#observe(connection);
  }

  #observe({ readable, writable }: Duplex): Duplex {
    const reader = readable.getReader();
    const writer = writable.getWriter();
    this.#readError = undefined;
    return {
      readable: new ReadableStream({
        pull: (controller) =>
          reader.read().then(
            ({ done, value }) => (done ? controller.close() : controller.enqueue(value)),
            (error) => {
              this.#readError = error;
              throw error;
            },
          ),
        cancel: () => reader.cancel(),
      }),
      writable: new WritableStream({
        write: async (bytes) => {
          const start = this.#clock.now();
          await writer.write(bytes);
          this.#phases.write += this.#clock.now() - start;
        },
        close: () => writer.close(),
        abort: () => writer.abort(),
      }),
    };
  }
}
