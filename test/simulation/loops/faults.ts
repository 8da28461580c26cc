// Random faults for the built-in controllers' writes and watches. Writes to Leases are spared.

import { pick, type Random } from '../../../src/base/env/random.ts';
import type { FaultPolicy, Incarnation, WriteFault } from '../../../src/experiments/assignments/simulation/wire.ts';

const writeFaults = ['error', 'lostResponse', 'delay', 'conflict'] as const;
const watchFaults = ['stalledWatch', 'stalledWatch', 'repeatedEvent', 'brokenWatch', 'expiredWatch'] as const;

export class RandomFaults implements FaultPolicy {
  /** Fault probabilities per write and watch event, and the write numbers at which the writer is killed. */
  chances: { write: number; watch: number; killAt: readonly number[] } | undefined;
  /** The attempted writes. */
  readonly writes: string[] = [];
  readonly #random: Random;
  readonly #note: (text: string) => void;

  constructor(random: Random, note: (text: string) => void) {
    this.#random = random;
    this.#note = note;
  }

  write(incarnation: Incarnation, method: string, path: string): WriteFault | undefined {
    if (path.includes('/leases')) return undefined;
    const number = this.writes.push(`${method} ${path}`);
    let fault: WriteFault['fault'] | undefined;
    if (this.chances?.killAt.includes(number)) fault = this.#chance(0.5) ? 'crashAfter' : 'crashBefore';
    else if (this.#chance(this.chances?.write)) fault = pick(this.#random, writeFaults);
    if (!fault || (fault === 'conflict' && method !== 'PUT')) return undefined;
    this.#note(`${fault} ${method} ${path} (${incarnation.name})`);
    return { fault };
  }

  watch(incarnation: Incarnation, path: string) {
    if (!this.#chance(this.chances?.watch)) return undefined;
    const fault = pick(this.#random, watchFaults);
    const lag = fault === 'repeatedEvent' ? 2 : 6000 * this.#random.next();
    this.#note(`${fault} of ${path} (${incarnation.name}, ${Math.round(lag)} ms)`);
    return { fault, lag };
  }

  #chance(of = 0): boolean {
    return this.#random.next() < of;
  }
}
