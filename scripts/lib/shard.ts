/** Reads `I/N`. */
export function parsePart(part: string): { index: number; count: number } {
  const [index = 0, count = 0] = /^\d{1,3}\/\d{1,3}$/.test(part) ? part.split('/').map(Number) : [];
  if (index < 1 || index > count) throw new Error(`a part must be I/N with I from 1 to N, not "${part}"`);
  return { index, count };
}

/** For the part `I/N`, every Nth item, starting with the Ith. */
export function shard<T>(items: readonly T[], part = '1/1'): T[] {
  const { index, count } = parsePart(part);
  return items.filter((_, i) => i % count === index - 1);
}
