// Works out what `echo` prints, on which shells differ.

import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { Scope } from './context.ts';

const echoOption = /^-[neE]+$/;
const escapeOrText = /\\(?<octal>0?[0-7]{1,3})|\\x(?<hex>[\da-fA-F]{1,2})|\\.?|[^\\]+/gsu;
const portableEscapes = /\\[abcfnrtv0\\]/g;
const characters = new Map([
  ['\\a', '\x07'],
  ['\\b', '\b'],
  ['\\e', '\x1b'],
  ['\\f', '\f'],
  ['\\n', '\n'],
  ['\\r', '\r'],
  ['\\t', '\t'],
  ['\\v', '\v'],
  ['\\\\', '\\'],
]);

export function echoOutput(args: string[], scope: Scope): string {
  const words = [...args];
  let options = '';
  while (echoOption.test(words[0] ?? '')) options += words.shift();
  const text = words.join(' ');

  const isPortable = (options === '' || options === '-n') && !text.includes('\\');
  if (scope.mayBeDash && !isPortable) {
    scope.notice('assumes the "echo" of dash, which interprets backslashes and has no option but -n');
    const line = args[0] === '-n' ? args.slice(1).join(' ') : `${args.join(' ')}\n`;
    return decodeEscapes(line, { hasHex: false });
  }

  const line = options.includes('n') ? text : `${text}\n`;
  const interpretsEscapes = options.lastIndexOf('e') > options.lastIndexOf('E');
  if (!interpretsEscapes) return line;
  if (text.replace(portableEscapes, '').includes('\\')) scope.notice('assumes the escapes of BusyBox in "echo -e"');
  return decodeEscapes(line, { hasHex: true });
}

/** Numeric escapes are bytes, so several may form one character. */
function decodeEscapes(line: string, { hasHex }: { hasHex: boolean }): string {
  const chunks: Uint8Array[] = [];
  for (const match of line.matchAll(escapeOrText)) {
    const [token] = match;
    if (token === '\\c') break;
    const { octal, hex } = match.groups ?? {};
    if (octal) chunks.push(Uint8Array.of(Number.parseInt(octal, 8)));
    else if (hex && hasHex) chunks.push(Uint8Array.of(Number.parseInt(hex, 16)));
    else chunks.push(toBytes(characters.get(token) ?? token));
  }
  return new TextDecoder().decode(concat(chunks));
}
