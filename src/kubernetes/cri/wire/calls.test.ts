import { expect, test } from 'vitest';
import { decodeValue, encodeValue } from './calls.ts';

test.each([Uint8Array.of(0, 255), Buffer.of(0, 255)])('bytes cross the wire as bytes: %o', (content) => {
  expect(decodeValue(encodeValue({ content }))).toEqual({ content: Uint8Array.of(0, 255) });
  expect(decodeValue(encodeValue(content))).toEqual(Uint8Array.of(0, 255));
});
