// The fast path for JSON, using JSON.parse. The few bodies with errors are parsed again by json-text.ts, which reports
// upstream's messages.
//
// Invariant: a value is returned only if json-text.ts would return the same without errors: valid syntax, no duplicate
// keys and no excessive nesting.

import { attempt } from '../../../base/lib/errors.ts';

/** Below the limit of json-text.ts, which handles anything deeper. */
const maxDepth = 500;

/** The parsed value, or undefined if the full parser is needed. */
export function tryFastParse(text: string): unknown {
  const value: unknown = attempt(() => JSON.parse(text));
  if (value === undefined) return undefined;
  return countKeys(value, 0) === keysIn(text) ? value : undefined;
}

/** Counts the keys (strings followed by a colon) in valid JSON text, including duplicates. */
function keysIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) {
    // Moves to the closing quote.
    do at = text.indexOf('"', at + 1);
    while (isEscaped(text, at));
    let next = at + 1;
    while (isSpace(text.charCodeAt(next))) next++;
    if (text[next] === ':') count++;
  }
  return count;
}

const space = 32;
const lineFeed = 10;
const carriageReturn = 13;
const tab = 9;
const isSpace = (code: number) => code === space || code === lineFeed || code === carriageReturn || code === tab;

/** Whether an odd number of backslashes precedes the character. */
function isEscaped(text: string, at: number): boolean {
  let before = at - 1;
  while (text[before] === '\\') before--;
  return (at - before) % 2 === 0;
}

/** Counts the keys in a parsed value, which has no duplicates. NaN if it is nested too deeply. */
function countKeys(value: unknown, depth: number): number {
  if (typeof value !== 'object' || value === null) return 0;
  if (depth > maxDepth) return Number.NaN;
  let count = 0;
  if (Array.isArray(value)) for (const item of value) count += countKeys(item, depth + 1);
  else for (const key of Object.keys(value)) count += 1 + countKeys((value as Record<string, unknown>)[key], depth + 1);
  return count;
}
