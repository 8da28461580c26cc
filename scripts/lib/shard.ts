/** For the part `I/N`, every Nth item, starting with the Ith. */
export function shard<T>(items: readonly T[], part = '1/1'): T[] {
  const [index = 0, count = 0] = /^\d+\/\d+$/.test(part) ? part.split('/').map(Number) : [];
  if (index < 1 || index > count) throw new Error(`a part must be I/N with I from 1 to N, not "${part}"`);
  return items.filter((_, i) => i % count === index - 1);
}
