import { expect, test, vi } from 'vitest';

/** The word "plain". */
const frame = Buffer.from('KLUv/QRYKQAAcGxhaW4auZnn', 'base64');

test('a decoder enforces the size limit, and still works after an error', async () => {
  const { createZstdDecoder } = await import('./zstd.ts');
  const decode = await createZstdDecoder();
  expect(() => decode(frame, 4)).toThrow('invalid zstd data');
  expect(new TextDecoder().decode(decode(frame, 5))).toBe('plain');
});

test('works after another test has reset the modules', async () => {
  vi.resetModules();
  const { createZstdDecoder } = await import('./zstd.ts');
  expect((await createZstdDecoder())(frame, 5)).toHaveLength(5);
});
