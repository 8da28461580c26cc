// Backslash escapes of `echo -e`, `printf` and $'...'. They can produce any byte, so they work on binary strings, which
// have one character per byte.

import { bytesOfBinary } from '../../lib/encoding/bytes.ts';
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

export const toBinary = (text: string): string =>
  text.replace(/\P{ASCII}{1,1000}/gu, (part) => String.fromCharCode(...encodeValue(part)));

export const fromBinary = (binary: string): string => decodeValue(bytesOfBinary(binary));

/** The styles differ in their octal escapes. */
const escapeWith = (octal: string) =>
  new RegExp(String.raw`\\(?:(${octal})|(x[\da-fA-F]{1,2}|u[\da-fA-F]{1,4}|U[\da-fA-F]{1,8})|(.))`, 'gs');
const styles = {
  echo: escapeWith('0[0-7]{0,3}'),
  argument: escapeWith('0?[0-7]{1,3}'),
  format: escapeWith('[0-7]{1,3}'),
};

/** `stop` means that \c ended the output. */
export function decodeEscapes(text: string, style: keyof typeof styles): { binary: string; stop: boolean } {
  const end = style === 'format' ? -1 : text.replaceAll('\\\\', '  ').indexOf('\\c');
  const binary = toBinary(end < 0 ? text : text.slice(0, end)).replace(styles[style], (all, octal, hex, letter) => {
    if (letter) return letters[letter] ?? (style === 'format' && `"'?`.includes(letter) ? letter : all);
    const code = octal ? Number.parseInt(octal, 8) : Number.parseInt(hex.slice(1), 16);
    return octal || hex[0] === 'x'
      ? String.fromCharCode(code & 255)
      : toBinary(String.fromCodePoint(code > 0x10ffff ? 0xfffd : code));
  });
  return { binary, stop: end >= 0 };
}

/** Decodes the text of $'...', in which \cX is a control character and NUL ends the value. */
export function expandEscapes(text: string): string {
  const withControls = text.replace(/\\c(\\\\|.)|\\./gs, (all, key?: string) =>
    key ? String.fromCharCode(key === '?' ? 127 : key.charCodeAt(0) & 31) : all,
  );
  return fromBinary(decodeEscapes(withControls, 'format').binary.replace(/\0.*/s, ''));
}
