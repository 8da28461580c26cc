// How the guest's code that v86 has translated to WebAssembly becomes machine code.
//
// The emulator translates one region of hot code at a time and interprets until the browser has compiled it. Compiled in the background, a translation waits
// behind the browser's own optimizer: 300 ms each on two busy cores, measured, where compiling at once takes 4. And the optimizer's time grows faster than
// the size of a function, so translations are kept small: one page of guest memory each instead of three.
//
// Still the optimizer takes 80 ms for a translation, and it takes nearly all, each of which then holds a quarter of a MiB. That pays for a program that computes, not for
// the start of a node, a pod or a database, which is over sooner: so the emulator translates only while its guest is hard at work, and only pages whose
// interpreting has cost as much. Short spells of hard work, such as pods that come and go all day, would in time have all of the kernel translated: what piles
// up so is dropped now and then. What a long computation made is left alone, unless such work comes again and again: then every page gets hot in time.

/** Modules larger than this are no translations: the emulator itself has 2 MB. */
const largestTranslation = 1_000_000;

/** Of set_jit_config in v86's module. */
const disabled = 0;
const maxPages = 1;
const maxExtraBasicBlocks = 3;

/** Hard at work is who has done so many instructions beyond the usual number a millisecond. Interpreted, 60,000 are done in one. */
const backlog = 40_000_000;
const usual = 5000;
/** v86 translates a page in which it has seen 200,000 instructions, and that number is fixed: so it is shown one slice of emulation in so many. */
const shownOneIn = 32;

/** A guest that does so much computes. One pod after another is a quarter of it; many at once reach it. */
const computing = { instructions: 150_000_000, ms: 5000 };
/** Ms after a computation or a clearing in which nothing is dropped, and translations that may come on top of theirs. */
const keptAtLeast = 120_000;
const mostLeftovers = 48;
/** Ms of such sparing, in all, after which so many translations are dropped all the same. Those that are still needed are back within seconds. */
const renewal = { ms: 600_000, count: 2 * mostLeftovers };

type SetJitConfig = (index: number, value: number) => void;

/** Sets the size of translations. `setJitConfig`: of v86's instantiated module. */
export function keepTranslationsSmall(setJitConfig: SetJitConfig): void {
  setJitConfig(maxPages, 1);
  setJitConfig(maxExtraBasicBlocks, 20);
}

/** Gives what says how many instructions were done since it was last asked. `counter`: v86's, which has 32 bits. */
export function instructionsSince(counter: () => number): () => number {
  let counted = counter();
  return () => {
    const before = counted;
    counted = counter();
    return (counted - before) >>> 0;
  };
}

/** What v86 has of translations. */
export interface Translations {
  setJitConfig: SetJitConfig;
  count(): number;
  clear(): void;
}

/** Gives what is to be called between slices of emulation, with the instructions since the last call and the time in ms. */
export function translateUnderLoad(translations: Translations): (instructions: number, now: number) => void {
  const sweep = dropLeftovers(translations);
  let last = 0;
  let load = 0;
  let slices = 0;
  return (instructions, now) => {
    load = Math.min(Math.max(0, load - (now - last) * usual) + instructions, 2 * backlog);
    last = now;
    translations.setJitConfig(disabled, Number(load < backlog || ++slices % shownOneIn !== 0));
    sweep(instructions, now);
  };
}

function dropLeftovers({ count, clear }: Translations): (instructions: number, now: number) => void {
  let done = { instructions: 0, since: 0 };
  let kept = { count: 0, since: 0 };
  let spared = 0;
  return (instructions, now) => {
    done.instructions += instructions;
    if (now - done.since < computing.ms) return;
    if (done.instructions >= computing.instructions) kept = { count: count(), since: now };
    const isSpared = now - kept.since < keptAtLeast;
    if (isSpared) spared += now - done.since;
    const haveAged = spared >= renewal.ms && kept.count > renewal.count;
    if (haveAged || (!isSpared && count() > kept.count + mostLeftovers)) {
      clear();
      spared = 0;
      kept = { count: 0, since: now };
    }
    done = { instructions: 0, since: now };
  };
}

/** Has translations compiled at once in this thread, which must be the emulator's own. */
export function compileTranslationsAtOnce(): void {
  const inBackground = WebAssembly.instantiate as (
    source: BufferSource,
    imports?: WebAssembly.Imports,
  ) => Promise<WebAssembly.WebAssemblyInstantiatedSource>;
  const instantiate = async (source: BufferSource, imports?: WebAssembly.Imports) => {
    if (source.byteLength > largestTranslation) return inBackground(source, imports);
    const module = new WebAssembly.Module(source);
    return { module, instance: new WebAssembly.Instance(module, imports) };
  };
  WebAssembly.instantiate = instantiate as typeof WebAssembly.instantiate;
}
