// A bounded first-in, first-out queue of requests that wait for capacity. Upstream: pkg/queue/breaker.go.

import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { HttpError } from '../../../base/lib/http/message.ts';

export class Breaker<Slot> {
  readonly #depth: number;
  readonly #reserve: () => Slot | undefined;
  readonly #waiting = new Set<(slot: Slot) => void>();

  /** @param reserve takes a unit of capacity if one is free */
  constructor(depth: number, reserve: () => Slot | undefined) {
    this.#depth = depth;
    this.#reserve = reserve;
  }

  get queued(): number {
    return this.#waiting.size;
  }

  /** Rejects with a 503 if the queue is full, and with the signal's reason if it aborts first. */
  acquire(signal: AbortSignal): Promise<Slot> {
    return new Promise((resolve, reject) => {
      signal.throwIfAborted();
      if (this.#waiting.size >= this.#depth) throw new HttpError(503, 'pending request queue full');
      const admit = (slot: Slot) => {
        unsubscribe();
        resolve(slot);
      };
      const unsubscribe = onAbort(signal, () => {
        this.#waiting.delete(admit);
        reject(signal.reason);
      });
      this.#waiting.add(admit);
      this.dispatch();
    });
  }

  /** Admits waiting requests. Call it whenever capacity becomes free. */
  dispatch(): void {
    for (const admit of this.#waiting) {
      const slot = this.#reserve();
      if (slot === undefined) return;
      this.#waiting.delete(admit);
      admit(slot);
    }
  }
}
