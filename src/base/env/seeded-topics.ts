// Seeded randomness that does not depend on how processes interleave: each topic ("names that begin with web-") has its
// own sequence.
//
// Invariant: `next` is not seeded, so tokens and UIDs stay unpredictable.

import { crc32 } from '../lib/encoding/checksum.ts';
import { type Random, seededRandom } from './random.ts';

/** Topics beyond this number are not seeded. */
const maxTopics = 20_000;

export function withSeed(random: Random, seed: string): Random {
  const encoder = new TextEncoder();
  const topics = new Map<string, Random>();
  return {
    next: () => random.next(),
    about(topic) {
      if (!topics.has(topic) && topics.size < maxTopics)
        topics.set(topic, seededRandom(crc32(encoder.encode(`${seed} ${topic}`))));
      return topics.get(topic) ?? random;
    },
  };
}
