// Seeds that the release tier draws for the differential tests, so that each run tries new inputs.

import { releaseOnly, sampleSeed } from './skip.ts';

/** The run's seed. An exhaustive run has none, and takes the number of the day. */
const run = sampleSeed ?? Math.floor(Date.now() / 86_400_000);

/** The first of `count` consecutive seeds that no other release run uses. Undefined in the other tiers. */
export const firstNewSeed = (count: number): number | undefined => (releaseOnly ? undefined : 10_000 + run * count);
