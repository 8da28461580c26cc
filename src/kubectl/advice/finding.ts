// A mistake as the checks of this folder hand it on, and changes of the text that may mend it.

import { editDistance } from '../../lib/edit-distance.ts';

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
  /** What the mend does, as a button says it: "Write replicas". */
  label?: string;
  /** Whether they help is checked before they are offered. */
  edits?: Edit[];
  /** It is no YAML: the mistake may stand on a line nearby. */
  unreadable?: boolean;
  /** The line stands where it belongs: its indentation is not tried. */
  sure?: boolean;
  /** Mistakes that the mend brings to light belong to it and are mended with it. */
  follows?: boolean;
}

/** Applies edits that do not overlap. */
export function edited(text: string, edits: readonly Edit[]): string {
  let result = text;
  for (const { start, end, text: put } of [...edits].sort((a, b) => b.start - a.start || b.end - a.end))
    result = result.slice(0, start) + put + result.slice(end);
  return result;
}

/** The one of `names` that `word` was probably meant to be. */
export function closest(word: string, names: readonly string[]): string | undefined {
  const plain = (name: string) => name.toLowerCase().replace(/[-_ ]/g, '');
  const same = names.filter((name) => plain(name) === plain(word));
  if (same.length > 0) return same[0];
  const limit = word.length <= 3 ? 1 : word.length <= 7 ? 2 : 3;
  const near = names
    .map((name) => ({ name, far: editDistance(plain(word), plain(name), { transpositions: true }) }))
    .filter((each) => each.far <= limit && each.far < each.name.length)
    .sort((a, b) => a.far - b.far);
  if (near.length === 0 || (near[1] && near[1].far === near[0]!.far)) return undefined;
  return near[0]!.name;
}
