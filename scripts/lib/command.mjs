// The `drydock` command as plain JavaScript, with everything it needs in it.

import { join } from 'node:path';
import { copyQuickJs } from './bundle.mjs';
import { root } from './run.mjs';

/** Builds the command into cli/, with the licences of what is in it. */
export async function buildCommand() {
  const { build } = await import('vite');
  const { notices } = await import('./notices.mjs');
  await build({
    root,
    configFile: false,
    publicDir: false,
    logLevel: 'error',
    plugins: [notices().write],
    ssr: { noExternal: true },
    build: {
      ssr: 'src/cli/main.ts',
      outDir: 'cli',
      emptyOutDir: true,
      target: 'node20',
      rolldownOptions: { output: { entryFileNames: 'drydock.mjs', chunkFileNames: '[name]-[hash].mjs' } },
    },
  });
  copyQuickJs(join(root, 'cli'));
}
