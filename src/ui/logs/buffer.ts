// A bounded buffer of log lines and Events from many sources, merged by time.

import type { ObjectKey } from '../state/kube.ts';

/** A container, or an object that has Events. */
export interface Source {
  id: string;
  object: ObjectKey;
  container?: string | undefined;
  node?: string | undefined;
}

export interface Entry {
  id: number;
  source: Source;
  /** Cluster milliseconds. */
  time: number;
  /** A `note` is written by the viewer: a container's exit, or a gap in its log. */
  type: 'line' | 'note' | 'Normal' | 'Warning';
  text: string;
}

export interface Filter {
  text: string;
  pod: string;
  container: string;
}

export const maxEntries = 5000;
export const maxLineLength = 2000;
/** A source with more entries than this loses its own first, so that it cannot evict the lines of quiet ones. */
const fairShare = 250;

export class LogBuffer {
  dropped = 0;
  readonly #entries = new Map<string, Entry[]>();
  readonly #onChange: () => void;
  #added = 0;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  add(source: Source, time: number, type: Entry['type'], text: string): void {
    const entries = this.#entries.get(source.id) ?? [];
    this.#entries.set(source.id, entries);
    if (text.length > maxLineLength) text = `${text.slice(0, maxLineLength)}… [truncated]`;
    entries.push({ id: this.#added++, source, time, type, text });
    if (this.#added - this.dropped > maxEntries) this.#evict();
    this.#onChange();
  }

  has(source: Source): boolean {
    return this.#entries.has(source.id);
  }

  get sources(): Source[] {
    return [...this.#entries.values()].map((entries) => entries[0]!.source);
  }

  /** The matching entries up to a time, oldest first. Narrowing to a container keeps Events that name no container. */
  select({ text, pod, container }: Filter, until = Number.POSITIVE_INFINITY): Entry[] {
    const wanted = text.toLowerCase();
    return [...this.#entries.values()]
      .filter((entries) => {
        const { source } = entries[0]!;
        const matchesPod = !pod || (source.object.kind === 'Pod' && source.object.name === pod);
        const matchesContainer = !container || source.container === undefined || source.container === container;
        return matchesPod && matchesContainer;
      })
      .flat()
      .filter((entry) => entry.time <= until && (!wanted || entry.text.toLowerCase().includes(wanted)))
      .sort((a, b) => a.time - b.time || a.id - b.id);
  }

  #evict(): void {
    const all = [...this.#entries.values()];
    const largest = all.reduce((a, b) => (b.length > a.length ? b : a));
    const oldest = () => all.reduce((a, b) => (b[0]!.time < a[0]!.time ? b : a));
    const victim = largest.length > fairShare ? largest : oldest();
    const { source } = victim.shift()!;
    if (victim.length === 0) this.#entries.delete(source.id);
    this.dropped++;
  }
}
