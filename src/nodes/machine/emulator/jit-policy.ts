// The JIT policy: when v86 translates guest code to WebAssembly, how that is compiled, and when it is evicted.
//
// v86 translates one hot region at a time, and interprets it until the browser has compiled it. Asynchronous
// compilation queues behind the browser's optimizer: a measured 300 ms on two busy cores, against 4 ms synchronously.
// Optimization time grows superlinearly with function size, so a translation covers one guest page instead of three.
//
// The browser still optimizes nearly every translation, at 80 ms and 0.25 MiB each. That pays off for CPU-bound
// programs, but not for the startup of a node, pod or database. The JIT is therefore enabled only under sustained load,
// and only for pages that have already cost as much to interpret.
//
// Repeated short bursts, such as pod churn, would eventually translate the whole kernel, so their translations are
// evicted periodically. Those of a long computation are kept, unless such load keeps recurring and makes every page
// hot.

/** Larger modules are not JIT output: the emulator itself is 2 MB. */
const maxTranslationBytes = 1_000_000;

/** Indexes for v86's set_jit_config. */
const jitSettings = { disabled: 0, maxPages: 1, maxExtraBasicBlocks: 3 };

/**
 * The JIT is enabled once the guest exceeds its baseline rate (per ms) by this many instructions. The interpreter
 * executes about 60,000 per ms.
 */
const loadThreshold = 40_000_000;
const baselineRate = 5000;
/** v86 translates a page after a fixed 200,000 instructions. Sampling one slice in this many raises that threshold. */
const sampleInterval = 32;

/** The load that counts as CPU-bound. Sequential pod starts reach a quarter of it; many parallel ones reach it. */
const cpuBound = { instructions: 150_000_000, ms: 5000 };
/** The ms without eviction after a computation or an eviction, and the extra translations tolerated afterwards. */
const graceMs = 120_000;
const maxExtraTranslations = 48;
/** After this much total grace time, a cache of more than `count` is cleared anyway. Hot pages return in seconds. */
const forcedEviction = { ms: 600_000, count: 2 * maxExtraTranslations };

type SetJitConfig = (index: number, value: number) => void;

/** Limits the size of translations. `setJitConfig` is the export of v86's instance. */
export function keepTranslationsSmall(setJitConfig: SetJitConfig): void {
  setJitConfig(jitSettings.maxPages, 1);
  setJitConfig(jitSettings.maxExtraBasicBlocks, 20);
}

/** Returns a function that counts the instructions since its last call, given v86's 32-bit counter. */
export function instructionsSince(counter: () => number): () => number {
  let counted = counter();
  return () => {
    const before = counted;
    counted = counter();
    return (counted - before) >>> 0;
  };
}

/** Access to v86's JIT cache. */
export interface Translations {
  setJitConfig: SetJitConfig;
  count(): number;
  clear(): void;
}

/** Returns the hook to call between slices, with the instructions since the last call and the time in ms. */
export function translateUnderLoad(translations: Translations): (instructions: number, now: number) => void {
  const sweep = evictionPolicy(translations);
  let last = 0;
  let load = 0;
  let slices = 0;
  return (instructions, now) => {
    const decayedLoad = Math.max(0, load - (now - last) * baselineRate);
    load = Math.min(decayedLoad + instructions, 2 * loadThreshold);
    last = now;
    const isBelowThreshold = load < loadThreshold;
    if (!isBelowThreshold) slices++;
    const isSampled = slices % sampleInterval === 0;
    translations.setJitConfig(jitSettings.disabled, Number(isBelowThreshold || !isSampled));
    sweep(instructions, now);
  };
}

function evictionPolicy({ count, clear }: Translations): (instructions: number, now: number) => void {
  /** The work in the current measuring period. */
  let done = { instructions: 0, since: 0 };
  /** The number of translations, and the time, at the last CPU-bound period or eviction. */
  let sustained = { count: 0, since: 0 };
  let totalGraceMs = 0;
  return (instructions, now) => {
    done.instructions += instructions;
    if (now - done.since < cpuBound.ms) return;
    if (done.instructions >= cpuBound.instructions) sustained = { count: count(), since: now };
    const inGracePeriod = now - sustained.since < graceMs;
    if (inGracePeriod) totalGraceMs += now - done.since;
    const isExpired = totalGraceMs >= forcedEviction.ms && sustained.count > forcedEviction.count;
    if (isExpired || (!inGracePeriod && count() > sustained.count + maxExtraTranslations)) {
      clear();
      totalGraceMs = 0;
      sustained = { count: 0, since: now };
    }
    done = { instructions: 0, since: now };
  };
}

/** Compiles translations synchronously. It patches a global, so this thread must be dedicated to the emulator. */
export function compileTranslationsSynchronously(): void {
  const instantiateAsync = WebAssembly.instantiate as (
    source: BufferSource,
    imports?: WebAssembly.Imports,
  ) => Promise<WebAssembly.WebAssemblyInstantiatedSource>;
  const instantiate = async (source: BufferSource, imports?: WebAssembly.Imports) => {
    const isTranslation = !(source instanceof WebAssembly.Module) && source.byteLength <= maxTranslationBytes;
    if (!isTranslation) return instantiateAsync(source, imports);
    const module = new WebAssembly.Module(source);
    return { module, instance: new WebAssembly.Instance(module, imports) };
  };
  WebAssembly.instantiate = instantiate as typeof WebAssembly.instantiate;
}
