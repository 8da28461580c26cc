// Reads JSON text as Go's decoder does: the same syntax errors, a depth limit, and the repeated keys that JSON.parse
// hides.

import { JsonScanner } from '../../../base/lib/encoding/json-scanner.ts';

export { JsonSyntaxError } from '../../../base/lib/encoding/json-scanner.ts';

/** Upstream stops at 10,000; browsers' stacks are smaller, and no manifest comes near it. */
const maxDepth = 1000;

const escapes: Record<string, string> = { "'": "\\'", '\t': '\\t', '\n': '\\n', '\r': '\\r' };

/** A character as Go's %q of a byte shows it. */
function quoteChar(char: string): string {
  if (escapes[char]) return `'${escapes[char]}'`;
  const code = char.charCodeAt(0);
  const isControl = code < 0x20;
  if (!isControl) return `'${char}'`;
  const hex = code.toString(16).padStart(2, '0');
  return `'\\x${hex}'`;
}

/** spec.containers[0].name, as strict decoding errors name a field. */
export function formatJsonPath(path: readonly (string | number)[]): string {
  let out = '';
  for (const part of path) {
    if (typeof part === 'number') out += `[${part}]`;
    else if (out === '') out = part;
    else out += `.${part}`;
  }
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
