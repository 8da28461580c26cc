// The connection between a controller and the API server, with injected faults: writes fail, lose their response or are
// delayed, the process dies before or after one, and watches stall, repeat events, break or expire.
//
// Invariants: events keep their order, and none is skipped without a 410. A dead process sends nothing.

import { type PushSource, pushSourceOf } from '../../apiserver/request/push.ts';
import type { Random } from '../../env/random.ts';
import type { Simulation } from '../../env/simulated/simulation.ts';
import { bufferedResponse } from '../../lib/http/buffered-http.ts';
import { connectionLostError } from '../../lib/http/fetch-errors.ts';
import { valuesOf } from '../../lib/http/json-lines.ts';
import { requestOf } from './server.ts';

export type WriteFault = 'crash-before' | 'crash-after' | 'server-error' | 'lost-response' | 'delay' | 'conflict';

/** Decides the fault, if any, of each write and each watch event. */
export interface FaultPolicy {
  write(incarnation: Incarnation, method: string, path: string): WriteFault | undefined | Promise<undefined>;
  /** An outage is a stall that also holds up the watches with which the client reconnects. */
  watch(
    incarnation: Incarnation,
    path: string,
  ): { fault: 'stall' | 'outage' | 'repeat' | 'break' | 'expire'; lag: number } | undefined;
}

type Handler = (request: Request, incarnation: Incarnation) => Promise<Response>;

/** One incarnation of a process. */
export interface Incarnation {
  name: string;
  alive: boolean;
  /** Its Lease cannot be written. */
  mute: boolean;
  die(): void;
}

const requestLatencyMs = 1;
const maxResponseLatencyMs = 3;
const watchLatencyMs = 2;
const maxWriteDelayMs = 4000;
/** The longest time that a client takes to notice that a response was lost. */
const maxLossDetectionMs = 3000;
const minDeliveryGapMs = 1e-3;

const never = () => new Promise<never>(() => {});
const statusOf = (code: number, reason: string) =>
  JSON.stringify({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message: 'injected fault' });
const respond = (status: number, text: string) =>
  bufferedResponse(text, { status, headers: { 'content-type': 'application/json' } });
const expired = new TextEncoder().encode(`{"type":"ERROR","object":${statusOf(410, 'Expired')}}\n`);

export class Wire {
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #handle: Handler;
  readonly #faults: FaultPolicy | undefined;
  readonly #outages: { incarnation: Incarnation; path: string; until: number }[] = [];

  constructor(simulation: Simulation, random: Random, handle: Handler, faults?: FaultPolicy) {
    this.#simulation = simulation;
    this.#random = random;
    this.#handle = handle;
    this.#faults = faults;
  }

  async fetch(incarnation: Incarnation, url: string, init: RequestInit = {}): Promise<Response> {
    const { method = 'GET' } = init;
    const path = url.slice(url.indexOf('/api')).replace(/\?.*/, '');
    // Events are best effort, and no controller reads them.
    if (path.includes('/events')) return respond(201, '{}');
    await this.#wait(requestLatencyMs);
    if (!incarnation.alive) return never();
    const send = () => this.#handle(requestOf(url, init), incarnation);
    if (path.includes('/leases') && incarnation.mute) return respond(503, statusOf(503, 'ServiceUnavailable'));
    const response = await (method === 'GET' ? send() : this.#write(incarnation, method, path, send));
    const source = pushSourceOf(response);
    // The watch event of a write may arrive before its response.
    await this.#wait(maxResponseLatencyMs * this.#random.next());
    if (source) return new Response(this.#watch(incarnation, path, source));
    return incarnation.alive ? response : never();
  }

  async #write(
    incarnation: Incarnation,
    method: string,
    path: string,
    send: () => Promise<Response>,
  ): Promise<Response> {
    const decided = this.#faults?.write(incarnation, method, path);
    const fault = decided instanceof Promise ? await decided : decided;
    if (!fault) return send();
    if (fault === 'crash-before' || fault === 'crash-after') {
      incarnation.die();
      return fault === 'crash-after' ? send() : never();
    }
    if (fault === 'server-error') return respond(500, statusOf(500, 'InternalError'));
    if (fault === 'conflict') return respond(409, statusOf(409, 'Conflict'));
    if (fault === 'delay')
      return this.#wait(maxWriteDelayMs * this.#random.next()).then(() => (incarnation.alive ? send() : never()));
    // The remaining fault is 'lost-response': the write is applied, but the client gets an error.
    await send();
    const failsAtOnce = this.#random.next() < 0.5;
    await this.#wait(failsAtOnce ? 1 : maxLossDetectionMs * this.#random.next());
    if (!incarnation.alive) return never();
    throw connectionLostError();
  }

  #watch(incarnation: Incarnation, path: string, source: PushSource): ReadableStream<Uint8Array> {
    const outage = this.#outages.findLast((each) => each.incarnation === incarnation && each.path === path);
    let due = outage?.until ?? 0;
    let open = true;
    let hasReader = true;
    const later = (lag: number, work: () => void) => {
      const now = this.#simulation.now();
      // Each delivery is due strictly after the previous one, which keeps the events in order.
      due = Math.max(due + minDeliveryGapMs, now + lag);
      this.#simulation.after(due - now, () => {
        if (hasReader && incarnation.alive) work();
      });
    };
    const close = () => {
      open = false;
      source.cancel();
    };
    return new ReadableStream({
      start: (reader) => {
        const write = (piece: Uint8Array) => {
          if (!incarnation.alive) close();
          if (!open) return true;
          const { fault, lag = watchLatencyMs } = this.#faults?.watch(incarnation, path) ?? {};
          if (fault === 'outage') this.#outages.push({ incarnation, path, until: this.#simulation.now() + lag });
          if (fault === 'break' || fault === 'expire') close();
          if (fault === 'break') later(lag, () => reader.error(new TypeError('connection lost')));
          else later(lag, () => reader.enqueue(fault === 'expire' ? expired : piece));
          if (fault === 'repeat' && valuesOf(piece)?.length === 1) later(lag, () => reader.enqueue(piece));
          return true;
        };
        source.start({ write, end: () => later(watchLatencyMs, () => reader.close()) });
      },
      cancel: () => {
        hasReader = false;
        close();
      },
    });
  }

  #wait(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.#simulation.after(milliseconds, resolve));
  }
}
