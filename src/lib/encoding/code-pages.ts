// Decodes legacy code pages. The bytes do not identify the code page, so it is inferred from the user's languages, as
// browsers do.

import { attempt } from '../errors.ts';

const byLanguage: readonly (readonly [languages: RegExp, encoding: string])[] = [
  [/^ja/, 'shift_jis'],
  [/^ko/, 'euc-kr'],
  [/^zh-(TW|HK|MO|Hant)/i, 'big5'],
  [/^zh/, 'gb18030'],
  [/^(ru|uk|be|bg|mk|sr|kk|ky|mn)/, 'windows-1251'],
  [/^(pl|cs|sk|hu|sl|hr|bs|ro|sq)/, 'windows-1250'],
  [/^el/, 'windows-1253'],
  [/^(tr|az)/, 'windows-1254'],
  [/^(he|iw)/, 'windows-1255'],
  [/^(ar|fa|ur)/, 'windows-1256'],
  [/^(et|lv|lt)/, 'windows-1257'],
  [/^th/, 'windows-874'],
  [/^vi/, 'windows-1258'],
];

function decode(bytes: Uint8Array, encoding: string): string | undefined {
  return attempt(() => new TextDecoder(encoding, { fatal: true }).decode(bytes));
}

const nonAsciiCharacter = /[^\x00-\x7f]/g;
const kanaCharacter = /[\u3041-\u30ff]/g;
const minKana = 2;

/** Detects Japanese regardless of the user's language: other code pages do not produce kana by chance. */
function decodeJapanese(bytes: Uint8Array): { text: string; encoding: string } | undefined {
  for (const encoding of ['shift_jis', 'euc-jp']) {
    const text = decode(bytes, encoding);
    const nonAscii = text?.match(nonAsciiCharacter)?.length ?? 0;
    const kana = text?.match(kanaCharacter)?.length ?? 0;
    const isOverOneFifthKana = kana > nonAscii / 5;
    if (text !== undefined && kana >= minKana && isOverOneFifthKana) return { text, encoding };
  }
  return undefined;
}

/** Decodes non-Unicode bytes, and returns the inferred encoding. */
export function readCodePage(bytes: Uint8Array, languages: readonly string[]): { text: string; encoding: string } {
  const found = decodeJapanese(bytes);
  if (found) return found;
  for (const language of languages) {
    const encoding = byLanguage.find(([pattern]) => pattern.test(language))?.[1];
    if (!encoding) continue;
    const text = decode(bytes, encoding);
    if (text) return { text, encoding };
  }
  return { text: new TextDecoder('windows-1252').decode(bytes), encoding: 'windows-1252' };
}
