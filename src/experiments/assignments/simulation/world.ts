// One run of a program in a simulated cluster: the API server, its clients, and the writes that it commits.
//
// Invariant: each request reaches the API server at a virtual instant of its own, which identifies the writer of a
// change and makes the order of requests independent of the host's task scheduling.

import type { Env } from '../../../base/env/env.ts';
import type { Random } from '../../../base/env/random.ts';
import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import type { Mirror } from '../../../cluster/in-process/mirror.ts';
import { type KubernetesObject, type Resource, RestClient } from '../../../kubernetes/client/index.ts';
import { randomFor } from '../faults.ts';
import type { Call } from '../protocol.ts';
import type { Recording } from '../recording.ts';
import { requestOf, type Server, type User, url, withTrace } from './server.ts';
import type { Incarnation } from './wire.ts';

export interface Write<T> {
  /** The new state, or the last one if it is `gone`. */
  object: T;
  old: T | undefined;
  gone: boolean;
  revision: number;
  /** The replica that wrote it, if the program did. */
  replica: string | undefined;
}

/** An incarnation as the sender of one request. Only a recorded run knows the call. */
export type Sender = Incarnation & { call?: Call };

const minLatencyMs = 0.01;

export class World {
  readonly simulation: Simulation;
  /** Only in a replay. */
  readonly recording: Recording | undefined;
  /** The true state of the cluster. */
  readonly mirror: Mirror;
  /** The user's client. It has no faults. */
  readonly client: RestClient;
  /** An error of the scenario or the engine, which ends the run. */
  error: unknown;
  readonly #server: Server;
  readonly #start: number;
  readonly #latency: Random;
  readonly #ended = new AbortController();
  readonly #waiting = new Map<() => unknown, () => void>();
  #lastRequest: { time: number; replica?: string } = { time: 0 };

  constructor(server: Server, recording: Recording | undefined, latencySeed = server.simulation.seed) {
    this.simulation = server.simulation;
    this.recording = recording;
    this.mirror = server.mirror;
    this.#server = server;
    this.#start = this.simulation.now();
    this.#latency = randomFor(latencySeed, 'latency');
    this.client = this.clientFor('admin');
    this.mirror.onChange((change) => {
      recording?.change(change);
      for (const [holds, resolve] of this.#waiting) if (holds()) resolve();
    });
  }

  /** Aborts when the run ends. */
  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  /** Virtual ms since the run started. */
  elapsed(): number {
    return this.simulation.now() - this.#start;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.simulation.after(ms, resolve));
  }

  /** Waits until the condition holds after a write, or for `timeoutMs`. Returns whether it holds. */
  async until(holds: () => unknown, timeoutMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    if (holds()) return true;
    await new Promise<void>((resolve) => {
      this.#waiting.set(holds, resolve);
      if (Number.isFinite(timeoutMs)) this.simulation.after(timeoutMs, resolve);
    });
    this.#waiting.delete(holds);
    return Boolean(holds());
  }

  /** Calls the listener at every revision of a resource, or of all resources. `mirror` already includes the write. */
  on<T extends KubernetesObject>(of: Resource<T> | 'all', listener: (write: Write<T>) => void): void {
    this.mirror.onChange(({ object, old, gone, revision }) => {
      if (of !== 'all' && object.kind !== of.kind) return;
      const { time, replica } = this.#lastRequest;
      const writer = time === this.simulation.now() ? replica : undefined;
      try {
        listener({ object: object as T, old: old as T | undefined, gone, revision, replica: writer });
      } catch (error) {
        this.error ??= error;
      }
    });
  }

  /** A client without faults. */
  clientFor(user: User): RestClient {
    const fetch = (input: string, init?: RequestInit) => this.handle(requestOf(input, init));
    return new RestClient({ fetch, server: url, token: user, userAgent: user === 'admin' ? 'kubectl' : user });
  }

  /** Starts a process whose requests go to `fetch`. */
  env(name: string, fetch: (input: string, init?: RequestInit) => Promise<Response>): Env {
    const env = withTrace(this.simulation.env(name), this.recording?.traceOf(name));
    return Object.create(env, { network: { value: { ...env.network, fetch } } });
  }

  end(): void {
    this.#ended.abort();
  }

  /** Passes a request to the API server. `sender` is set if it is the program's. */
  async handle(request: Request, sender?: Sender): Promise<Response> {
    // Waits for an instant that no other request has used.
    do await this.sleep(minLatencyMs + this.#latency.next());
    while (this.#lastRequest.time === this.simulation.now());
    this.#lastRequest = { time: this.simulation.now(), replica: sender?.name };
    this.recording?.serve(sender?.call);
    return this.#server.handle(request);
  }
}
