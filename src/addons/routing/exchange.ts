// The state of one request in a proxy: its route, timeouts and record.

import type { Cancel, Clock } from '../../base/env/clock.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import type { HttpResponse } from '../../base/lib/http/message.ts';
import type { ServerRequest } from '../../base/lib/http/server.ts';
import { LocalReply } from './local-reply.ts';
import type { Backend, Listener, Route } from './model.ts';
import type { RequestRecord, ResponseFlag } from './request-record.ts';
import { selectRoute } from './route-table.ts';

const defaultIdleTimeoutMs = 300_000;

/** Runs after route selection. It may change the request or the response, respond itself or throw a LocalReply. */
export type ProxyFilter = (exchange: Exchange, next: () => Promise<HttpResponse>) => Promise<HttpResponse>;

export class Exchange {
  readonly listener: Listener;
  readonly request: ServerRequest;
  readonly record: RequestRecord;
  scheme: 'http' | 'https' = 'http';
  route: Route | undefined;
  /** Why no route could be selected. The router throws it, so that filters see the reply. */
  routeError: unknown;
  backend: Backend | undefined;
  /** The payload of the verified JWT. */
  claims: Record<string, unknown> | undefined;
  readonly #clock: Clock;
  readonly #start: number;
  #lastActivity: number;
  readonly #timers = new Set<Cancel>();
  readonly #cleanups: Cancel[] = [];
  readonly #aborted = new AbortController();
  /** Aborts with a LocalReply on a timeout, or when the client disconnects. */
  readonly signal = this.#aborted.signal;

  constructor(clock: Clock, listener: Listener, request: ServerRequest, record: RequestRecord) {
    this.listener = listener;
    this.request = request;
    this.record = record;
    this.#clock = clock;
    this.#start = monotonic(clock);
    this.#lastActivity = this.#start;
    const disconnected = () => this.#aborted.abort(new LocalReply(0, '', 'downstream_remote_disconnect', 'DC'));
    this.onEnd(onAbort(request.signal, disconnected));
  }

  get elapsed(): number {
    return Math.round(monotonic(this.#clock) - this.#start);
  }

  get inSidecar(): boolean {
    return this.record.direction === 'inbound' || this.record.direction === 'outbound';
  }

  selectRoute(): void {
    try {
      this.route = selectRoute(this.listener, this.request, this);
    } catch (error) {
      this.route = undefined;
      this.routeError = error;
    }
    this.record.route = this.route?.source;
    this.record.routeName = this.route?.name;
  }

  countBytes(direction: 'bytesReceived' | 'bytesSent', chunk: Uint8Array): void {
    this.record[direction] += chunk.length;
    this.#lastActivity = monotonic(this.#clock);
  }

  startTimeouts({ source, timeout, idleTimeout = defaultIdleTimeoutMs }: Route): void {
    const expire = (body: string, details: string, flag: ResponseFlag) =>
      this.#aborted.abort(new LocalReply(504, body, details, flag));
    const checkIdle = () => {
      const remaining = this.#lastActivity + idleTimeout - monotonic(this.#clock);
      if (remaining >= 1) this.#after(remaining, checkIdle);
      else expire('stream timeout', 'stream_idle_timeout', 'SI');
    };
    if (timeout)
      this.#after(timeout, () => {
        const message = `The request timeout of ${timeout / 1000}s expired.`;
        this.record.decisions.push({ type: 'timeout', source, message, rejected: true });
        expire('upstream request timeout', 'response_timeout', 'UT');
      });
    if (idleTimeout) this.#after(idleTimeout, checkIdle);
  }

  #after(delay: number, callback: () => void): void {
    const cancel = this.#clock.after(delay, () => {
      this.#timers.delete(cancel);
      callback();
    });
    this.#timers.add(cancel);
  }

  stopTimeouts(): void {
    for (const cancel of this.#timers) cancel();
  }

  recordReply({ details, flag }: Pick<LocalReply, 'details' | 'flag'>): void {
    this.record.details = details;
    if (flag) this.record.flags.push(flag);
  }

  /** `cleanup` runs when the response has ended, successfully or not. */
  onEnd(cleanup: Cancel): void {
    this.#cleanups.push(cleanup);
  }

  end(): void {
    this.record.duration = this.elapsed;
    this.stopTimeouts();
    for (const cleanup of this.#cleanups.splice(0)) cleanup();
  }
}
