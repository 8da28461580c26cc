// The shape of a subcommand, and the parsing and I/O that several share.

import type { FlagSpec, Flags } from '../../base/command/flags.ts';
import { abortable } from '../../base/lib/async/abortable.ts';
import { byteString } from '../../base/lib/encoding/bytes.ts';
import { quote } from '../api/status.ts';
import { bytesToUtf8, utf8ToBytes } from '../etcd/bytes.ts';
import type { Client } from './client.ts';
import { badArgs, invalidInput } from './errors.ts';
import type { EtcdctlIo } from './io.ts';
import type { Printer } from './printer.ts';

export interface Context {
  io: EtcdctlIo;
  flags: Flags;
  args: string[];
  /** The number of arguments before `--`, or -1. */
  dashAt: number;
  client: Client;
  printer: Printer;
}

export interface Command {
  /** One or two words: "get", "lease grant". */
  name: string;
  operands?: string;
  short: string;
  flags?: FlagSpec[];
  run(context: Context): Promise<void>;
}

export function onlyArgument([first, ...rest]: string[], message: string): string {
  if (first === undefined || rest.length > 0) throw badArgs(message);
  return first;
}

const integerSyntax = { decimal: /^[+-]?\d+$/, hex: /^[\da-f]+$/i, unsignedHex: /^[\da-f]+$/i };

/** Parses 64 bits as Go's strconv does, into a decimal string. */
export function parseInteger(text: string, kind: keyof typeof integerSyntax, fail: (cause: string) => Error): string {
  const unsigned = kind === 'unsignedHex';
  const goFunction = unsigned ? 'ParseUint' : 'ParseInt';
  const prefix = `strconv.${goFunction}: parsing ${quote(text)}`;
  if (!integerSyntax[kind].test(text)) throw fail(`${prefix}: invalid syntax`);
  const value = BigInt(kind === 'decimal' ? text : `0x${text}`);
  const truncated = unsigned ? BigInt.asUintN(64, value) : BigInt.asIntN(64, value);
  if (value !== truncated) throw fail(`${prefix}: value out of range`);
  return String(value);
}

const maxInputBytes = 2 << 20;

/** Standard input as byte strings. */
export async function* inputChunks({ stdin, signal }: EtcdctlIo): AsyncGenerator<string> {
  const reader = stdin.getReader();
  let total = 0;
  for (;;) {
    const { value } = await abortable(reader.read(), signal);
    if (!value) return;
    total += value.length;
    if (total > maxInputBytes) throw new Error(`the input is larger than the maximum request (${maxInputBytes} bytes)`);
    yield byteString(value);
  }
}

/** Returns a function that reads the next line, trimmed, and rejects at the end of the input. */
export function lineReader(io: EtcdctlIo): () => Promise<string> {
  const chunks = inputChunks(io);
  let buffer = '';
  return async () => {
    while (!buffer.includes('\n')) {
      const { done, value } = await chunks.next();
      if (done) throw invalidInput('EOF');
      buffer += value;
    }
    const line = buffer.slice(0, buffer.indexOf('\n'));
    buffer = buffer.slice(line.length + 1);
    return bytesToUtf8(line).trim();
  };
}

const escapes: Record<string, string> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '"': '"',
  '\\': '\\',
};

const escapeSequence = /\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|[0-3][0-7]{2}|.)/g;
const quotedOrBareWord = /"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*/g;

/** The bytes of an escape sequence, given without its backslash. */
function decodeEscape(code: string): string {
  const isOctal = /^\d../.test(code);
  if (isOctal) return String.fromCharCode(Number.parseInt(code, 8));
  const isHex = code.length > 1;
  const character = isHex ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : escapes[code];
  if (character === undefined) throw invalidInput('invalid syntax');
  return code.startsWith('u') ? utf8ToBytes(character) : character;
}

/** The bytes of a double-quoted Go string. */
export const unquote = (literal: string): string =>
  utf8ToBytes(literal.slice(1, -1)).replace(escapeSequence, (_, code: string) => decodeEscape(code));

/** Splits a line of `txn` or `watch -i` into byte strings. */
export function splitWords(line: string): string[] {
  const words = line.match(quotedOrBareWord) ?? [];
  return words.map((word) => {
    if (word.startsWith('"')) return unquote(word);
    if (word.startsWith("'")) return utf8ToBytes(word.slice(1, -1));
    return utf8ToBytes(word);
  });
}
