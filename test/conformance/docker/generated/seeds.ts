// The seeds of a comparison. DOCKER_SEEDS=FIRST-LAST replaces the fixed range, and DOCKER_SEEDS=7 runs one seed.

export function seedsOf(defaultCount: number): number[] {
  const range = process.env['DOCKER_SEEDS'] ?? `1-${defaultCount}`;
  const [first = 1, last = first] = range.split('-').map(Number);
  return Array.from({ length: last - first + 1 }, (_, index) => first + index);
}
