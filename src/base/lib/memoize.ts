// Memoizes a pure function of a string. The same timestamps, quantities and headers are parsed thousands of times per
// second.
// Invariant: memory is bounded. Long strings are not cached, and a full cache is cleared.

const maxEntries = 1024;
const maxKeyLength = 200;

/** `compute` must be pure, and its results must not be mutated. Errors and undefined are not cached. */
export function memoize<T>(compute: (text: string) => T): (text: string) => T {
  const cache = new Map<string, T>();
  return (text) => {
    const cached = cache.get(text);
    if (cached !== undefined) return cached;
    const result = compute(text);
    if (cache.size >= maxEntries) cache.clear();
    if (text.length <= maxKeyLength) cache.set(text, result);
    return result;
  };
}
