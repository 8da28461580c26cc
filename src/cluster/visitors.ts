// Lists the API clients outside the browser that have sent a request in the last few minutes.

import type { Cancel, Clock } from '../base/env/clock.ts';
import type { BridgeClient } from './cluster.ts';

/** How long a client counts as active after a request, in ms. */
const idleTimeout = 600_000;
/** A client chooses its own name. */
const maxVisitors = 50;

/** "kubectl/v1.34.1 (linux/amd64) kubernetes/93248f9" is shown as "kubectl v1.34.1". */
const programOf = (agent: string | null) => (agent ?? '').split(' ', 1)[0]?.replace('/', ' ') || 'a program';

export class Visitors {
  readonly #clock: Clock;
  readonly #byProgram = new Map<string, BridgeClient>();
  readonly #subscribers = new Set<() => void>();
  #cancelIdleTimeout: Cancel = () => {};

  /** `clock`: the wall clock. */
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get all(): readonly BridgeClient[] {
    return [...this.#byProgram.values()];
  }

  /** Calls back when a new client appears, and when all have become idle. */
  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  note(request: Request): void {
    const program = programOf(request.headers.get('user-agent'));
    const before = this.#byProgram.get(program);
    if (!before && this.#byProgram.size >= maxVisitors) return;
    this.#byProgram.set(program, { program, requests: (before?.requests ?? 0) + 1, last: this.#clock.now() });
    this.#cancelIdleTimeout();
    this.#cancelIdleTimeout = this.#clock.after(idleTimeout, () => {
      this.forget();
      this.#notify();
    });
    if (!before) this.#notify();
  }

  forget(): void {
    this.#byProgram.clear();
  }

  close(): void {
    this.#cancelIdleTimeout();
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber();
  }
}
