// Decodes files as kubectl and YAML parsers do: as UTF-8, unless a byte order mark says UTF-16, as PowerShell's ">" does.

import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-browser.js';
import { attempt } from '../errors.ts';
import { plainLines } from './text.ts';

const binarySampleLength = 10_000;
/** The control characters other than whitespace and escape. */
const binaryCharacter = /[\x00-\x08\x0e-\x1a\x1c-\x1f]/;

/** With "\n" line endings. Invalid bytes become U+FFFD. */
export const decodeText = (bytes: Uint8Array): string => plainLines(legacyHookDecode(bytes));

/** With the file's own line endings. Undefined if there are invalid bytes. */
export function decodeUnicode(bytes: Uint8Array): string | undefined {
  return attempt(() => new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes));
}

/** For the tools that refuse invalid bytes, as go-yaml does. `prefix` names the file in the error. */
export function requireUnicode(bytes: Uint8Array, prefix: string): string {
  const text = decodeUnicode(bytes);
  if (text === undefined) throw new Error(`${prefix}: invalid UTF-8 octet. Save the file as UTF-8`);
  return text;
}

/** Whether a file starts like an image, an archive or an executable. */
export const isBinary = (bytes: Uint8Array): boolean =>
  binaryCharacter.test(legacyHookDecode(bytes.subarray(0, binarySampleLength)));
