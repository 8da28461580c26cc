// Runs the recipes. Each stage of a package runs once, when it is first needed.

import { readFileSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { sha256 } from '../build-node-image/context.mjs';
import { configure } from './autotools.ts';
import { type Recipe, recipes } from './recipes.ts';
import { compilerHash } from './toolchain.ts';
import { buildRoot, Workspace } from './workspace.ts';

/** Only Asyncify's own clean-up passes run. A full -Os takes three times as long, and its output compresses worse. */
const optimizerFlags = [
  '--optimize-level=1',
  '--shrink-level=1',
  '--no-validation',
  '--asyncify',
  '--strip-debug',
  '--strip-producers',
  '--strip-target-features',
];

function stage<T>(work: (name: string, recipe: Recipe) => Promise<T>): (name: string) => Promise<T> {
  const results = new Map<string, Promise<T>>();
  return (name) => {
    const recipe = recipes[name];
    if (!recipe) throw new Error(`there is no recipe for ${name}`);
    const result = results.get(name) ?? work(name, recipe);
    results.set(name, result);
    return result;
  };
}

const configured = stage(async (name, recipe): Promise<Workspace> => {
  const source = await Workspace.open(name, [compilerHash()], recipe.suite);
  if (!recipe.configure) return source;
  const { after, options, script } = recipe.configure;
  await configure(source, options?.(source) ?? [], after ? await configured(after) : undefined, script);
  return source;
});

const compiled = stage(async (name, recipe): Promise<Workspace> => {
  const source = await configured(name);
  // always link, because make does not know about the glue
  for (const path of Object.keys(recipe.programs)) rmSync(source.path(path), { force: true });
  await recipe.compile(source, compiled);
  return source;
});

/** Adds Asyncify, with which the host suspends a program in a system call. */
async function instrument(source: Workspace, path: string): Promise<Buffer> {
  const linked = readFileSync(source.path(path));
  // wasm-ld only warns, and replaces the call with a trap
  if (linked.includes('signature_mismatch:')) throw new Error(`${path} calls a function with the wrong signature`);
  await source.step(`optimize ${basename(path)}`, [sha256(linked), ...optimizerFlags], () =>
    source.run('wasm-opt', path, ...optimizerFlags, '-o', `${path}.wasm`),
  );
  const bytes = readFileSync(source.path(`${path}.wasm`));
  if (bytes.includes(buildRoot)) throw new Error(`${path} contains the path of the build directory`);
  return bytes;
}

export const buildPackage = stage(async (name, { programs }) => {
  const source = await compiled(name);
  const modules = [];
  for (const [path, commands] of Object.entries(programs))
    modules.push({ name: basename(path), commands, bytes: await instrument(source, path) });
  return { source, modules };
});
