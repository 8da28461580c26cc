// Bounds the programs that run at once. Further ones wait in order, and fail if none ends for a while, as in bash.

import { sleep } from '../../base/env/clock.ts';
import type { CommandContext } from '../command.ts';

const maxPrograms = 64;
const retryMs = 15_000;

export class Slots {
  readonly #waiting = new Set<AbortController>();
  #used = 0;
  #releases = 0;

  async acquire({ io, signal }: CommandContext): Promise<void> {
    if (this.#used < maxPrograms) {
      this.#used++;
      return;
    }
    const granted = new AbortController();
    const woken = signal ? AbortSignal.any([signal, granted.signal]) : granted.signal;
    this.#waiting.add(granted);
    // Keeps waiting for as long as some program ends in each period.
    let releasesBefore: number | undefined;
    while (releasesBefore !== this.#releases && !woken.aborted) {
      releasesBefore = this.#releases;
      await sleep(io.clock, retryMs, woken).catch(() => {});
    }
    const isStillWaiting = this.#waiting.delete(granted);
    if (isStillWaiting) throw new Error('fork: Resource temporarily unavailable');
  }

  release(): void {
    const [next] = this.#waiting;
    this.#releases++;
    if (next && this.#waiting.delete(next)) next.abort();
    else this.#used--;
  }
}
