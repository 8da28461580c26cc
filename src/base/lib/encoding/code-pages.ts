// Decodes what Excel and Notepad save in the system's code page. The detector is 700 kB, so import this file lazily.

import { TextDecoder } from '@exodus/bytes/encoding-browser.js';
import { detect } from 'jschardet';
import { plainLines } from './text.ts';

export interface DecodedText {
  /** With "\n" line endings. */
  text: string;
  /** Set if the file is not Unicode. It is a guess, which can be wrong for a few words, so tell the user. */
  codePage?: string;
}

/**
 * Windows' code pages, except those that the detector often chooses for short Western text, such as a list of Spanish
 * names: the Central European, Baltic and Traditional Chinese ones.
 */
const detectEncodings = [
  ...['cp1251', 'cp1252', 'cp1253', 'cp1254', 'cp1255', 'cp1256', 'cp1258'],
  ...['cp874', 'cp932', 'cp949', 'gb18030'],
];

/** The Encoding Standard's labels, where the detector's names differ. */
const labels: Record<string, string> = { CP874: 'windows-874', CP932: 'shift_jis', CP949: 'euc-kr' };

/** Undefined if the file is not text. */
export function decodeCodePage(bytes: Uint8Array): DecodedText | undefined {
  const { encoding } = detect(bytes, { detectEncodings });
  if (!encoding) return undefined;
  const decoder = new TextDecoder(labels[encoding] ?? encoding);
  return { text: plainLines(decoder.decode(bytes)), codePage: decoder.encoding };
}
