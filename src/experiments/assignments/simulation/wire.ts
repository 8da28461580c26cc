// A Wire is the simulated connection between a controller and the API server. It adds latency and crashes, and lets a
// seeded policy inject the API server's own faults (apiserver/faults/) into each write and watch event.
//
// Invariants: events keep their order, and none is skipped without a 410. A dead process sends nothing.

import type { Random } from '../../../base/env/random.ts';
import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import { bufferedResponse } from '../../../base/lib/http/buffered-http.ts';
import {
  errorOf,
  injectedErrors,
  loseResponse,
  type RequestFault,
} from '../../../kubernetes/apiserver/faults/request-faults.ts';
import { type WatchFault, withWatchFaults } from '../../../kubernetes/apiserver/faults/watch-faults.ts';
import { type PushSource, pushSourceOf } from '../../../kubernetes/apiserver/request/push.ts';
import { parseRequestInfo } from '../../../kubernetes/apiserver/request/request-info.ts';
import { errorResponse } from '../../../kubernetes/apiserver/request/respond.ts';
import { requestOf } from './server.ts';

export type WriteFault = RequestFault | { fault: 'crashBefore' } | { fault: 'crashAfter' } | { fault: 'delay' };

/** Decides the fault, if any, of each write and each watch event. */
export interface FaultPolicy {
  write(incarnation: Incarnation, method: string, path: string): WriteFault | undefined | Promise<undefined>;
  /** The event arrives after `lag` ms. An outage also holds up the watches with which the client reconnects. */
  watch(
    incarnation: Incarnation,
    path: string,
  ): { fault: WatchFault['fault']; lag: number; isOutage?: boolean } | undefined;
}

type Handler = (request: Request, incarnation: Incarnation) => Promise<Response>;

/** One life of a process, from a start to the next crash or stop (incarnation.ts). */
export interface Incarnation {
  name: string;
  alive: boolean;
  /** Its requests for Leases fail with 503, so it cannot renew its leadership. */
  isLeaseBlocked: boolean;
  die(): void;
}

const requestLatencyMs = 1;
const maxResponseLatencyMs = 3;
const watchLatencyMs = 2;
const maxWriteDelayMs = 4000;
/** The longest time that a client takes to notice that a response was lost. */
const maxLossDetectionMs = 3000;
const minDeliveryGapMs = 1e-3;

const eventsPath = /^\/(api|apis\/events\.k8s\.io)\/v1\/namespaces\/[^/]+\/events(\/|$)/;
const jsonHeaders = { 'content-type': 'application/json' };
const never = () => new Promise<never>(() => {});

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
    if (method !== 'GET' && eventsPath.test(path)) return bufferedResponse('{}', { status: 201, headers: jsonHeaders });
    await this.#wait(requestLatencyMs);
    if (!incarnation.alive) return never();
    if (path.includes('/leases') && incarnation.isLeaseBlocked) return errorResponse(injectedErrors[503]());
    const request = requestOf(url, init);
    const response = await (method === 'GET'
      ? this.#handle(request, incarnation)
      : this.#write(incarnation, request, path));
    const source = pushSourceOf(response);
    // The watch event of a write may arrive before its response.
    await this.#wait(maxResponseLatencyMs * this.#random.next());
    if (source) return new Response(this.#watch(incarnation, path, source), { headers: response.headers });
    return incarnation.alive ? response : never();
  }

  async #write(incarnation: Incarnation, request: Request, path: string): Promise<Response> {
    const send = () => this.#handle(request, incarnation);
    const decided = this.#faults?.write(incarnation, request.method, path);
    const injected = decided instanceof Promise ? await decided : decided;
    if (!injected) return send();
    if (injected.fault === 'crashBefore' || injected.fault === 'crashAfter') {
      incarnation.die();
      return injected.fault === 'crashAfter' ? send() : never();
    }
    if (injected.fault === 'delay')
      return this.#wait(maxWriteDelayMs * this.#random.next()).then(() => (incarnation.alive ? send() : never()));
    const error = errorOf(injected, parseRequestInfo(request.method, new URL(request.url)));
    if (error) return errorResponse(error);
    const response = await send();
    const failsAtOnce = this.#random.next() < 0.5;
    await this.#wait(failsAtOnce ? 1 : maxLossDetectionMs * this.#random.next());
    return incarnation.alive ? loseResponse(response) : never();
  }

  #watchFault(incarnation: Incarnation, path: string): WatchFault | undefined {
    const injected = this.#faults?.watch(incarnation, path);
    if (!injected) return undefined;
    const { fault, lag, isOutage } = injected;
    if (isOutage) this.#outages.push({ incarnation, path, until: this.#simulation.now() + lag });
    return { fault, until: this.#wait(lag - watchLatencyMs) };
  }

  #watch(incarnation: Incarnation, path: string, events: PushSource): ReadableStream<Uint8Array> {
    const source = withWatchFaults(events, () => {
      if (incarnation.alive) return this.#watchFault(incarnation, path);
      source.cancel();
      return undefined;
    });
    const outage = this.#outages.findLast((each) => each.incarnation === incarnation && each.path === path);
    let due = outage?.until ?? 0;
    let hasReader = true;
    const later = (work: () => void) => {
      const now = this.#simulation.now();
      // Each delivery is due strictly after the previous one, which keeps the events in order.
      due = Math.max(due + minDeliveryGapMs, now + watchLatencyMs);
      this.#simulation.after(due - now, () => {
        if (hasReader && incarnation.alive) work();
      });
    };
    return new ReadableStream({
      start: (reader) =>
        source.start({
          write(piece) {
            later(() => reader.enqueue(piece));
            return true;
          },
          end: (error) => later(() => (error ? reader.error(error) : reader.close())),
        }),
      cancel() {
        hasReader = false;
        source.cancel();
      },
    });
  }

  #wait(milliseconds: number): Promise<void> {
    return new Promise((resolve) => this.#simulation.after(milliseconds, resolve));
  }
}
