import { expect, test } from 'vitest';
import { decodeText } from './text.ts';

const manifest = 'kind: ConfigMap\nmetadata:\n  name: café\n';

const utf16 = (text: string, big: boolean, mark: boolean): Uint8Array => {
  const codes = [...(mark ? '\ufeff' : ''), ...text].map((char) => char.charCodeAt(0));
  return Uint8Array.from(codes.flatMap((code) => (big ? [code >> 8, code & 255] : [code & 255, code >> 8])));
};
const utf8 = (text: string) => new TextEncoder().encode(text);

test.each([
  ['UTF-8', utf8(manifest), 'utf-8'],
  ['UTF-8 with a mark', utf8(`\ufeff${manifest}`), 'utf-8'],
  ['Windows line ends', utf8(manifest.replaceAll('\n', '\r\n')), 'utf-8'],
  ['PowerShell: UTF-16 with a mark', utf16(manifest.replaceAll('\n', '\r\n'), false, true), 'utf-16le'],
  ['UTF-16 without one', utf16(manifest, false, false), 'utf-16le'],
  ['big-endian', utf16(manifest, true, true), 'utf-16be'],
  ['big-endian without a mark', utf16(manifest, true, false), 'utf-16be'],
  ['Windows-1252', Uint8Array.from([...manifest].map((char) => char.charCodeAt(0))), 'windows-1252'],
])('%s', (_name, bytes, encoding) => {
  expect(decodeText(bytes)).toEqual({ text: manifest, encoding, binary: false });
});

test('detects binary data', () => {
  expect(decodeText(Uint8Array.from([0x89, 0x50, 0x4e, 0x47, 13, 10, 26, 10, 0, 0, 0, 13])).binary).toBe(true);
  expect(decodeText(new Uint8Array()).text).toBe('');
});
