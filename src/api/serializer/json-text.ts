// Reads JSON text as Go's decoder does: the same syntax errors, a depth limit, and the repeated keys that JSON.parse
// hides.

import { JsonScanner } from '../../lib/encoding/json-scanner.ts';

export { JsonSyntaxError } from '../../lib/encoding/json-scanner.ts';

/** Upstream stops at 10,000; browsers' stacks are smaller, and no manifest comes near it. */
const maxDepth = 1000;

/** A character as Go's %q of a byte shows it. */
function quoteChar(c: string): string {
  if (c === "'") return "'\\''";
  const code = c.codePointAt(0) as number;
  if (code < 0x20) return `'\\${{ 9: 't', 10: 'n', 13: 'r' }[code] ?? `x${code.toString(16).padStart(2, '0')}`}'`;
  return `'${c}'`;
}

/** spec.containers[0].name, as strict decoding errors name a field. */
export function formatJsonPath(path: readonly (string | number)[]): string {
  let out = '';
  for (const part of path) out += typeof part === 'number' ? `[${part}]` : out === '' ? part : `.${part}`;
  return out;
}

/** The value, and the paths of keys that appear twice in one object. Throws a JsonSyntaxError with Go's text. */
export function parseJson(text: string): { value: unknown; duplicates: string[] } {
  const duplicates: string[] = [];
  const scanner = new JsonScanner(text, {
    quote: quoteChar,
    unexpectedEnd: 'unexpected end of JSON input',
    number: Number,
    maxDepth,
    onDuplicateKey: (path) => duplicates.push(formatJsonPath(path)),
  });
  const value = scanner.value();
  scanner.end();
  return { value, duplicates };
}
