// Edit distance, for "did you mean" suggestions.

/** Levenshtein distance, as in cobra's suggestions. With `transpositions`, swapping adjacent letters is one edit. */
export function editDistance(a: string, b: string, { transpositions = false } = {}): number {
  let previous: number[] = [];
  let row = Array.from({ length: b.length + 1 }, (_, i) => i);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const insertion = next[j - 1]! + 1;
      const deletion = row[j]! + 1;
      const substitution = row[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      next[j] = Math.min(insertion, deletion, substitution);

      if (!transpositions || i === 1 || j === 1) continue;
      const isSwapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      if (isSwapped) next[j] = Math.min(next[j]!, previous[j - 2]! + 1);
    }
    previous = row;
    row = next;
  }
  return row[b.length]!;
}
