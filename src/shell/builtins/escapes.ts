// Backslash escapes of `echo -e`, `printf` and $'...'. They can produce any byte, so they work on binary strings, which
// have one character per byte.

import { bytesOfBinary } from '../../base/lib/encoding/bytes.ts';
import { decodeValue, encodeValue } from '../interpreter/raw-bytes.ts';

const letters: Record<string, string> = {
  n: '\n',
  t: '\t',
  r: '\r',
  a: '\x07',
  b: '\b',
  f: '\f',
  v: '\v',
  e: '\x1b',
  E: '\x1b',
  '\\': '\\',
};

/** Runs of limited length, since their bytes become the arguments of one call. */
const nonAsciiRun = /\P{ASCII}{1,1000}/gu;

export const toBinary = (text: string): string =>
  text.replace(nonAsciiRun, (part) => String.fromCharCode(...encodeValue(part)));

export const fromBinary = (binary: string): string => decodeValue(bytesOfBinary(binary));

/** The styles differ in their octal escapes. */
const escapeWith = (octal: string) =>
  new RegExp(String.raw`\\(?:(${octal})|(x[\da-fA-F]{1,2}|u[\da-fA-F]{1,4}|U[\da-fA-F]{1,8})|(.))`, 'gs');
const styles = {
  echo: escapeWith('0[0-7]{0,3}'),
  argument: escapeWith('0?[0-7]{1,3}'),
  format: escapeWith('[0-7]{1,3}'),
};

const maxCodePoint = 0x10ffff;
const byteMask = 0xff;
/** Ctrl clears all but the low five bits of a key's code. */
const controlMask = 0x1f;

/** Decodes xHH as a byte, and uHHHH or UHHHHHHHH as UTF-8. */
function decodeHex(sequence: string): string {
  const code = Number.parseInt(sequence.slice(1), 16);
  if (sequence.startsWith('x')) return String.fromCharCode(code);
  return toBinary(code > maxCodePoint ? '\ufffd' : String.fromCodePoint(code));
}

/** `stop` means that \c ended the output. */
export function decodeEscapes(text: string, style: keyof typeof styles): { binary: string; stop: boolean } {
  // Escaped backslashes are blanked out, so that \\c does not count.
  const stopIndex = text.replaceAll('\\\\', '  ').indexOf('\\c');
  const stop = style !== 'format' && stopIndex >= 0;
  const printed = stop ? text.slice(0, stopIndex) : text;
  const binary = toBinary(printed).replace(styles[style], (all, octal, hex, letter) => {
    if (octal) return String.fromCharCode(Number.parseInt(octal, 8) & byteMask);
    if (hex) return decodeHex(hex);
    if (style === 'format' && `"'?`.includes(letter)) return letter;
    return letters[letter] ?? all;
  });
  return { binary, stop };
}

const controlCharacter = (key: string) => (key === '?' ? '\x7f' : String.fromCharCode(key.charCodeAt(0) & controlMask));

/** Decodes the text of $'...', in which \cX is a control character and NUL ends the value. */
export function expandEscapes(text: string): string {
  const withControls = text.replace(/\\c(\\\\|.)|\\./gs, (all, key?: string) => (key ? controlCharacter(key) : all));
  const { binary } = decodeEscapes(withControls, 'format');
  return fromBinary(binary.replace(/\0.*/s, ''));
}
