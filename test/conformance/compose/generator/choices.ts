// The random decisions from which a project is generated.

import { pick, type Random, randomInt, shuffled } from '../../../../src/base/env/random.ts';

export class Choices {
  readonly random: Random;
  /** How many more invalid values the project may get. One at most, so that an error has a single cause. */
  private mistakesLeft: number;

  constructor(random: Random, mayHaveMistake: boolean) {
    this.random = random;
    this.mistakesLeft = mayHaveMistake ? 1 : 0;
  }

  chance(probability: number): boolean {
    return this.random.next() < probability;
  }

  between(least: number, most: number): number {
    return least + randomInt(this.random, most - least + 1);
  }

  of<T>(...items: T[]): T {
    return pick(this.random, items);
  }

  /** Calls one of the functions. */
  from<T>(...makers: (() => T)[]): T {
    return pick(this.random, makers)();
  }

  /** At least one and at most `most` different items. */
  some<T>(items: readonly T[], most: number): T[] {
    return shuffled(this.random, items).slice(0, this.between(1, most));
  }

  /** Calls `make` at least once and at most `most` times. */
  several<T>(most: number, make: () => T): T[] {
    return Array.from({ length: this.between(1, most) }, make);
  }

  makesMistake(probability = 0.1): boolean {
    if (this.mistakesLeft === 0 || !this.chance(probability)) return false;
    this.mistakesLeft--;
    return true;
  }

  /** `usual`, or sometimes one of the values that the specification forbids or discourages. */
  orMistake<T, U>(usual: T, ...mistakes: U[]): T | U {
    return this.makesMistake() ? this.of(...mistakes) : usual;
  }
}
