// Brace expansion ({a,b} and {1..3}), which precedes all other expansions.

import { checkWordCount } from './limits.ts';

/** The end of a quoted part, a substitution or an escaped character that begins at `at`; `at` if none does. */
function endOfQuoted(text: string, at: number): number {
  const char = text[at];
  if (char === '\\') return at + 1;
  // bash takes the second $ of $${a,b} for the start of ${a,b}, and expands no braces.
  if (text.startsWith('$$', at) && text[at + 2] !== '{') return at + 1;
  if (text.startsWith("$'", at)) {
    for (let i = at + 2; i < text.length; i++) {
      if (text[i] === "'") return i;
      if (text[i] === '\\') i++;
    }
  }
  if (char === "'" || char === '"' || char === '`') {
    for (let i = at + 1; i < text.length; i++) {
      if (text[i] === char) return i;
      if (text[i] === '\\' && char !== "'") i++;
      else if (char === '"' && text[i] === '$' && text[i + 1] !== "'") i = endOfQuoted(text, i);
    }
    // The word has been parsed, so a lone apostrophe is no quote. It may be in a here-document or a comment.
    return char === "'" ? at : text.length;
  }
  if (char === '$' && (text[at + 1] === '{' || text[at + 1] === '(')) {
    const open = text[at + 1];
    const close = open === '{' ? '}' : ')';
    let depth = 0;
    for (let i = at + 1; i < text.length; i = endOfQuoted(text, i) + 1) {
      if (text[i] === open) depth++;
      else if (text[i] === close) depth--;
      if (depth === 0) return i;
    }
    return text.length;
  }
  return at;
}

const sequencePattern = /^(?<first>-?\d+|[A-Za-z])\.\.(?<last>-?\d+|[A-Za-z])(?:\.\.(?<increment>-?\d+))?$/;

function sequence(inside: string): string[] | undefined {
  const { first, last, increment = '1' } = sequencePattern.exec(inside)?.groups ?? {};
  if (!first || !last) return undefined;
  const isNumeric = /\d/.test(first) && /\d/.test(last);
  if (!isNumeric && (/\d/.test(first) || /\d/.test(last))) return undefined;
  const code = (text: string) => (isNumeric ? Number(text) : text.charCodeAt(0));
  const from = code(first);
  const to = code(last);
  const stride = Math.max(1, Math.abs(Number(increment)));
  const step = to < from ? -stride : stride;
  const isZeroPadded = [first, last].some((end) => /^-?0\d/.test(end));
  const width = isZeroPadded ? Math.max(first.length, last.length) : 0;
  const values: string[] = [];
  for (let value = from; step > 0 ? value <= to : value >= to; value += step) {
    checkWordCount(values.length + 1);
    const sign = value < 0 ? '-' : '';
    values.push(
      isNumeric ? sign + String(Math.abs(value)).padStart(width - sign.length, '0') : String.fromCharCode(value),
    );
  }
  return values;
}

/** Splits the group that starts at `open` at its top-level commas. Undefined if it is never closed. */
function readGroup(text: string, open: number): { items: string[]; close: number } | undefined {
  const items: string[] = [];
  let itemStart = open + 1;
  let depth = 0;
  for (let i = open; i < text.length; i = endOfQuoted(text, i) + 1) {
    if (text[i] === '{') depth++;
    else if (text[i] === '}') depth--;
    if (depth === 0 || (depth === 1 && text[i] === ',')) {
      items.push(text.slice(itemStart, i));
      itemStart = i + 1;
    }
    if (depth === 0) return { items, close: i };
  }
  return undefined;
}

/** Performs brace expansion on a word. */
export function expandBraces(text: string): string[] {
  for (let open = 0; open < text.length; open++) {
    const past = endOfQuoted(text, open);
    if (past !== open) {
      open = past;
      continue;
    }
    if (text[open] !== '{') continue;
    const group = readGroup(text, open);
    if (!group) continue;
    const { items, close } = group;
    const parts = items.length > 1 ? items.flatMap(expandBraces) : sequence(items[0]!);
    if (!parts) continue;
    const rest = expandBraces(text.slice(close + 1));
    checkWordCount(parts.length * rest.length);
    return parts.flatMap((part) => rest.map((tail) => text.slice(0, open) + part + tail));
  }
  return [text];
}
