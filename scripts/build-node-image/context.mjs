// Shared by the steps of the node image build: paths, progress lines, running programs, the content-addressed cache and its lock.
//
// The cache (${XDG_CACHE_HOME:-~/.cache}/drydock) holds one directory per product and recipe hash. A product is complete when its directory exists:
// it is filled under another name and renamed.
//
// Compiled products and the most used layers are committed in images/built, so that a machine without compiler and network has them ready. When
// such a product's recipe changes, whoever builds it finds the new one there, to be committed with the recipe.

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { basename, join, relative, sep } from 'node:path';
import { copyTree } from '../lib/copy.mjs';
import { renameWhenClosed } from '../lib/rename.mjs';
import { root } from '../lib/run.mjs';

export { root };
export const images = join(root, 'images');
const built = join(images, 'built');
export const cache = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'drydock');

const started = Date.now();

/** One progress line: "[ 12 s] kernel: compiling 40 %". */
export function say(step, words) {
  const seconds = String(Math.round((Date.now() - started) / 1000)).padStart(4);
  console.log(`[${seconds} s] ${step}: ${words}`);
}

/** Runs a program; resolves with its standard output. `line` sees each line as it comes. Rejects with the last lines of what it said. */
export function program(command, args, { line, ...options } = {}) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], ...options });
    const stop = () => child.kill();
    process.once('exit', stop);
    let out = '';
    let said = '';
    let partial = '';
    const take = (text) => {
      said = (said + text).slice(-4000);
      if (!line) return;
      partial += text;
      const lines = partial.split('\n');
      partial = lines.pop();
      for (const each of lines) line(each);
    };
    child.stdout.setEncoding('utf8').on('data', (text) => {
      if (!line) out += text;
      take(text);
    });
    child.stderr.setEncoding('utf8').on('data', take);
    child.on('error', reject);
    child.on('close', (code) => {
      process.off('exit', stop);
      if (code === 0) resolve(out);
      else reject(new Error(`${command} ${args.slice(0, 4).join(' ')} ended with ${code}:\n${said}`));
    });
  });
}

export const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');

/** Writes a file so that no reader sees a part of it. */
export function writeAtomically(path, content) {
  writeFileSync(`${path}.partial`, content);
  renameWhenClosed(`${path}.partial`, path);
}

/** Every file below the given paths but tests: relative to the repository, with forward slashes, sorted. */
export function filesBelow(paths) {
  const found = [];
  const visit = (path) => {
    if (statSync(path).isDirectory()) for (const name of readdirSync(path)) visit(join(path, name));
    else if (!/\.(test\.ts|DS_Store)$/.test(path)) found.push(relative(root, path).split(sep).join('/'));
  };
  for (const path of paths) visit(join(root, path));
  return found.sort();
}

/** A hash over the names, modes and contents of a recipe's inputs, and over earlier hashes: the same on every machine. */
export function recipeHash(paths, ...more) {
  const hash = createHash('sha256');
  for (const file of filesBelow(paths)) {
    const bytes = readFileSync(join(root, file));
    // Windows has no mode that says so
    const mode = bytes.toString('latin1', 0, 2) === '#!' ? 'x' : '-';
    hash.update(`${file} ${mode} ${bytes.length}\n`).update(bytes);
  }
  for (const text of more) hash.update(`${text}\n`);
  return hash.digest('hex').slice(0, 24);
}

/** Puts a product in the place of its forerunner under version control, if it has one there. */
function keep(name, directory) {
  const earlier = existsSync(built) ? readdirSync(built).filter((each) => each.replace(/-[^-]*$/, '') === name) : [];
  if (earlier.length === 0) return;
  copyTree(directory, join(built, basename(directory)));
  for (const each of earlier) rmSync(join(built, each), { recursive: true });
  say(name, 'rebuilt in images/built: update images/committed.json, and commit both with the recipe');
}

/** Whether `cached` has nothing to build. */
export const isCached = (name, hash) => [built, cache].some((place) => existsSync(join(place, `${name}-${hash}`)));

/** The directory of a product, made by `make(directory)` unless the cache or images/built has it. Its name carries `hash`. */
export async function cached(name, hash, make) {
  const ready = join(built, `${name}-${hash}`);
  if (existsSync(ready)) return ready;
  const directory = await assembled(name, hash, make);
  keep(name, directory);
  return directory;
}

/** The same for products that are never committed. */
export async function assembled(name, hash, make) {
  const directory = join(cache, `${name}-${hash}`);
  if (!existsSync(directory)) await fill(directory, make);
  return directory;
}

async function fill(directory, make) {
  const half = `${directory}.partial`;
  rmSync(half, { recursive: true, force: true });
  mkdirSync(half, { recursive: true });
  const discard = () => rmSync(half, { recursive: true, force: true });
  process.once('exit', discard);
  try {
    await make(half);
    renameWhenClosed(half, directory);
  } finally {
    process.off('exit', discard);
    discard();
  }
}

const alive = (pid) => {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
};

/** Runs `work` while holding the cache's lock; waits for another build to finish first. */
export async function locked(work) {
  mkdirSync(cache, { recursive: true });
  const lock = join(cache, 'lock');
  for (let told = false; ; told = true) {
    try {
      writeFileSync(lock, String(process.pid), { flag: 'wx' });
      break;
    } catch (error) {
      if (error.code !== 'EEXIST') throw error;
    }
    let owner = 0;
    let age = 0;
    try {
      owner = Number(readFileSync(lock, 'utf8'));
      age = Date.now() - statSync(lock).mtimeMs;
    } catch {
      continue;
    }
    // containers give the same numbers again and again: the lock of a build that was killed in one may carry ours
    // a lock stays empty if its build was killed before it wrote its number
    if (owner === process.pid || (owner ? !alive(owner) : age > 10_000)) rmSync(lock, { force: true });
    else {
      if (!told) say('image', 'another build is running: waiting for it');
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }
  const release = () => rmSync(lock, { force: true });
  process.on('exit', release);
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(1));
  try {
    return await work();
  } finally {
    release();
    process.off('exit', release);
  }
}
