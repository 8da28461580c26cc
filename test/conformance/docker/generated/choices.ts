// Seeded choices for the generators in this folder.

import { pick, type Random, randomInt } from '../../../../src/base/env/random.ts';

export class Choices {
  private readonly random: Random;

  constructor(random: Random) {
    this.random = random;
  }

  chance(probability: number): boolean {
    return this.random.next() < probability;
  }

  oneOf<T>(...items: T[]): T {
    return pick(this.random, items);
  }

  /** One of `usual`, or with a low probability one of `rare`. */
  mostly<T>(usual: T[], rare: T[], probability = 0.04): T {
    return pick(this.random, this.chance(probability) ? rare : usual);
  }

  /** Between 1 and `max` results of `make`. */
  some<T>(max: number, make: (index: number) => T): T[] {
    return Array.from({ length: 1 + randomInt(this.random, max) }, (_, index) => make(index));
  }
}
