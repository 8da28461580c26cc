import { expect, test } from 'vitest';
import { bytesToUtf8, encodeParts, fromBase64, prefixRangeEnd, utf8ToBytes } from './bytes.ts';

test.each([0, 1, 199, 200, 5000, 1 << 16, (1 << 16) + 1])(
  'round-trips ASCII and non-ASCII text of %i characters',
  (length) => {
    const ascii = 'x'.repeat(length);
    expect(utf8ToBytes(ascii)).toBe(ascii);
    expect(bytesToUtf8(ascii)).toBe(ascii);
    for (const odd of ['ä', '€', '\u{1f600}']) {
      const bytes = utf8ToBytes(ascii + odd);
      expect(bytes.length).toBe(length + new TextEncoder().encode(odd).length);
      expect(/^[\x00-\xff]*$/.test(bytes)).toBe(true);
      expect(bytesToUtf8(bytes)).toBe(ascii + odd);
      expect(bytesToUtf8(utf8ToBytes(odd + ascii))).toBe(odd + ascii);
    }
  },
);

test('decodes invalid UTF-8 as the replacement character', () => {
  expect(bytesToUtf8('a\xff')).toBe('a\ufffd');
});

test('encodeParts concatenates parts after the offset', () => {
  for (const parts of [[], ['abc', '', 'd'], ['a', 'ä\xff'], ['名前', 'x\u{1f600}'], ['x'.repeat(100_000), 'é']]) {
    const bytes = encodeParts(parts, 4);
    expect([...bytes.subarray(0, 4)]).toEqual([0, 0, 0, 0]);
    expect(new TextDecoder().decode(bytes.subarray(4))).toBe(parts.join(''));
  }
});

test('decodes base64 as Go does', () => {
  expect(fromBase64(btoa('\x00\xff'))).toBe('\x00\xff');
  expect(fromBase64('YW\nJj')).toBe('abc');
  expect(fromBase64('YWJ')).toBeUndefined();
  expect(fromBase64('YW_j')).toBeUndefined();
});

test('computes the range end of a prefix', () => {
  expect(prefixRangeEnd('a')).toBe('b');
  expect(prefixRangeEnd('a\xff')).toBe('b');
  expect(prefixRangeEnd('\xff\xff')).toBe('\0');
});
