import { createMultibyteEncoder } from '@exodus/bytes/multi-byte.js';
import { createSinglebyteEncoder } from '@exodus/bytes/single-byte.js';
import { expect, test } from 'vitest';
import { decodeDocument } from './document.ts';

const manifest = 'kind: ConfigMap\nmetadata:\n  name: café\n';
const onWindows = (text: string) => text.replaceAll('\n', '\r\n');
const marked = `\ufeff${onWindows(manifest)}`;

test.each([
  ['UTF-8', Buffer.from(manifest)],
  ['UTF-8 with a byte order mark', Buffer.from(marked)],
  ['UTF-16 from PowerShell', Buffer.from(marked, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(marked, 'utf16le').swap16()],
])('reads %s without guessing', async (_name, bytes) => {
  expect(await decodeDocument(bytes)).toEqual({ text: manifest });
});

test.each([
  ['windows-1252', 'Hélène Lefèvre,François Martin,Zoé Dubois,Jérôme d’Arc'],
  ['windows-1252', 'José Muñoz,Seán O’Brien,Jürgen Müller,Hélène Lefèvre'],
  ['windows-1252', 'Lucía Núñez,Martín Sánchez,Begoña García,Adrián Ibáñez'],
  ['windows-1252', 'Anaïs Lemaître,Loïc Rivière,Maëlle Petit'],
  ['windows-1252', 'João Gonçalves,Inês Simões'],
  ['windows-1252', 'Søren Kjær,Åse Møller'],
  ['windows-1251', 'Иван Петров,Анна Смирнова,Сергей Кузнецов'],
  [
    'windows-1254',
    'Ayşe Yılmaz,Mehmet Öztürk,Çağla Şahin,İbrahim Doğan,Elif Kaya,Gökhan Aydın,Barış Çelik,Şule Yıldız',
  ],
  ['windows-874', 'สมชาย ใจดี,สุดา รักเรียน,ประเสริฐ วงศ์ไทย'],
  ['shift_jis', '山田 太郎,佐藤 花子,鈴木 一郎,高橋 美咲'],
  ['gb18030', '王伟,李娜,张敏,刘洋,陈静,杨秀英'],
  ['euc-kr', '김민준,이서연,박지훈,최수빈'],
])('reads a short roster in %s', async (codePage, names) => {
  const text = `Name,ID\n${names.replaceAll(',', ',1\n')},1\n`;
  const encode = codePage.startsWith('windows') ? createSinglebyteEncoder(codePage) : createMultibyteEncoder(codePage);
  expect(await decodeDocument(encode(onWindows(text)))).toEqual({ text, codePage });
});

test.each(['\x89PNG\r\n\x1a\n\0\0\0\r', '%PDF-1.4\n%\xe2\xe3\n'])('%j is not text', async (start) => {
  expect(await decodeDocument(Buffer.from(start, 'latin1'))).toBeUndefined();
});
