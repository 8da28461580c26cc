// Reads the files of --env-file. Unlike in Compose or a shell, quotes, "$" and "#" are ordinary characters in a value.

import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js';
import { envLines } from '../../lib/encoding/env-lines.ts';
import { decodeText, decodeUnicode } from '../../lib/encoding/unicode.ts';
import { type Context, readFile } from '../client.ts';

/** Docker's limit. */
const maxLineBytes = 65_535;
/** Linux allows a program this much for its arguments and environment together. */
const maxFileBytes = 2 << 20;

const lineFeed = 0x0a;
const loneCarriageReturn = /\r(?!\n|$)/;
const laterByteOrderMark = /\n[ \t]*\ufeff|^\ufeff[ \t]*\ufeff|^[ \t]+\ufeff/;
const invisibleCharacter = /[\u00a0\u2000-\u200d\u202f\u2060\ufeff]/;

type Warn = (message: string) => void;

function checkLineLengths(bytes: Uint8Array, warn: Warn): void {
  let start = 0;
  for (let line = 1; start < bytes.length; line++) {
    const newline = bytes.indexOf(lineFeed, start);
    const end = newline === -1 ? bytes.length : newline;
    if (end - start > maxLineBytes) warn(`Docker refuses this file: line ${line} is longer than ${maxLineBytes} bytes`);
    start = end + 1;
  }
}

/** Decodes the file, with a warning if Docker would decode it differently. */
function textOf(bytes: Uint8Array, warn: Warn): string {
  const text = decodeText(bytes);
  const encoding = decodeUnicode(bytes) === undefined ? 'a code page' : (getBOMEncoding(bytes) ?? 'utf-8');
  if (encoding !== 'utf-8') {
    warn(`Docker refuses this file: save it as UTF-8, not ${encoding}`);
    return text;
  }
  const asWritten = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  if (loneCarriageReturn.test(asWritten)) warn('Docker does not end a line at a carriage return: use LF or CRLF');
  if (laterByteOrderMark.test(asWritten)) warn('Docker ignores a byte order mark only at the start of the file');
  return text;
}

/** The lines that are "NAME=value", or "NAME" for a variable of the shell. */
function parseEnvFile(bytes: Uint8Array, warn: Warn): string[] {
  checkLineLengths(bytes, warn);
  const lines = envLines(textOf(bytes, warn));
  const names = lines.map((line) => line.split('=', 1)[0] ?? '');

  const spaced = names.find((name) => /[ \t]/.test(name));
  if (spaced) warn(`Docker refuses this file: variable '${spaced}' contains whitespaces. Write NAME=value`);
  const damaged = names.find((name) => invisibleCharacter.test(name));
  if (damaged) warn(`variable '${damaged}' contains a no-break space or an invisible character`);
  const unnamed = lines[names.indexOf('')];
  if (unnamed) warn(`Docker refuses this file: no variable name on line '${unnamed}'`);
  return lines.filter((line) => !line.startsWith('='));
}

export async function readEnvFiles(context: Context): Promise<string[]> {
  const files: string[][] = [];
  for (const path of context.flags.list('env-file')) {
    const bytes = await readFile(context, path);
    if (bytes.length > maxFileBytes) throw new Error(`invalid env file (${path}): the file is larger than 2 MiB`);
    files.push(parseEnvFile(bytes, (message) => context.io.stderr(`WARNING: ${path}: ${message}\n`)));
  }
  return files.flat();
}
