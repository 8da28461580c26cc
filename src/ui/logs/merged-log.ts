// Follows the containers of a changing set of pods, and collects Events, into one buffer.

import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import { timeOfEvent } from '../../explain/cluster-reader.ts';
import { containerOf, countOf } from '../../explain/narrate/event-group.ts';
import type { ContainerStatus, CoreV1Event, Pod } from '../../kubernetes/api/generated/types.ts';
import { later } from '../state/page-time.ts';
import { LogBuffer } from './buffer.ts';
import { ContainerReader, type Fetch } from './container-reader.ts';

export const maxStreams = 20;
/** How long a deleted pod's stream may deliver its last lines, in ms. */
const drainMs = 1000;
/** The offset of the last microsecond within a second. */
const endOfSecondMs = 999.999;

const statusesOf = ({ status }: Pod): ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
  ...(status?.ephemeralContainerStatuses ?? []),
];

export class MergedLog {
  readonly buffer: LogBuffer;
  /** The number of containers that wait for a free stream. */
  queued = 0;
  readonly #fetch: Fetch;
  readonly #onChange: () => void;
  readonly #readers = new Map<string, ContainerReader>();
  readonly #streams = new Map<ContainerReader, AbortController>();
  #wanted = new Map<ContainerReader, ContainerStatus>();
  #eventTimes = new Map<string | undefined, number>();
  /** While the cluster is paused, the readers that have had their one read. Polling would run the nodes. */
  #readWhilePaused: Set<ContainerReader> | undefined;

  constructor(fetch: Fetch, onChange: () => void) {
    this.#fetch = fetch;
    this.#onChange = onChange;
    this.buffer = new LogBuffer(onChange);
  }

  get problems(): string[] {
    const problems = new Set<string>();
    for (const { problem } of this.#wanted.keys()) {
      if (problem) problems.add(problem);
    }
    return [...problems];
  }

  /** Follows these pods from now on: all their containers, or the named one. */
  follow(pods: readonly Pod[], { container = '', paused = false } = {}): void {
    if (paused) this.#readWhilePaused ??= new Set(this.#streams.keys());
    else this.#readWhilePaused = undefined;

    const before = this.#wanted;
    this.#wanted = new Map();
    for (const pod of pods) {
      for (const status of statusesOf(pod)) {
        if (!container || status.name === container) this.#wanted.set(this.#readerOf(pod, status.name), status);
      }
    }

    for (const [id, reader] of this.#readers) {
      if (this.#wanted.has(reader)) continue;
      if (before.has(reader)) {
        later(drainMs, () => {
          if (!this.#wanted.has(reader)) this.#streams.get(reader)?.abort();
        });
      }
      if (!this.#streams.has(reader) && !this.buffer.has(reader.source)) this.#readers.delete(id);
    }
    this.#startStreams();
  }

  /** Adds the new occurrences of those Events that `covers` accepts. `all` is the cluster's current list. */
  addEvents(all: readonly CoreV1Event[], covers: (event: CoreV1Event) => boolean): void {
    const before = this.#eventTimes;
    const events = all.filter((event) => before.has(event.metadata.uid) || covers(event));
    this.#eventTimes = new Map(events.map((event) => [event.metadata.uid, timeOfEvent(event)]));
    const added = events.filter((event) => before.get(event.metadata.uid) !== timeOfEvent(event));
    // Event times have a precision of seconds, so the order of writes breaks ties.
    const revisionOf = ({ metadata }: CoreV1Event) => Number(metadata.resourceVersion);
    added.sort((a, b) => timeOfEvent(a) - timeOfEvent(b) || revisionOf(a) - revisionOf(b));

    for (const event of added) {
      const { namespace, name = '' } = event.involvedObject;
      const object = { kind: qualifiedKind(event.involvedObject), namespace, name };
      const container = containerOf(event);
      const source = { id: `${object.kind}/${name}/${container}`, object, container, node: event.source?.host };
      const repeats = countOf(event) > 1 ? ` (x${countOf(event)})` : '';
      const text = `${event.reason}${repeats}: ${event.message ?? ''}`;
      const type = event.type === 'Warning' ? 'Warning' : 'Normal';
      // A restart backoff follows the container's last lines, which are usually from the same second.
      const offset = type === 'Warning' && event.reason === 'BackOff' ? endOfSecondMs : 0;
      this.buffer.add(source, timeOfEvent(event) + offset, type, text);
    }
  }

  close(): void {
    this.#wanted.clear();
    for (const stream of this.#streams.values()) stream.abort();
  }

  #readerOf({ metadata: { uid, namespace, name }, spec }: Pod, container: string): ContainerReader {
    const id = `${uid}/${container}`;
    const source = { id, object: { kind: 'Pod', namespace, name }, container, node: spec.nodeName };
    const reader = this.#readers.get(id) ?? new ContainerReader(source, this.#fetch, this.buffer, this.#onChange);
    this.#readers.set(id, reader);
    return reader;
  }

  #startStreams(): void {
    const due = [...this.#wanted].filter(
      ([reader, status]) =>
        !this.#streams.has(reader) && !this.#readWhilePaused?.has(reader) && reader.hasUnread(status),
    );
    const freeStreams = maxStreams - this.#streams.size;
    const starting = due.splice(0, freeStreams);
    for (const [reader, status] of starting) {
      const stream = new AbortController();
      this.#streams.set(reader, stream);
      this.#readWhilePaused?.add(reader);
      void reader.read(status, stream.signal).then(() => {
        stream.abort();
        this.#streams.delete(reader);
        this.#startStreams();
      });
    }
    this.queued = due.length;
    this.#onChange();
  }
}
