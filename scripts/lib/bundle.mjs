// Bundles TypeScript for Node, which starts a bundle faster than its many sources. A bundle is cached until one of its
// sources changes. Dynamic imports become chunks, so that a command loads only the code that it runs.

import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join, relative } from 'node:path';
import { renameWhenClosed } from './rename.mjs';
import { ensureGenerated, root } from './run.mjs';

const cache = join(root, 'node_modules', '.cache', 'drydock');
/** In ms. A running command may still import the chunks of an earlier bundle. */
const chunkLifetime = 24 * 3_600_000;

/** @param {string} file */
function changedAt(file) {
  return statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

/**
 * @param {string} path
 * @param {Uint8Array} content
 */
function writeAtomically(path, content) {
  const temporary = `${path}.${process.pid}`;
  writeFileSync(temporary, content);
  renameWhenClosed(temporary, path);
}

const quickJs = 'node_modules/@jitl/quickjs-wasmfile-release-sync/dist/';

/**
 * QuickJS loads its WebAssembly from the directory of the bundle.
 * @param {string} directory
 */
export function copyQuickJs(directory) {
  const name = 'emscripten-module.wasm';
  writeAtomically(join(directory, name), readFileSync(join(root, quickJs, name)));
}

/**
 * Imports `FILE.ts?raw` as text, as Vite does.
 * @type {import('esbuild').Plugin}
 */
const rawImports = {
  name: 'raw',
  setup: (build) =>
    build.onLoad({ filter: /\.ts$/ }, ({ path, suffix }) =>
      suffix === '?raw' ? { contents: readFileSync(path), loader: 'text' } : undefined,
    ),
};

/**
 * Path of the bundle of `entry` (relative to the repository), made now if it is not fresh.
 * @param {string} entry
 * @returns {Promise<string>}
 */
export async function bundle(entry) {
  const name = entry.replace(/\W+/g, '-');
  const folder = join(cache, name);
  const out = join(folder, `${name}.mjs`);
  const stamp = join(folder, `${name}.json`);
  try {
    /** @type {Record<string, number>} */
    const inputs = JSON.parse(readFileSync(stamp, 'utf8'));
    if (Object.entries(inputs).every(([file, time]) => changedAt(file) === time)) return out;
  } catch {
    // never made yet
  }
  // a fresh clone does not have them, and a bundle may be the first thing that is made there
  if (!existsSync(join(root, 'src', 'kubernetes', 'api', 'generated', 'schema.ts'))) await ensureGenerated();
  const { build } = await import('esbuild');
  mkdirSync(folder, { recursive: true });
  const { metafile, outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: { [name]: entry },
    outdir: folder,
    outExtension: { '.js': '.mjs' },
    write: false,
    splitting: true,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    metafile: true,
    logLevel: 'error',
    plugins: [rawImports],
    // These select and configure src/cli/checkout-assets.ts. "module" is esbuild's default.
    conditions: ['drydock-checkout', 'module'],
    define: { checkoutFromBundle: JSON.stringify(relative(realpathSync(folder), root)) },
    external: ['bufferutil', 'utf-8-validate', 'jq-wasm'],
    // Bundled CommonJS packages ask for Node's own modules.
    banner: {
      js: "import { createRequire as drydockRequire } from 'node:module'; const require = drydockRequire(import.meta.url);",
    },
  });
  const files = Object.keys(metafile.inputs).map((file) => file.replace(/\?raw$/, ''));
  if (files.some((file) => file.includes(quickJs))) copyQuickJs(folder);
  // The entry point comes last, because another process may start it at any time.
  const outputs = outputFiles.toSorted((a, b) => Number(a.path === out) - Number(b.path === out));
  for (const { path, contents } of outputs) writeAtomically(path, contents);
  for (const file of readdirSync(folder).map((each) => join(folder, each)))
    if (changedAt(relative(root, file)) < Date.now() - chunkLifetime) rmSync(file, { force: true });
  const inputs = files.map((file) => [relative(root, join(root, file)), changedAt(file)]);
  writeFileSync(stamp, JSON.stringify(Object.fromEntries(inputs)));
  return out;
}
