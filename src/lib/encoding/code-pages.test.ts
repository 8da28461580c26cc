import { expect, test } from 'vitest';
import { readCodePage } from './code-pages.ts';

const bytes = (text: string) => Uint8Array.from(text, (char) => char.charCodeAt(0));

test('defaults to Windows-1252 unless the languages imply another code page', () => {
  const grüße = bytes('# Gr\xfc\xdfe\nkind: Pod\n');
  expect(readCodePage(grüße, ['de-DE', 'en'])).toEqual({ text: '# Grüße\nkind: Pod\n', encoding: 'windows-1252' });
  expect(readCodePage(bytes('# \xcf\xf0\xe8\xe2\xe5\xf2'), ['ru-RU', 'en']).text).toBe('# Привет');
  expect(readCodePage(bytes('# \xb1\xe6'), ['pl']).text).toBe('# ±ć');
  expect(readCodePage(bytes('# \xc4\xe3\xba\xc3'), ['zh-CN']).text).toBe('# 你好');
  expect(readCodePage(bytes('# \xbe\xc8\xb3\xe7'), ['en', 'ko']).text).toBe('# 안녕');
});

test('detects Japanese by its kana', () => {
  expect(readCodePage(bytes('# \x82\xb1\x82\xf1\x82\xc9\x82\xbf\x82\xcd'), ['en'])).toEqual({
    text: '# こんにちは',
    encoding: 'shift_jis',
  });
  expect(readCodePage(bytes('# \xa4\xb3\xa4\xf3\xa4\xcb\xa4\xc1\xa4\xcf'), ['en']).encoding).toBe('euc-jp');
});
