// Bundles the `drydock` command for the package, which has only cli/ and dist/.

import { join } from 'node:path';
import { copyQuickJs } from './bundle.mjs';
import { root } from './run.mjs';

/**
 * Rewrites the modules that need a checkout at run time. The shell's WebAssembly programs are read from the built page,
 * so that the package contains them only once.
 * @returns {Promise<import('vite').Plugin>}
 */
async function withoutCheckout() {
  const { build } = await import('esbuild');
  const worker = await build({ absWorkingDir: root, entryPoints: ['workers/utility.ts'], bundle: true, write: false });
  const siteAsset = (_, name) => `siteAsset('${name}')`;
  /** @type {[string, RegExp, (...match: string[]) => string][]} */
  const rewrites = [
    ['/shell/wasm/programs/manifest.ts', /new URL\('\.\/(.+?)', import\.meta\.url\)/g, siteAsset],
    ['/jq-wasm/dist/index.mjs', /join\(__dirname, "build", "(jq\.wasm)"\)/, siteAsset],
    ['/shell/wasm/node-thread.ts', /(?<== )bundleWorker\(\)/, () => JSON.stringify(worker.outputFiles[0]?.text)],
  ];
  return {
    name: 'drydock-without-checkout',
    enforce: 'pre',
    transform(code, id) {
      const rewrite = rewrites.find(([path]) => id.endsWith(path));
      if (!rewrite) return undefined;
      const [, pattern, replace] = rewrite;
      if (!code.match(pattern)) throw new Error(`${id} no longer matches ${pattern}`);
      return `import { siteAsset } from '/src/cli/built-site.ts';${code.replace(pattern, replace)}`;
    },
  };
}

/** Builds the command, with the licences of what is in it. */
export async function buildCommand(outDir = join(root, 'cli')) {
  const { build } = await import('vite');
  const { notices } = await import('./notices.mjs');
  await build({
    root,
    configFile: false,
    publicDir: false,
    logLevel: 'error',
    plugins: [await withoutCheckout(), notices().write],
    ssr: { noExternal: true },
    build: {
      ssr: 'src/cli/main.ts',
      outDir,
      emptyOutDir: true,
      target: 'node20',
      rolldownOptions: {
        output: {
          entryFileNames: 'drydock.mjs',
          chunkFileNames: '[name]-[hash].mjs',
          // Line breaks stay, because Node.js prints the source line of an uncaught error.
          minify: { compress: true, mangle: true, codegen: { removeWhitespace: false } },
          comments: { legal: true, annotation: false, jsdoc: false },
        },
      },
    },
  });
  copyQuickJs(outDir);
}
