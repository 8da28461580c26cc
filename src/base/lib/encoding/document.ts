// Decodes the files that users open in the page, such as rosters, lessons and the editor's files.

import type { DecodedText } from './code-pages.ts';
import { plainLines } from './text.ts';
import { decodeUnicode, isBinary } from './unicode.ts';

/** Undefined if the file is not text. */
export async function decodeDocument(bytes: Uint8Array): Promise<DecodedText | undefined> {
  if (isBinary(bytes)) return undefined;
  const text = decodeUnicode(bytes);
  if (text !== undefined) return { text: plainLines(text) };
  const { decodeCodePage } = await import('./code-pages.ts').catch((cause: unknown) => {
    throw new Error('The file is not UTF-8, and the encoding detector could not be downloaded. Save it as UTF-8.', {
      cause,
    });
  });
  return decodeCodePage(bytes);
}
