// Bounds the programs that run at once. Further ones wait in order, and fail if none ends for a while, as in bash.

import { sleep } from '../../env/clock.ts';
import type { CommandContext } from '../command.ts';

const maxPrograms = 64;
const retryMs = 15_000;

export class Slots {
  readonly #waiting = new Set<AbortController>();
  #used = 0;
  #releases = 0;

  async acquire({ io, signal }: CommandContext): Promise<void> {
    if (this.#used < maxPrograms) return void this.#used++;
    const granted = new AbortController();
    const woken = signal ? AbortSignal.any([signal, granted.signal]) : granted.signal;
    this.#waiting.add(granted);
    for (let seen = -1; seen !== this.#releases && !woken.aborted; ) {
      seen = this.#releases;
      await sleep(io.clock, retryMs, woken).catch(() => {});
    }
    if (this.#waiting.delete(granted)) throw new Error('fork: Resource temporarily unavailable');
  }

  release(): void {
    const [next] = this.#waiting;
    this.#releases++;
    if (next && this.#waiting.delete(next)) next.abort();
    else this.#used--;
  }
}
