import { expect, test } from 'vitest';
import { encryptionOf, maxShownBytes, objectKeyOf, rawText, secretData, valueChanges } from './values.ts';

test('shows text as text, binary data as a hex dump, and only the start of a huge value', () => {
  expect(rawText('caf\xc3\xa9\n')).toBe('café\n');
  expect(rawText('k8s\0\n\xffab')).toBe('0000  6b 38 73 00 0a ff 61 62  k8s...ab');
  expect(rawText('x'.repeat(1_500_000))).toHaveLength(maxShownBytes);
});

test('compares objects by field and other values by byte', () => {
  expect(valueChanges('{"a":{"b":1}}', '{"a":{"b":2}}')).toEqual([{ path: 'a.b', before: 1, after: 2 }]);
  expect(valueChanges('ab\0cd', 'ab\xffcd')).toEqual([{ path: 'from byte 2', before: '\\x00', after: '\\xff' }]);
  expect(valueChanges('aa', 'aaa')).toEqual([{ path: 'from byte 2', before: '', after: 'a' }]);
});

test('tolerates values that the API server did not write', () => {
  expect(secretData('{"data":{"a":"aGk=","b":"%"}}')).toEqual([['a', 'hi']]);
  expect(objectKeyOf('{"kind":1,"metadata":null}')).toBeUndefined();
});

test('reads the provider and key from the prefix of an encrypted value', () => {
  const prefix = 'k8s:enc:aescbc:v1:key1:';
  expect(encryptionOf(`${prefix}\xff:\0`)).toEqual({ prefix, provider: 'aescbc', key: 'key1' });
  expect(encryptionOf(`{"note":"${prefix}"}`)).toBeUndefined();
});
