// Bundles the `drydock` command and the library `drydock/cluster` for the packages, which have no dependencies.

import { join } from 'node:path';
import { copyQuickJs } from './bundle.mjs';
import { root } from './run.mjs';
import { startChunks } from './start-chunks.ts';

/** Builds both, with the licences of what is in them. `headless` leaves out whatever needs the page. */
export async function buildCommand(outDir = join(root, 'cli'), { headless = false } = {}) {
  const { build, defaultServerConditions } = await import('vite');
  const esbuild = await import('esbuild');
  const { notices } = await import('./notices.mjs');
  const condition = headless ? 'drydock-headless' : 'drydock-package';
  await build({
    root,
    configFile: false,
    publicDir: false,
    logLevel: 'error',
    plugins: [notices().write, startChunks()],
    ssr: { noExternal: true, resolve: { conditions: [condition, ...defaultServerConditions] } },
    build: {
      ssr: true,
      outDir,
      emptyOutDir: true,
      target: 'node26',
      rolldownOptions: {
        input: { drydock: 'src/cli/main.ts', cluster: 'src/cli/bridge/library/index.ts' },
        output: {
          entryFileNames: '[name].mjs',
          chunkFileNames: '[name]-[hash].mjs',
          // Line breaks stay, because Node.js prints the source line of an uncaught error.
          // One character outside ASCII would make V8 store and scan its file at two bytes a character.
          minify: { compress: true, mangle: true, codegen: { removeWhitespace: false, asciiOnly: true } },
          comments: { legal: true, annotation: false, jsdoc: false },
        },
      },
    },
  });
  copyQuickJs(outDir);
  if (headless) return;
  const outfile = join(outDir, 'utility-worker.js');
  await esbuild.build({ absWorkingDir: root, entryPoints: ['workers/utility.ts'], bundle: true, outfile });
}
