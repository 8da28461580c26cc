import { expect, it } from 'vitest';
import { madeFrom } from '../src/base/lib/tls/mbedtls/program.ts';
import { sourceHash } from './mbedtls.ts';

it('Mbed TLS was compiled from the current binding and configuration (if not: node scripts/mbedtls.ts)', () => {
  expect(madeFrom).toBe(sourceHash());
});
