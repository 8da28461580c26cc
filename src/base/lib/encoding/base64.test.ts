import { expect, test } from 'vitest';
import { base64OfBytes, bytesOfBase64, bytesOfBase64Url, textOfBase64 } from './base64.ts';

test('base64 as bytes and as text', () => {
  expect([...bytesOfBase64('AP8=')]).toEqual([0, 255]);
  expect(textOfBase64('w6ZvbA==')).toBe('æol');
  expect([...bytesOfBase64Url('-_8')]).toEqual([251, 255]);
  expect(() => bytesOfBase64('*')).toThrow();
});

test('encodes and decodes more bytes than a call takes as arguments', () => {
  const bytes = Buffer.from(Uint8Array.from({ length: 300_001 }, (_, i) => i % 257));
  expect(base64OfBytes(bytes)).toBe(bytes.toString('base64'));
  expect(bytes.equals(bytesOfBase64(bytes.toString('base64')))).toBe(true);
});
