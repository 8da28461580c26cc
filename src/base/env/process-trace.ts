// A process's Trace: stamps records with time, name and span, passes them to a sink, and blocks at held gates.

import type { Clock } from './clock.ts';
import { type Random, randomHex } from './random.ts';
import type { Gate, Trace, TraceContext, TraceRecord } from './trace.ts';

/** A record with its component, time and span. */
export type StampedRecord = TraceRecord & {
  /** Cluster milliseconds at the component. */
  time: number;
  /** The process: "kube-scheduler-1". */
  component: string;
  traceId: string;
  spanId: string;
};

/** Where a process's trace goes. */
export interface TraceSink {
  /** Called with records in order. The sink may batch them. */
  append(record: StampedRecord): void;
  /** A component is waiting at a gate until `release(localId)`. */
  arrived(localId: number, record: StampedRecord): void;
}

/** High-volume gates, which are recorded only on demand. */
const onDemand: ReadonlySet<Gate> = new Set<Gate>(['raft send']);

const traceIdDigits = 32;
const spanIdDigits = 16;

export class ProcessTrace implements Trace {
  readonly #name: string;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #sink: TraceSink;
  #held: ReadonlySet<Gate> = new Set();
  #wanted: ReadonlySet<Gate> = new Set();
  readonly #waiting = new Map<number, () => void>();
  #nextId = 1;

  constructor(name: string, clock: Clock, random: Random, sink: TraceSink) {
    this.#name = name;
    this.#clock = clock;
    this.#random = random;
    this.#sink = sink;
  }

  span(parent?: TraceContext): TraceContext {
    const traceId = parent?.traceId ?? randomHex(this.#random, traceIdDigits);
    return { traceId, spanId: randomHex(this.#random, spanIdDigits) };
  }

  record(record: TraceRecord): void {
    this.#sink.append(this.#stamp(record));
  }

  gate(record: TraceRecord): Promise<void> | undefined {
    const stamped = this.#stamp(record);
    this.#sink.append(stamped);
    if (!this.#held.has(record.gate)) return undefined;
    const id = this.#nextId++;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      this.#sink.arrived(id, stamped);
    });
  }

  wants(gate: Gate): boolean {
    return !onDemand.has(gate) || this.#wanted.has(gate);
  }

  /** Which gates to hold from now on. Those already waiting stay until released. */
  hold(gates: readonly Gate[]): void {
    this.#held = new Set(gates);
  }

  /** Sets which on-demand gates are recorded. */
  want(gates: readonly Gate[]): void {
    this.#wanted = new Set(gates);
  }

  release(localId: number): void {
    const resolve = this.#waiting.get(localId);
    this.#waiting.delete(localId);
    resolve?.();
  }

  #stamp(record: TraceRecord): StampedRecord {
    const { context, ...rest } = record;
    const span = context ?? this.span();
    return { ...rest, time: this.#clock.now(), component: this.#name, traceId: span.traceId, spanId: span.spanId };
  }
}
