// Findings of the manifest checks, with their proposed fixes.

import { editDistance } from '../../../base/lib/edit-distance.ts';

export interface Edit {
  start: number;
  end: number;
  text: string;
}

export interface Finding {
  /** Offsets into the text. */
  start: number;
  end: number;
  message: string;
  /** An identifier, set on findings that other code looks for. */
  rule?: 'name' | 'restart-policy' | 'missing-selector' | 'selector-mismatch';
  /** The fix's button label: "Write replicas". */
  label?: string;
  /** Verified before they are offered. */
  edits?: Edit[];
  /** A syntax error, whose cause may be on a nearby line. */
  unreadable?: boolean;
  /** The line's indentation is correct, so no alternatives are tried. */
  sure?: boolean;
  /** Errors that this fix reveals are fixed with it. */
  follows?: boolean;
}

/** Applies edits that do not overlap. */
export function edited(text: string, edits: readonly Edit[]): string {
  let result = text;
  for (const { start, end, text: replacement } of [...edits].sort((a, b) => b.start - a.start || b.end - a.end))
    result = result.slice(0, start) + replacement + result.slice(end);
  return result;
}

function maxTypos(word: string): number {
  if (word.length <= 3) return 1;
  return word.length <= 7 ? 2 : 3;
}

/** The name that `word` is most likely a misspelling of. */
export function closest(word: string, names: readonly string[]): string | undefined {
  const normalize = (name: string) => name.toLowerCase().replace(/[-_ ]/g, '');
  const same = names.filter((name) => normalize(name) === normalize(word));
  if (same.length > 0) return same[0];
  const [best, runnerUp] = names
    .map((name) => ({ name, distance: editDistance(normalize(word), normalize(name), { transpositions: true }) }))
    .filter(({ name, distance }) => distance <= maxTypos(word) && distance < name.length)
    .sort((a, b) => a.distance - b.distance);
  if (!best || best.distance === runnerUp?.distance) return undefined;
  return best.name;
}
