import { releaseOnly, skipIf } from '../../src/lib/testing/skip.ts';

const seedsChosen = Boolean(process.env['DRYDOCK_SEEDS'] || process.env['DRYDOCK_FROM']);

/** `test` for the batch of seeds with this index. All but the first two need the release tier or a choice of seeds. */
export const testBatch = (index: number) => skipIf(index >= 2 && !seedsChosen && releaseOnly).test;
