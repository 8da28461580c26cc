// Assigns lazily loaded modules to chunks. Rolldown emits one chunk for each set of dynamic imports that share a
// module, which makes hundreds of tiny files. Its own size thresholds can create circular imports between chunks.
//
// Invariant: every entry that loads a chunk also loads its dependencies, and no two chunks have the same entries.
// The chunk graph is therefore acyclic, and a module is initialized after the modules that it imports.

export interface LazyModule {
  id: string;
  size: number;
  imports: readonly string[];
  /** Set on the target of a dynamic import. Targets with the same value are loaded together. */
  entry?: string | undefined;
  /** How many times the entry's unused bytes count. */
  weight?: number;
  /** Merging never adds such a module to an entry that loads none. */
  optional?: boolean;
}

interface Chunk {
  modules: LazyModule[];
  size: number;
  optional: boolean;
  /** The entries that load it, each with as many bits as its weight. */
  entries: bigint;
  /** Itself and its transitive dependencies. */
  loads: Set<Chunk>;
}

/** `roots` and everything reachable from them. */
export function closure<T>(roots: Iterable<T>, next: (item: T) => Iterable<T>): Set<T> {
  const found = new Set(roots);
  for (const item of found) for (const other of next(item)) found.add(other);
  return found;
}

/** One chunk for each set of entries that share a module. */
function split(modules: LazyModule[]): Set<Chunk> {
  const byId = new Map(modules.map((module) => [module.id, module]));
  const importsOf = ({ imports }: LazyModule) => imports.flatMap((id) => byId.get(id) ?? []);
  const entriesOf = new Map<LazyModule, bigint>();
  let bit = 1n;
  for (const name of new Set(modules.flatMap(({ entry }) => entry ?? []))) {
    const targets = modules.filter(({ entry }) => entry === name);
    const next = bit << BigInt(targets[0]?.weight ?? 1);
    for (const module of closure(targets, importsOf))
      entriesOf.set(module, (entriesOf.get(module) ?? 0n) | (next - bit));
    bit = next;
  }
  const chunks = new Map<bigint | undefined, Chunk>();
  for (const [module, entries] of entriesOf) {
    const chunk: Chunk = chunks.get(entries) ?? { modules: [], size: 0, optional: false, entries, loads: new Set() };
    chunks.set(entries, chunk);
    chunk.modules.push(module);
    chunk.size += module.size;
    chunk.optional ||= !!module.optional;
  }
  const dependenciesOf = (chunk: Chunk) =>
    chunk.modules.flatMap(importsOf).flatMap((module) => chunks.get(entriesOf.get(module)) ?? []);
  for (const chunk of chunks.values()) chunk.loads = closure([chunk], dependenciesOf);
  return new Set(chunks.values());
}

function merge(chunks: Set<Chunk>, into: Chunk, from: Chunk): void {
  chunks.delete(from);
  into.modules.push(...from.modules);
  into.size += from.size;
  into.optional ||= from.optional;
  const loads = [...into.loads, ...from.loads].filter((chunk) => chunk !== from);
  for (const chunk of loads) chunk.entries |= into.entries | from.entries;
  for (const chunk of chunks)
    if (chunk.loads.delete(from) || chunk.loads.has(into)) for (const loaded of loads) chunk.loads.add(loaded);
  const seen = new Map<bigint, Chunk>();
  for (const chunk of chunks) {
    const duplicate = seen.get(chunk.entries);
    if (duplicate) {
      merge(chunks, duplicate, chunk);
      break;
    }
    seen.set(chunk.entries, chunk);
  }
}

/** Merges chunks, cheapest first, while a merge wastes less than `maxWaste`: unused bytes, summed over all entries. */
export function mergeChunks(modules: LazyModule[], maxWaste: number): LazyModule[][] {
  const chunks = split(modules);
  const optionalEntries = [...chunks].reduce((all, chunk) => (chunk.optional ? all | chunk.entries : all), 0n);
  /** The waste if the entries of `by` also load `target`. Counting stops at `limit`. */
  const wasteOf = (target: Chunk, by: Chunk, limit: number) => {
    let waste = 0;
    for (const { entries, size, optional } of target.loads) {
      if (optional && by.entries & ~optionalEntries) return Infinity;
      for (let added = by.entries & ~entries; added && waste < limit; added &= added - 1n) waste += size;
      if (waste >= limit) break;
    }
    return waste;
  };
  for (let limit = maxWaste / 16; limit <= maxWaste; limit *= 2) {
    for (const chunk of [...chunks].sort((a, b) => a.size - b.size)) {
      if (!chunks.has(chunk) || chunk.size >= limit) continue;
      let best: Chunk | undefined;
      let least = limit;
      for (const other of chunks) {
        let waste = other === chunk ? Infinity : wasteOf(other, chunk, least);
        if (waste < least) waste += wasteOf(chunk, other, least);
        if (waste < least) [best, least] = [other, waste];
      }
      if (best) merge(chunks, best, chunk);
    }
  }
  return [...chunks].map((chunk) => chunk.modules);
}
