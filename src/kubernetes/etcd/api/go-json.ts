// Parses JSON like Go's encoding/json. Unlike JSON.parse, it reports Go's syntax errors, which etcd's gateway returns;
// where the first value ends, since the gateway ignores the rest; and number literals, since Go accepts 2^63 - 1 as an
// integer but not 1.0.

import { JsonScanner, JsonSyntaxError } from '../../../base/lib/encoding/json-scanner.ts';

/** A number literal that cannot be read as a safe integer. */
export class GoNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** Every integer of up to 15 digits is exact as a float. */
const safeInteger = /^-?\d{1,15}$/;

/** Returns the first JSON value and its end, or a syntax error. Numbers other than safe integers are GoNumbers. */
export function scanJson(text: string): { value: unknown; end: number } | { complaint: string } {
  const scanner = new JsonScanner(text, {
    quote: quoted,
    unexpectedEnd: 'unexpected EOF',
    number: (literal) => (safeInteger.test(literal) ? Number(literal) : new GoNumber(literal)),
  });
  try {
    const value = scanner.value();
    return { value, end: scanner.at };
  } catch (error) {
    if (error instanceof JsonSyntaxError) return { complaint: error.message };
    throw error;
  }
}

const escapes: Record<string, string> = {
  "'": "\\'",
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\b': '\\b',
  '\f': '\\f',
  '\\': '\\\\',
};

/** A character as Go quotes it: by its first UTF-8 byte. */
function quoted(char: string): string {
  const code = new TextEncoder().encode(char)[0] ?? 0;
  const known = escapes[char];
  if (known !== undefined) return `'${known}'`;
  const isControl = code < 0x20 || code === 0x7f;
  if (isControl) return `'\\x${code.toString(16).padStart(2, '0')}'`;
  return `'${String.fromCharCode(code)}'`;
}
