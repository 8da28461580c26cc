// The shape of a subcommand, and the parsing and I/O that several share.

import { quote } from '../api/status.ts';
import type { FlagSpec, Flags } from '../command/flags.ts';
import { bytesToUtf8, utf8ToBytes } from '../etcd/bytes.ts';
import { abortable } from '../lib/async/abortable.ts';
import { byteString } from '../lib/encoding/bytes.ts';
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
  const prefix = `strconv.Parse${unsigned ? 'Uint' : 'Int'}: parsing ${quote(text)}`;
  if (!integerSyntax[kind].test(text)) throw fail(`${prefix}: invalid syntax`);
  const value = BigInt(kind === 'decimal' ? text : `0x${text}`);
  if (value !== (unsigned ? BigInt.asUintN : BigInt.asIntN)(64, value)) throw fail(`${prefix}: value out of range`);
  return String(value);
}

const maxInputBytes = 2 << 20;

/** Standard input as byte strings. */
export async function* inputChunks({ stdin, signal }: EtcdctlIo): AsyncGenerator<string> {
  const reader = stdin.getReader();
  for (let total = 0; ; ) {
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

/** The bytes of a double-quoted Go string. */
export const unquote = (literal: string): string =>
  utf8ToBytes(literal.slice(1, -1)).replace(/\\(x[\da-fA-F]{2}|u[\da-fA-F]{4}|[0-3][0-7]{2}|.)/g, (_, code: string) => {
    if (/^\d../.test(code)) return String.fromCharCode(Number.parseInt(code, 8));
    const character = code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : escapes[code];
    if (character === undefined) throw invalidInput('invalid syntax');
    return code.startsWith('u') ? utf8ToBytes(character) : character;
  });

/** Splits a line of `txn` or `watch -i` into byte strings. */
export const splitWords = (line: string): string[] =>
  (line.match(/"(?:[^"\\]|\\.)*"|'[^']*'|[^'"\s]\S*/g) ?? []).map((word) =>
    word.startsWith('"') ? unquote(word) : utf8ToBytes(word.startsWith("'") ? word.slice(1, -1) : word),
  );
