// Uses a container's CPU time and memory on behalf of its requests.

import { type Cancel, sleep } from '../../base/env/clock.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';

/** Shorter computations are batched, because each `consume` call costs several milliseconds itself. */
const minCpuMilliseconds = 20;
/** Like a garbage-collected runtime, the heap returns memory only after it has been unused for a while. */
const heapRetentionMs = 60_000;

interface Segment {
  start: number;
  end: number;
  allocated: Promise<void> | undefined;
  freed: AbortController;
  cancelExpiry?: Cancel;
}

export class ResourceUsage {
  readonly #host: Pick<ContainerHost, 'consume' | 'clock'>;
  readonly #heap: Segment[] = [];
  #pendingCpu = 0;

  constructor(host: Pick<ContainerHost, 'consume' | 'clock'>) {
    this.#host = host;
  }

  async compute(milliseconds: number, signal: AbortSignal): Promise<void> {
    if (!this.#host.consume) return sleep(this.#host.clock, milliseconds, signal);
    this.#pendingCpu += milliseconds;
    if (this.#pendingCpu < minCpuMilliseconds) return;
    const cpuMilliseconds = this.#pendingCpu;
    this.#pendingCpu = 0;
    const finished = new AbortController();
    const unsubscribe = onAbort(signal, () => finished.abort());
    try {
      await this.#host.consume({ cpuMilliseconds, memoryBytes: 0 }, finished.signal);
    } finally {
      unsubscribe();
      finished.abort();
    }
  }

  /** A short-lived allocation: the heap grows to hold it, and later allocations reuse the space. */
  async allocate(bytes: number): Promise<void> {
    const size = this.#heap.at(-1)?.end ?? 0;
    if (bytes > size) {
      const freed = new AbortController();
      const allocated = this.#host.consume?.({ cpuMilliseconds: 0, memoryBytes: bytes - size }, freed.signal);
      const segment = { start: size, end: bytes, allocated, freed };
      this.#heap.push(segment);
      allocated?.catch(() => this.#freeFrom(segment));
    }
    const used = this.#heap.filter(({ start }) => start < bytes);
    for (const segment of used) {
      segment.cancelExpiry?.();
      segment.cancelExpiry = this.#host.clock.after(heapRetentionMs, () => this.#freeFrom(segment));
    }
    await Promise.all(used.map(({ allocated }) => allocated));
  }

  #freeFrom(segment: Segment): void {
    while (this.#heap.includes(segment)) this.#heap.pop()?.freed.abort();
  }
}
