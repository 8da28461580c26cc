// Decides which faults occur in a run.
//
// Invariant: a fault is a function of the seed and its ID, which names a point of the run, such as the second write
// after the user's third action. Switching one off therefore changes no other draw.

import { type Random, seededRandom } from '../../base/env/random.ts';
import { fnvOffsetBasis, fnvPrime } from '../../base/lib/encoding/fnv.ts';
import type { Fault } from './protocol.ts';

/** The kinds that the engine injects. */
export const faultKinds = [
  'failed requests',
  'lost responses',
  'conflicts',
  'crashes',
  'stale caches',
  'a second replica',
] as const;
export type FaultKind = (typeof faultKinds)[number];

/** A fault that occurs in every run, if the stage has its kind. */
export interface ScriptedFault {
  kind: FaultKind | 'slow responses';
  /** Matches a request or a watch event, such as "replica-1 PUT pods/web-0" or "replica-1 WATCH pods". */
  at?: RegExp;
  /** The number of matches that pass first. */
  skip?: number;
  /** The number of matches that it affects. Defaults to 1. */
  times?: number;
  /** The duration of a stall or a slow response. */
  ms?: number;
}

export interface DrawnFault {
  scripted: ScriptedFault | undefined;
  /** The random source for the fault's parameters, such as a duration. */
  random: Random;
  /** Records it. `what` continues a sentence that starts with the component: "crashes after ...". */
  report(component: string, what: string): void;
}

/** An independent source for each topic of a seed. */
export function randomFor(seed: number, topic: string): Random {
  let hash = fnvOffsetBasis;
  for (const character of `${seed} ${topic}`) hash = Math.imul(hash ^ character.charCodeAt(0), fnvPrime);
  return seededRandom(hash);
}

export interface FaultOptions {
  seed: number;
  kinds: readonly string[];
  /** If given, only the faults with these IDs occur. */
  only: readonly string[] | undefined;
  elapsed(): number;
  record(component: string, what: string): void;
}

export class Faults {
  readonly injected: (Fault & { kind: string })[] = [];
  /** When the last scripted fault with a duration ends, in ms since the run started. */
  endsAt = 0;
  readonly #options: FaultOptions;
  readonly #counts = new Map<string, number>();
  #phase = 0;
  #active = false;
  #script: readonly ScriptedFault[] | undefined;

  constructor(options: FaultOptions) {
    this.#options = options;
  }

  /**
   * Switches faults on and restarts the numbering of points. Call it before each of the user's actions. With a script,
   * the phase has those faults and no random ones.
   */
  nextPhase(script?: readonly ScriptedFault[]): void {
    this.#script = script;
    this.#phase++;
    this.#active = true;
    this.#counts.clear();
  }

  /** No new faults occur until the next phase. */
  stop(): void {
    this.#active = false;
  }

  /** Counts an occurrence in this phase, starting at 1. */
  count(what: string): number {
    const count = (this.#counts.get(what) ?? 0) + 1;
    this.#counts.set(what, count);
    return count;
  }

  /**
   * The fault of this kind at a point, if one occurs. `point` must be unique within the phase. A script matches
   * `subject`.
   */
  draw(kind: FaultKind | (string & {}), point: string, chance: number, subject = point): DrawnFault | undefined {
    const { seed, kinds, only, elapsed, record } = this.#options;
    const id = `${this.#phase}/${point}/${kind}`;
    if (!this.#active || !kinds.includes(kind)) return undefined;
    const scripted = this.#scriptedAt(kind, subject);
    if (this.#script && !scripted) return undefined;
    if (only && !only.includes(id)) return undefined;
    const random = randomFor(seed, id);
    if (random.next() >= chance && !scripted) return undefined;
    if (scripted?.ms) this.endsAt = Math.max(this.endsAt, elapsed() + scripted.ms);
    const report = (component: string, what: string) => {
      this.injected.push({ id, kind, time: elapsed(), description: `${component} ${what}` });
      record(component, what);
    };
    return { scripted, random, report };
  }

  #scriptedAt(drawn: string, subject: string): ScriptedFault | undefined {
    return this.#script?.find(({ kind, at, skip = 0, times = 1 }, index) => {
      if (kind !== drawn) return false;
      if (at && !at.test(subject)) return false;
      const match = this.count(`scripted ${index}`);
      return match > skip && match <= skip + times;
    });
  }
}
