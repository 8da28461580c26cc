// Locates the shell's WebAssembly programs in the page and in tests. Import it as "#shell-assets", for which the
// bundled command has src/cli/packed-assets.ts or checkout-assets.ts instead.

/** `url` is the one in the manifest. */
export const programUrl = (url: URL): URL => url;

/** By default, jq-wasm finds its own module. */
export const jqOptions = (): { wasmURL?: URL } => ({});

/**
 * The utility worker as one script, for Node.js, where each thread would otherwise load its sources again.
 * Modules are loaded at run time to keep them out of the page's bundle. `source` is this file's URL.
 */
export function workerScript(source: string | URL = import.meta.url): string {
  const load = process.getBuiltinModule('node:module').createRequire(source);
  const { buildSync }: typeof import('esbuild') = load('esbuild');
  const entryPoints = [load.resolve('../../../workers/utility.ts')];
  return buildSync({ entryPoints, bundle: true, write: false }).outputFiles[0]!.text;
}
