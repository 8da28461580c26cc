// User programs. Each runs in a worker, as a process named after its file that can be paused and stepped.
//
// Invariants: nothing starts automatically; a stopped program holds no port of the cluster.

import * as Comlink from 'comlink';
import { type Cancel, type Clock, timeoutSignal } from '../../base/env/clock.ts';
import type { WorkerInit } from '../../base/env/worker/control.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { UserProgram, UserPrograms } from '../cluster.ts';
import { maxLines } from './output.ts';
import type { ProgramEvents, UserCodeWorker } from './worker.ts';

/** A Web Worker or a worker thread that runs worker.ts. */
export interface ProgramWorker {
  endpoint: Comlink.Endpoint;
  terminate(): void;
}

export interface UserProgramsOptions {
  /** Runs while the cluster is paused. */
  clock: Clock;
  spawn(name: string, onError: (message: string) => void): ProgramWorker;
  /** Attaches a process to the cluster's network and returns its control port. */
  attach(name: string): { control: MessagePort; workerInit: WorkerInit };
  detach(name: string): void;
  fetch: UserPrograms['fetch'];
  server: string;
  token: string;
}

interface Entry {
  program: UserProgram;
  worker?: ProgramWorker;
  cancel: Cancel;
}

/** ms without an answer after which a program counts as hung. */
const timeoutMs = 5000;
/** The same for its start, which includes loading the engine. */
const startTimeoutMs = 15_000;

export class WorkerPrograms implements UserPrograms {
  readonly #parts: UserProgramsOptions;
  readonly #entries = new Map<string, Entry>();
  readonly #subscribers = new Set<() => void>();

  constructor(parts: UserProgramsOptions) {
    this.#parts = parts;
  }

  all(): readonly UserProgram[] {
    return [...this.#entries.values()].map(({ program }) => program);
  }

  subscribe(callback: () => void): () => void {
    this.#subscribers.add(callback);
    return () => this.#subscribers.delete(callback);
  }

  run(name: string, source: string): void {
    this.stop(name);
    const worker = this.#parts.spawn(name, (message) => fail(message));
    const cancel = this.#parts.clock.after(startTimeoutMs, () => this.#change(entry, { state: 'hung' }));
    const entry: Entry = { program: { name, state: 'starting', lines: [], source }, worker, cancel };
    this.#entries.set(name, entry);
    const remote = Comlink.wrap<UserCodeWorker>(worker.endpoint);
    const fail = (message: string) => {
      if (entry.worker === worker) this.#end(entry, 'failed', message);
    };
    const { control, workerInit } = this.#parts.attach(name);
    const { server, token } = this.#parts;
    const events = Comlink.proxy<ProgramEvents>({ print: (lines) => this.#print(entry, lines), fail });
    remote.start(workerInit, { source, server, token }, Comlink.transfer(control, [control]), events).then(
      () => {
        if (entry.worker !== worker) return;
        cancel();
        this.#change(entry, { state: 'running' });
        this.#watch(entry, remote);
      },
      (error: unknown) => fail(messageOf(error)),
    );
    this.#notify();
  }

  stop(name: string): void {
    const entry = this.#entries.get(name);
    if (entry?.worker) this.#end(entry, 'stopped');
  }

  fetch(url: string, init?: RequestInit): Promise<Response> {
    const { signal, cancel } = timeoutSignal(this.#parts.clock, timeoutMs);
    return this.#parts.fetch(url, { ...init, signal }).finally(cancel);
  }

  close(): void {
    for (const name of this.#entries.keys()) this.stop(name);
  }

  /** Pings the worker periodically to detect code that never returns. */
  #watch(entry: Entry, remote: Comlink.Remote<UserCodeWorker>): void {
    const { clock } = this.#parts;
    const cancelTimeout = clock.after(timeoutMs, () => this.#change(entry, { state: 'hung' }));
    entry.cancel = cancelTimeout;
    void remote.ping().then(() => {
      cancelTimeout();
      if (!entry.worker) return;
      if (entry.program.state === 'hung') this.#change(entry, { state: 'running' });
      entry.cancel = clock.after(timeoutMs, () => this.#watch(entry, remote));
    });
  }

  #end(entry: Entry, state: 'stopped' | 'failed', message?: string): void {
    entry.cancel();
    entry.worker?.terminate();
    delete entry.worker;
    this.#parts.detach(entry.program.name);
    this.#change(entry, { state, ...(message ? { message } : {}) });
  }

  #print(entry: Entry, lines: string[]): void {
    this.#change(entry, { lines: [...entry.program.lines, ...lines].slice(-maxLines) });
  }

  #change(entry: Entry, change: Partial<UserProgram>): void {
    entry.program = { ...entry.program, ...change };
    this.#notify();
  }

  #notify(): void {
    for (const subscriber of this.#subscribers) subscriber();
  }
}
