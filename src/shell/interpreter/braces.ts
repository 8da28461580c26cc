// Brace expansion ({a,b} and {1..3}), which precedes all other expansions.

import { checkWordCount } from './limits.ts';

/** The end of a quoted part, a substitution or an escaped character that begins at `at`; `at` if none does. */
function skip(text: string, at: number): number {
  const char = text[at];
  if (char === '\\') return at + 1;
  if (char === "'" || char === '"' || char === '`') {
    for (let i = at + 1; i < text.length; i++) {
      if (text[i] === char) return i;
      if (text[i] === '\\' && char !== "'") i++;
    }
    return text.length;
  }
  if (char === '$' && (text[at + 1] === '{' || text[at + 1] === '(')) {
    const [open, close] = text[at + 1] === '{' ? ['{', '}'] : ['(', ')'];
    let depth = 0;
    for (let i = at + 1; i < text.length; i++) {
      if (text[i] === open) depth++;
      else if (text[i] === close && --depth === 0) return i;
    }
  }
  return at;
}

function sequence(inside: string): string[] | undefined {
  const match = /^(-?\d+|[A-Za-z])\.\.(-?\d+|[A-Za-z])(?:\.\.(-?\d+))?$/.exec(inside);
  if (!match) return undefined;
  const [, first = '', last = '', by] = match;
  const numbers = /\d/.test(first) && /\d/.test(last);
  if (!numbers && (/\d/.test(first) || /\d/.test(last))) return undefined;
  const code = (text: string) => (numbers ? Number(text) : text.charCodeAt(0));
  const [from, to] = [code(first), code(last)];
  const step = Math.max(1, Math.abs(Number(by ?? 1))) * (to < from ? -1 : 1);
  const width = numbers && [first, last].some((end) => /^-?0\d/.test(end)) ? Math.max(first.length, last.length) : 0;
  const values: string[] = [];
  for (let value = from; step > 0 ? value <= to : value >= to; value += step) {
    checkWordCount(values.length + 1);
    const sign = value < 0 ? '-' : '';
    values.push(
      numbers ? sign + String(Math.abs(value)).padStart(width - sign.length, '0') : String.fromCharCode(value),
    );
  }
  return values;
}

/** Performs brace expansion on a word. */
export function expandBraces(text: string): string[] {
  for (let open = 0; open < text.length; open++) {
    const past = skip(text, open);
    if (past !== open) {
      open = past;
      continue;
    }
    if (text[open] !== '{') continue;
    let depth = 0;
    const commas: number[] = [];
    for (let i = open; i < text.length; i++) {
      const end = skip(text, i);
      if (end !== i) {
        i = end;
        continue;
      }
      if (text[i] === '{') depth++;
      else if (text[i] === ',' && depth === 1) commas.push(i);
      else if (text[i] === '}' && --depth === 0) {
        const inside = text.slice(open + 1, i);
        const parts =
          commas.length > 0
            ? [open, ...commas].map((at, n) => text.slice(at + 1, commas[n] ?? i)).flatMap(expandBraces)
            : sequence(inside);
        if (!parts) break;
        const rest = expandBraces(text.slice(i + 1));
        checkWordCount(parts.length * rest.length);
        return parts.flatMap((part) => rest.map((tail) => text.slice(0, open) + part + tail));
      }
    }
  }
  return [text];
}
