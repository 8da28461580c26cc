// Cryptographic randomness for real-time processes, fetched in bulk because each call is expensive.

import type { Random } from './random.ts';

const pool = new Uint32Array(1024);
let used = pool.length;

export const systemRandom: Random = {
  next: () => {
    if (used >= pool.length) {
      crypto.getRandomValues(pool);
      used = 0;
    }
    const high = pool[used] as number;
    const low = pool[used + 1] as number;
    // Erase values once they are used.
    pool[used++] = 0;
    pool[used++] = 0;
    // 27 bits of `high` and 26 bits of `low` make the 53 bits of a float's significand.
    return ((high >>> 5) * 2 ** 26 + (low >>> 6)) / 2 ** 53;
  },
};
