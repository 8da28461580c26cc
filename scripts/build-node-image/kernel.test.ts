import { expect, it } from 'vitest';
import { kernelFacts, kernelHashes } from './kernel.mjs';

it('the kernel under version control was compiled with the configuration beside it (if not: node scripts/build-kernel.mjs)', () => {
  const { config, bzImage } = kernelFacts();
  expect({ config, bzImage }).toEqual(kernelHashes());
});
