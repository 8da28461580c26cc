// How the guest's code that v86 has translated to WebAssembly becomes machine code.
//
// The emulator translates one region of hot code at a time and interprets until the browser has compiled it. Compiled in the background, a translation waits
// behind the browser's own optimizer: 300 ms each on two busy cores, measured, where compiling at once takes 4. And the optimizer's time grows faster than
// the size of a function, so translations are kept small: one page of guest memory each instead of three.
//
// Still the optimizer takes 80 ms for a translation, and it takes nearly all, each of which then holds a quarter of a MiB. That pays for a program that computes, not for
// the start of a node or a pod, which is over sooner: so the emulator translates only while its guest is hard at work.

/** Modules larger than this are no translations: the emulator itself has 2 MB. */
const largestTranslation = 1_000_000;

/** Of set_jit_config in v86's module. */
const disabled = 0;
const maxPages = 1;
const maxExtraBasicBlocks = 3;

/** Hard at work is who has done so many instructions beyond the usual number a millisecond. Interpreted, 30,000 are done in one. */
const backlog = 40_000_000;
const usual = 5000;

type SetJitConfig = (index: number, value: number) => void;

/** Sets the size of translations. `setJitConfig`: of v86's instantiated module. */
export function keepTranslationsSmall(setJitConfig: SetJitConfig): void {
  setJitConfig(maxPages, 1);
  setJitConfig(maxExtraBasicBlocks, 20);
}

/** Gives what is to be called between slices of emulation, with v86's count of instructions, which has 32 bits, and the time in ms. Translations that are there stay in use. */
export function translateUnderLoad(setJitConfig: SetJitConfig): (instructions: number, now: number) => void {
  let last: { instructions: number; now: number } | undefined;
  let load = 0;
  return (instructions, now) => {
    if (last) load = Math.max(0, load - (now - last.now) * usual) + ((instructions - last.instructions) >>> 0);
    load = Math.min(load, 2 * backlog);
    last = { instructions, now };
    setJitConfig(disabled, Number(load < backlog));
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
