// One file of plain JavaScript out of TypeScript sources, made again only when one of them has changed: Node starts it in a fraction of the time that hundreds of
// modules take, and runs it without a loader's help.

import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ensureGenerated, root } from './run.mjs';

const folder = join(root, 'node_modules', '.cache', 'drydock');

/** @param {string} file */
function changedAt(file) {
  return statSync(join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

const quickJs = 'node_modules/@jitl/quickjs-wasmfile-release-sync/dist/';

/**
 * QuickJS loads its WebAssembly from the directory of the bundle.
 * @param {string} directory
 */
export function copyQuickJs(directory) {
  const name = 'emscripten-module.wasm';
  const temporary = join(directory, `${name}.${process.pid}`);
  copyFileSync(join(root, quickJs, name), temporary);
  renameSync(temporary, join(directory, name));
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
  if (!existsSync(join(root, 'src', 'api', 'generated', 'schema.ts'))) await ensureGenerated();
  const { build } = await import('esbuild');
  mkdirSync(folder, { recursive: true });
  const own = `${out}.${process.pid}`;
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    outfile: own,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    metafile: true,
    logLevel: 'error',
    plugins: [rawImports],
    external: ['bufferutil', 'utf-8-validate'],
    // Bundled CommonJS packages ask for Node's own modules.
    banner: {
      js: "import { createRequire as drydockRequire } from 'node:module'; const require = drydockRequire(import.meta.url);",
    },
  });
  const files = Object.keys(metafile.inputs).map((file) => file.replace(/\?raw$/, ''));
  if (files.some((file) => file.includes(quickJs))) copyQuickJs(folder);
  renameSync(own, out);
  const inputs = files.map((file) => [relative(root, join(root, file)), changedAt(file)]);
  writeFileSync(stamp, JSON.stringify(Object.fromEntries(inputs)));
  return out;
}
