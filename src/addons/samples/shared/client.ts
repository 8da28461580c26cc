// Sends requests to URLs from a pod, like an application's HTTP library.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { readText } from '../../../base/lib/http/body.ts';
import { type ClientRequest, HttpClient } from '../../../base/lib/http/client.ts';
import { HttpHeaders, type HttpResponse } from '../../../base/lib/http/message.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';

/** A lookup takes several calls into an emulated node. */
const dnsCacheTimeMs = 5000;
const maxDescribedLength = 300;

type Request = Omit<ClientRequest, 'target'>;

export interface Reply {
  /** 0 if no response arrived; `text` is then the reason. */
  status: number;
  text: string;
}

/** The scheme is optional. */
export function parseHttpUrl(text: string): URL {
  const absolute = /^\w+:\/\//.test(text) ? text : `http://${text}`;
  if (!URL.canParse(absolute)) throw new Error(`invalid URL ${JSON.stringify(text)}`);
  const url = new URL(absolute);
  if (url.protocol !== 'http:')
    throw new Error(`cannot request ${text}: this program supports only http:// in Drydock`);
  return url;
}

export class UrlClient {
  readonly #host: ContainerHost;
  readonly #client: HttpClient;
  readonly #addresses = new Map<string, { ip: string; expires: number }>();

  constructor(host: ContainerHost, onConnect = (connection: Duplex) => connection) {
    this.#host = host;
    // The client pools by address, and here the address is a host name.
    this.#client = new HttpClient({
      clock: host.clock,
      signal: host.signal,
      dial: async (name, port, options) => onConnect(await host.dial(await this.#resolve(name), port, options)),
    });
  }

  request(url: URL, request: Request): Promise<HttpResponse> {
    const headers = new HttpHeaders(request.headers);
    if (!headers.has('host')) headers.set('host', url.host);
    const address = { ip: url.hostname, port: Number(url.port || 80) };
    return this.#client.request(address, { ...request, headers, target: url.pathname + url.search });
  }

  /** Reads the whole response. Never rejects. */
  async call(url: URL, request: Request, timeout: number): Promise<Reply> {
    const { signal, cancel } = timeoutSignal(this.#host.clock, timeout, this.#host.signal);
    try {
      const response = await this.request(url, { ...request, signal });
      return { status: response.status, text: await readText(response) };
    } catch (error) {
      return { status: 0, text: signal.aborted ? `no response within ${timeout / 1000}s` : messageOf(error) };
    } finally {
      cancel();
    }
  }

  async #resolve(name: string): Promise<string> {
    const now = monotonic(this.#host.clock);
    const cached = this.#addresses.get(name);
    if (cached && now < cached.expires) return cached.ip;
    const [ip = ''] = await this.#host.resolve(name);
    this.#addresses.set(name, { ip, expires: now + dnsCacheTimeMs });
    return ip;
  }
}

/** Undefined if the text is not JSON. */
export function parseJson<T>(text: string): T | undefined {
  return attempt(() => JSON.parse(text) ?? undefined);
}

/** One line, such as "403 RBAC: access denied". */
export const describeReply = ({ status, text }: Reply): string =>
  `${status || ''} ${text.slice(0, maxDescribedLength).replace(/\s+/g, ' ')}`.trim();
