// The stream of updates for one viewer.
//
// Invariant: nothing queues up for a viewer that does not read. Each update is made when it is pulled, from the present
// state and from the viewer's position in the trace log, which may meanwhile have dropped some of its events.

import type { Cluster } from '../cluster.ts';
import type { ClusterUpdate, GateNotice, SharedParts } from './protocol.ts';

const maxEventsPerUpdate = 500;
const encoder = new TextEncoder();

export class UpdateStream {
  readonly body: ReadableStream<Uint8Array>;
  readonly #cluster: Pick<Cluster, 'clock' | 'trace'>;
  readonly #run: string;
  readonly #readers = new Map<keyof SharedParts, () => unknown>();
  readonly #changed = new Set<keyof SharedParts>();
  readonly #notices: GateNotice[] = [];
  readonly #endOfBacklog: number;
  #sentSeq: number;
  #isDue = true;
  #wake = () => {};

  /** It begins with the events that follow `sentSeq`. */
  constructor(cluster: Pick<Cluster, 'clock' | 'trace'>, run: string, sentSeq: number) {
    this.#cluster = cluster;
    this.#run = run;
    this.#sentSeq = sentSeq;
    this.#endOfBacklog = cluster.trace.lastSeq;
    this.body = new ReadableStream(
      {
        pull: async (controller) => {
          if (!this.#isDue) await new Promise<void>((resolve) => (this.#wake = resolve));
          controller.enqueue(encoder.encode(`${JSON.stringify(this.#next())}\n`));
        },
      },
      { highWaterMark: 0 },
    );
  }

  /** Gives the viewer a part, now and whenever `send` names it. */
  share<Name extends keyof SharedParts>(name: Name, read: () => SharedParts[Name]): void {
    this.#readers.set(name, read);
    this.send(name);
  }

  /** Sends an update with the new events and these parts. */
  send(...changed: (keyof SharedParts)[]): void {
    for (const name of changed) this.#changed.add(name);
    this.#isDue = true;
    this.#wake();
  }

  notify(notice: GateNotice): void {
    this.#notices.push(notice);
    this.send();
  }

  #next(): ClusterUpdate {
    const { clock, trace } = this.#cluster;
    const events = trace.eventsAfter(this.#sentSeq, maxEventsPerUpdate);
    this.#sentSeq = events.at(-1)?.seq ?? trace.lastSeq;
    this.#isDue = this.#sentSeq < trace.lastSeq;
    // Every change of a fault leaves such an event.
    if (events.some(({ gate }) => gate === 'process')) this.#changed.add('faults');
    const parts = Object.fromEntries([...this.#changed].map((name) => [name, this.#readers.get(name)?.()]));
    this.#changed.clear();
    const hasBacklog = this.#sentSeq < this.#endOfBacklog;
    return { ...parts, run: this.#run, now: clock.now(), events, hasBacklog, notices: this.#notices.splice(0) };
  }
}
