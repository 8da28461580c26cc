import { fullOnly, releaseOnly, sampleSeed, skipIf } from '../../src/base/lib/testing/skip.ts';

const seedsChosen = Boolean(process.env['DRYDOCK_SEEDS']);

function reasonToSkip(index: number): string | undefined {
  if (seedsChosen) return undefined;
  if (index < 2) return fullOnly;
  return sampleSeed !== undefined && (index + sampleSeed) % 3 !== 0 ? 'runs with --exhaustive' : releaseOnly;
}

/**
 * `test` for the batch of seeds with this index. The full tier runs the first two batches, and the release tier a
 * third of the others. A choice of seeds runs them all.
 */
export const testBatch = (index: number) => skipIf(reasonToSkip(index)).test;
