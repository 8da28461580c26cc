// A viewer's connection to a cluster (the other end is serve-cluster.ts). It connects again whenever the link is lost.
//
// Invariants: no trace event is received twice; a request is sent only on a link that the cluster has responded on,
// because a tab that is still starting would lose it.

import { type Clock, sleep, timeoutSignal } from '../../base/env/clock.ts';
import { linesOf } from '../../base/lib/async/lines.ts';
import { HttpClientLink } from '../../base/lib/http/http-link.ts';
import type { Link } from '../../base/lib/http/link.ts';
import {
  type Call,
  type Caller,
  type CallResult,
  type ClusterUpdate,
  fetchFailureHeader,
  paths,
  readOnlyMessage,
} from './protocol.ts';

export interface ConnectionOptions {
  /** Opens a link. It may wait until the cluster is there. It is called again if it rejects. */
  connect(signal: AbortSignal): Promise<Link>;
  /** The wall clock. */
  real: Clock;
  readOnly: boolean;
  /** For a link that does not close if nobody is at its other end: how long to wait for a response, in ms. */
  timeoutMs?: number;
  /** If set, requests fail with this message while there is no connection. Otherwise they wait. */
  unavailableMessage?: string;
}

interface ConnectionListener {
  connected(): void;
  update(update: ClusterUpdate): void;
  disconnected(): void;
}

const origin = 'http://cluster';
const retryDelayMs = 100;

export class ClusterConnection implements Caller {
  readonly #options: ConnectionOptions;
  readonly #closing = new AbortController();
  #link: HttpClientLink | undefined;
  #nextLink = Promise.withResolvers<HttpClientLink>();
  /** The last trace event that was received. */
  #position = { run: '', after: '0' };

  constructor(options: ConnectionOptions) {
    this.#options = options;
  }

  /** Resolves once it is closed. */
  async keepOpen(listener: ConnectionListener): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      // The cluster has not started yet, or has gone.
      await this.#follow(listener).catch(() => {});
      await sleep(this.#options.real, retryDelayMs, signal).catch(() => {});
    }
  }

  close(): void {
    this.#closing.abort();
  }

  /** Sends at once if there is a link, so that requests keep their order. */
  async fetch(path: string, init: RequestInit = {}): Promise<Response> {
    const { unavailableMessage } = this.#options;
    if (!this.#link && unavailableMessage) throw new TypeError(unavailableMessage);
    const link = this.#link ?? (await this.#nextLink.promise);
    const response = await link.fetch(origin + path, init);
    if (response.headers.has(fetchFailureHeader)) throw new TypeError(await response.text());
    return response;
  }

  readonly call: Caller['call'] = async (name, ...args) => {
    const isRead = name === 'inspect' || name === 'debugRaft';
    if (this.#options.readOnly && !isRead) throw new Error(readOnlyMessage);
    const response = await this.fetch(paths.call, {
      method: 'POST',
      body: JSON.stringify({ name, args } satisfies Call),
    });
    const { value, error }: CallResult = await response.json();
    if (error !== undefined) throw new Error(error);
    return value as never;
  };

  readonly send: Caller['send'] = (name, ...args) => {
    if (this.#options.readOnly) throw new Error(readOnlyMessage);
    const link = this.#link;
    if (!link) throw new Error(this.#options.unavailableMessage ?? 'there is no connection to the cluster');
    this.call(name, ...args).catch((error: unknown) => {
      if (!link.closed) console.error(`The cluster refused ${name}:`, error);
    });
  };

  async #follow(listener: ConnectionListener): Promise<void> {
    const { connect, real, timeoutMs } = this.#options;
    const closing = this.#closing.signal;
    const link = new HttpClientLink(await connect(closing));
    const close = () => link.close();
    closing.addEventListener('abort', close);
    const timeout = timeoutMs === undefined ? undefined : timeoutSignal(real, timeoutMs);
    try {
      closing.throwIfAborted();
      const url = `${origin}${paths.updates}?${new URLSearchParams(this.#position)}`;
      const { ok, body } = await link.fetch(url, { signal: timeout?.signal ?? null });
      timeout?.cancel();
      if (!ok || !body) return;
      this.#link = link;
      this.#nextLink.resolve(link);
      listener.connected();
      for await (const line of linesOf(body)) this.#receive(JSON.parse(line), listener);
    } finally {
      timeout?.cancel();
      closing.removeEventListener('abort', close);
      close();
      if (this.#link) {
        this.#link = undefined;
        this.#nextLink = Promise.withResolvers();
        listener.disconnected();
      }
    }
  }

  #receive(update: ClusterUpdate, listener: ConnectionListener): void {
    const last = update.events.at(-1);
    if (last) this.#position = { run: update.run, after: String(last.seq) };
    try {
      listener.update(update);
    } catch (error) {
      // Leaving the cluster would end its pause.
      console.error(error);
    }
  }
}
