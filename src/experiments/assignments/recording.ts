// Collects the trace, the object changes and the log of a replayed run.

import type { Clock } from '../../base/env/clock.ts';
import type { Intent, ProcessIntent } from '../../base/env/intent.ts';
import { ProcessTrace } from '../../base/env/process-trace.ts';
import { seededRandom } from '../../base/env/random.ts';
import type { Trace } from '../../base/env/trace.ts';
import type { TraceEvent } from '../../base/trace/event.ts';
import type { Change } from '../../cluster/in-process/mirror.ts';
import type { Call, Culprit, Replay } from './protocol.ts';
import { isReplica } from './replica-names.ts';

const maxLogLines = 2000;
const maxLineLength = 2000;

export class Recording {
  readonly #clock: Clock;
  /** Separate from the run's sources, so that recording does not change the run. */
  readonly #random = seededRandom(1);
  readonly #log: Replay['log'] = [];
  readonly #external: Replay['external'] = [];
  readonly #changes: Change[] = [];
  readonly #calls: Replay['calls'] = {};
  #callCount = 0;
  #call: Call | undefined;
  #request: { time: number; call: Call | undefined } | undefined;
  #events: TraceEvent[] = [];
  #start = 0;
  #violationSeq: number | undefined;
  #culprit: Culprit | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Drops the events of the API server's startup. */
  begin(): void {
    this.#events = [];
    this.#start = this.#clock.now();
  }

  traceOf(component: string): Trace {
    return new ProcessTrace(component, this.#clock, this.#random, {
      append: (record) => {
        this.#events.push({ ...record, seq: this.#events.length + 1 });
        const isServed = component.startsWith('kube-apiserver') && record.parentSpanId;
        const call = record.gate === 'process' ? this.#call : isServed && this.#servedCall();
        if (call) this.#calls[record.spanId] = call;
      },
      arrived() {},
    });
  }

  /** The program's call on whose behalf the current code runs. */
  get call(): Call | undefined {
    return this.#call ?? this.#servedCall();
  }

  newCall(lines: number[]): Call {
    return { id: ++this.#callCount, lines };
  }

  /** Attributes what `work` records synchronously to a call. */
  during<T>(call: Call | undefined, work: () => T): T {
    const outer = this.#call;
    this.#call = call;
    try {
      return work();
    } finally {
      this.#call = outer;
    }
  }

  /** Attributes work that runs later to the current call. */
  bind<T>(work: () => T): () => T {
    const call = this.#call;
    return () => this.during(call, work);
  }

  /** A request reaches the API server, which serves no other in this instant. */
  serve(call: Call | undefined): void {
    this.#request = { time: this.#clock.now(), call };
  }

  #servedCall(): Call | undefined {
    return this.#request?.time === this.#clock.now() ? this.#request.call : undefined;
  }

  /** Records an event outside the API. A read is shown only among all messages. A change is the user's. */
  note(component: string, what: string | ProcessIntent, kind?: 'fault' | 'read' | 'change'): void {
    const intent: Intent = typeof what === 'string' ? { type: 'text', text: what } : what;
    this.traceOf(component).record({ gate: 'process', intents: [intent], ...(kind && { detail: { [kind]: true } }) });
  }

  /** Records the external service's state from the latest event on. */
  external(title: string, lines: string[]): void {
    this.#external.push({ seq: this.#events.length, title, lines });
  }

  violation(message: string, culprit?: Culprit, call?: Call): void {
    this.#culprit = culprit;
    this.during(call, () => this.note('checker', `reports: ${message}`));
    this.#violationSeq = this.#events.length;
  }

  change(change: Change): void {
    this.#changes.push(change);
  }

  print(replica: string, text: string): void {
    if (this.#log.length < maxLogLines)
      this.#log.push({ seq: this.#events.length, replica, text: String(text).slice(0, maxLineLength) });
  }

  result(): Replay {
    const commits = new Map<number, number>();
    for (const { gate, subject, seq } of this.#events)
      if (gate === 'committed') commits.set(Number(subject?.resourceVersion), seq);
    let seq = 0;
    const changes = this.#changes.map(({ object, gone, revision }) => {
      seq = commits.get(revision) ?? seq;
      const metadata = { ...object.metadata, resourceVersion: String(revision) };
      return { seq, object: { ...object, metadata }, deleted: gone };
    });
    const violationSeq = this.#violationSeq;
    const events = [...this.#events];
    return {
      start: this.#start,
      events,
      changes,
      external: [...this.#external],
      log: [...this.#log],
      calls: { ...this.#calls },
      replicas: new Set(events.map(({ component }) => component).filter(isReplica)).size,
      ...(violationSeq && { violationSeq, culprit: this.#culprit }),
    };
  }
}
