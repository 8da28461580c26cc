// Reads the files of --env-file. Unlike in Compose or a shell, quotes, "$" and "#" are ordinary characters in a value.

import { envLines } from '../../../base/lib/encoding/env-lines.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import { type Context, readFile } from '../client.ts';

/** Docker's limit. */
const maxLineBytes = 65_535;
/** Linux allows a program this much for its arguments and environment together. */
const maxFileBytes = 2 << 20;

const lineFeed = 0x0a;
const laterByteOrderMark = /\n[ \t]*\ufeff|^\ufeff[ \t]*\ufeff|^[ \t]+\ufeff/;
const invisibleCharacter = /[\u00a0\u2000-\u200d\u202f\u2060\ufeff]/;

type Warn = (message: string) => void;

/** With LF line endings, and any byte order marks. */
function textOf(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
  const lines: string[] = [];
  for (let start = 0; start < bytes.length;) {
    const number = lines.length + 1;
    const newline = bytes.indexOf(lineFeed, start);
    const end = newline === -1 ? bytes.length : newline;
    if (end - start > maxLineBytes) {
      throw new Error(`bufio.Scanner: token too long: shorten line ${number} to ${maxLineBytes} bytes`);
    }
    const line = attempt(() => decoder.decode(bytes.subarray(start, end)));
    if (line === undefined) throw new Error(`invalid utf8 bytes at line ${number}: save the file as UTF-8`);
    lines.push(line.replace(/\r$/, ''));
    start = end + 1;
  }
  return lines.join('\n');
}

/** The lines that are "NAME=value", or "NAME" for a variable of the shell. */
function parseEnvFile(bytes: Uint8Array, warn: Warn): string[] {
  if (bytes.length > maxFileBytes) throw new Error('the file is larger than 2 MiB');
  const text = textOf(bytes);
  if (text.includes('\r')) warn('a carriage return alone does not end a line: use LF or CRLF');
  if (laterByteOrderMark.test(text)) warn('Docker ignores a byte order mark only at the start of the file');

  const lines = envLines(text);
  for (const line of lines) {
    const [name = ''] = line.split('=', 1);
    if (!name) throw new Error(`no variable name on line '${line}': start a comment with #`);
    if (/[ \t]/.test(name)) {
      throw new Error(`variable '${name}' contains whitespaces: write NAME=value, without "export" or spaces`);
    }
    if (invisibleCharacter.test(name)) warn(`variable '${name}' contains a no-break space or an invisible character`);
  }
  return lines;
}

export async function readEnvFiles(context: Context): Promise<string[]> {
  const files: string[][] = [];
  for (const path of context.flags.list('env-file')) {
    const bytes = await readFile(context, path);
    try {
      files.push(parseEnvFile(bytes, (message) => context.io.stderr(`WARNING: ${path}: ${message}\n`)));
    } catch (cause) {
      throw new Error(`invalid env file (${path}): ${messageOf(cause)}`, { cause });
    }
  }
  return files.flat();
}
