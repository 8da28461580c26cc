// One layer of container images, made from Debian's i386 packages and files of ours as its recipe (images/containers/<name>/recipe.json) says.
//
// A layer holds only what the layers below it do not. Layers are kept in the cache one by one: a change of one builds that one and those above it anew.

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { Zstd } from '@hpcc-js/wasm-zstd';
import { addBusyboxLinks, addPrograms, readLibrary, Tree, tar } from './archive.ts';
import { busyboxHash, unpackBusybox } from './busybox.mjs';
import { addBytecode } from './bytecode.ts';
import { gcc } from './compiler.mjs';
import { cached, images, recipeHash, say, sha256 } from './context.mjs';
import { isElf, stubLibrary } from './elf.ts';
import { installLauncher, launcherHash } from './node-launcher.ts';
import { addNpmPackage, addNpmTarballs } from './npm-packages.ts';
import { copyrightsOf, unpackPackages } from './packages.ts';
import { precompilePip } from './precompile.ts';
import { prepare } from './prepare.ts';
import { addWheels } from './wheels.ts';

const source = join(images, 'containers');
// raise it when the same recipe gives another layer than before: layers are kept by their recipes
const format = 1;

/**
 * @typedef {object} LayerRecipe
 * @property {string} [on] the layer below
 * @property {string} [suite] of Debian, default trixie
 * @property {string[]} [packages] are unpacked with what they depend on
 * @property {boolean} [alone] without that: the layers below have the libraries
 * @property {string[]} [programs] of these, and libraries by name, with the libraries they need; one that ends threads loads libgcc_s.so.1 unasked
 * @property {string[]} [copy] files and directories of these as they are (programs in them with their libraries)
 * @property {Record<string, string[]>} [selections] package -> what `apt-get install` takes from this layer and those below: files, directories and `links`
 * @property {string[]} [without] regular expressions of paths that are not copied
 * @property {boolean} [minified] nor scripts and style sheets that lie beside their minified forms
 * @property {Record<string, string>} [standIns] libraries that are loaded and never called here; values: what their functions return
 * @property {string} [files] folder of files of ours, default <name>/files; those in <name>/appended are appended to the packages' files
 * @property {Record<string, string>} [compile] program -> folder of C files
 * @property {string} [prepared] where that goes which the script <name>/prepare.sh makes with the layer's programs
 * @property {boolean} [nodeLauncher] its Node.js starts through a program of ours (node-launcher.ts)
 * @property {boolean} [bytecode] its Python modules are compiled
 * @property {string} [precompiledPip] the directory of pip, which gets a table of what it compiles on import (precompile.ts)
 * @property {object} [wheels] the packages are added as wheels, with these options (wheels.ts)
 * @property {object} [npmPackage] a pinned npm package, unpacked (npm-packages.ts)
 * @property {boolean} [npmLock] it holds the tarballs of <name>/package-lock.json
 * @property {number} [zstdLevel] overrides the level chosen by size; changing it changes the layer's digest
 * @property {boolean} [busybox] it has busybox, and links for its applets
 * @property {string} [appletsAlsoIn] a directory that gets those links too, where no program has the name: manifests say /usr/bin/tail
 * @property {Record<string, string>} [links]
 * @property {string[]} [hidden] what the layers below have and an image with this one has not
 * @property {Record<string, string[]>} [elsewhere] directory -> programs of the packages that lie in it, out of the PATH; the layers below have their libraries
 * @property {Record<string, string>} [archives] tar -> directory whose files it holds once more: a node reads one file many times quicker than a thousand
 * @property {Record<string, number | [number, string]>} [directories] owner, or owner and mode
 * @property {Record<string, number>} [users]
 */

const hasMinified = (base, path) =>
  /(?<!\.min)\.(js|css)$/.test(path) && base.find([path.replace(/\.(js|css)$/, '.min.$1')]) !== undefined;

/** Copies a file or directory of the packages, links as links, programs with their libraries. */
function copyFrom(tree, base, path, isExcluded, provided) {
  if (isExcluded(path)) return;
  const entry = base.entries.get(path);
  if (!entry) throw new Error(`${path} is not in the packages`);
  if (entry.directory) {
    tree.directory(path, entry.mode);
    for (const name of base.names(path)) copyFrom(tree, base, posix.join(path, name), isExcluded, provided);
  } else if (entry.link !== undefined) tree.link(path, entry.link);
  else if (isElf(entry.content)) addPrograms(tree, base, [path], provided);
  else tree.file(path, entry.content, entry.mode);
}

/** The program compiled from a directory of C files. */
async function compile(directory) {
  const work = mkdtempSync(join(tmpdir(), 'drydock-layer-'));
  try {
    const files = readdirSync(directory).filter((name) => name.endsWith('.c'));
    const out = join(work, 'program');
    const options = ['-Os', '-Wall', '-Wextra', '-Werror', '-static', '-s', '-pthread'];
    await gcc(...options, '-o', out, ...files.map((name) => join(directory, name)), '-lm');
    return readFileSync(out);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

const passwd = (users, line) => Object.entries(users).map(line).join('');

async function fill(tree, { name, recipe, users }, below) {
  const { suite = 'trixie', packages = [], programs = [], copy = [], without = [], standIns = {} } = recipe;
  const unpacked = await unpackPackages(suite, packages, { dependencies: !recipe.alone });
  const base = unpacked.files;
  if (recipe.nodeLauncher) await installLauncher(base);
  const provided = new Map();
  for (const [library, value] of Object.entries(standIns))
    provided.set(library, stubLibrary(readLibrary(base, library), Number(value)));
  addPrograms(tree, base, programs, provided);
  const patterns = without.map((pattern) => new RegExp(pattern));
  const isExcluded = (path) =>
    patterns.some((pattern) => pattern.test(path)) || (recipe.minified && hasMinified(base, path));
  for (const path of copy) copyFrom(tree, base, path, isExcluded, provided);
  if (recipe.selections) {
    const select = ([selected, paths]) => {
      const own = new Tree();
      for (const path of paths)
        if (recipe.links[path]) own.link(path, recipe.links[path]);
        else if (path.includes('/bin/')) for (const target of [own, tree]) addPrograms(target, base, [path], provided);
        else for (const target of [own, tree]) copyFrom(target, base, path, isExcluded, provided);
      const { version } = unpacked.packages.find((each) => each.name === selected);
      return [selected, { version, files: own.sorted().map(([path]) => path.slice(1)) }];
    };
    tree.file('/selections.json', JSON.stringify(Object.fromEntries(Object.entries(recipe.selections).map(select))));
    // a course's layer replaces this index
    tree.file('/Packages', '');
  }
  for (const [path, folder] of Object.entries(recipe.compile ?? {}))
    tree.file(path, await compile(join(source, folder)), 0o755);
  const files = join(source, recipe.files ?? join(name, 'files'));
  if (recipe.prepared) {
    const whole = new Tree();
    addPrograms(whole, base, programs, provided);
    for (const path of copy) copyFrom(whole, base, path, () => false, provided);
    if (existsSync(files)) whole.copy(files);
    say('images', `layer ${name}: running prepare.sh in v86`);
    const script = readFileSync(join(source, name, 'prepare.sh'), 'utf8');
    const output = await prepare(
      script,
      whole,
      below.map(({ file }) => file),
    );
    for (const [path, { directory, content, mode }] of output.sorted())
      if (directory) tree.directory(recipe.prepared + path);
      else tree.file(recipe.prepared + path, content, mode);
  }
  if (recipe.wheels) await addWheels(tree, suite, packages, recipe.wheels);
  if (recipe.npmPackage) await addNpmPackage(tree, recipe.npmPackage, isExcluded);
  if (recipe.npmLock) await addNpmTarballs(tree, join(source, name, 'package-lock.json'));
  if (recipe.busybox) {
    unpacked.packages.push(await unpackBusybox(base));
    addPrograms(tree, base, ['/bin/busybox'], provided);
    addBusyboxLinks(tree, base);
  }
  if (existsSync(files)) tree.copy(files);
  const appended = join(source, name, 'appended');
  for (const [path, { content }] of existsSync(appended) ? new Tree().copy(appended).entries : [])
    if (content) tree.file(path, Buffer.concat([base.read(path), content]));
  if (recipe.precompiledPip) await precompilePip(tree, recipe.precompiledPip);
  if (recipe.bytecode) await addBytecode(tree, 'UNCHECKED_HASH');
  for (const [path, target] of Object.entries(recipe.links ?? {})) tree.link(path, target);
  for (const path of recipe.hidden ?? []) tree.file(posix.join(posix.dirname(path), `.wh.${posix.basename(path)}`), '');
  for (const [directory, paths] of Object.entries(recipe.elsewhere ?? {}))
    for (const path of paths) tree.file(posix.join(directory, posix.basename(path)), base.read(path), 0o755);
  for (const [path, directory] of Object.entries(recipe.archives ?? {}))
    tree.file(path, await tar(tree.followed(directory)));
  for (const [path, value] of Object.entries(recipe.directories ?? {})) {
    const [owner, mode] = typeof value === 'number' ? [value, '755'] : value;
    tree.directory(path, Number.parseInt(mode, 8), owner);
    tree.entries.get(path).owner = owner;
  }
  if (recipe.users) {
    const homeOf = (user) => (tree.entries.has(`/home/${user}`) ? `/home/${user}` : '/nonexistent');
    tree.file(
      '/etc/passwd',
      passwd(
        users,
        ([user, id]) =>
          `${user}:x:${id}:${id}:${user}:${id ? homeOf(user) : '/root'}:${id ? '/bin/false' : '/bin/sh'}\n`,
      ),
    );
    tree.file(
      '/etc/group',
      passwd(users, ([user, id]) => `${user === 'nobody' ? 'nogroup' : user}:x:${id}:\n`),
    );
  }
  return {
    packages: unpacked.packages,
    copyright: copyrightsOf(
      base,
      unpacked.packages.map((each) => each.name),
    ),
  };
}

const keyOf = (entry) =>
  entry.directory
    ? `directory ${entry.mode} ${entry.owner ?? 0}`
    : entry.link !== undefined
      ? `link ${entry.link}`
      : `file ${entry.mode} ${sha256(entry.content)}`;

/** Links in `directory` for the applets that the layers below have in /bin. */
function linkApplets(tree, below, directory) {
  for (const [path, key] of Object.entries(below)) {
    const link = posix.join(directory, posix.basename(path));
    if (key === 'link busybox' && !tree.entries.has(link)) tree.link(link, '/bin/busybox');
  }
}

/** Takes out what the layers below have just so, except the directories that lead to something new: their modes would be lost. */
function removePresent(tree, below) {
  for (const [path, entry] of [...tree.entries])
    if (entry.below || below[path] === keyOf(entry)) tree.entries.delete(path);
  for (const path of [...tree.entries.keys()])
    for (let parent = posix.dirname(path); parent !== '/'; parent = posix.dirname(parent)) {
      const known = /^directory (\d+) (\d+)$/.exec(below[parent] ?? '');
      if (known && !tree.entries.has(parent))
        tree.entries.set(parent, { directory: true, mode: Number(known[1]), owner: Number(known[2]) });
    }
}

/**
 * A layer as its recipe describes it, built or not. `hash` covers everything that it is made from.
 * @param {string} name
 * @param {LayerRecipe} recipe
 * @param {{ name: string, hash: string, users: Record<string, number> }} [parent] the layer below
 */
export function planLayer(name, recipe, parent) {
  const users = { ...parent?.users, ...recipe.users };
  const own = [
    recipe.files ?? join(name, 'files'),
    join(name, 'appended'),
    join(name, 'prepare.sh'),
    join(name, 'package-lock.json'),
    ...Object.values(recipe.compile ?? {}),
  ];
  const inputs = own.filter((path) => existsSync(join(source, path))).map((path) => join('images/containers', path));
  if (recipe.bytecode || recipe.wheels) inputs.push('scripts/build-node-image/bytecode.ts');
  if (recipe.precompiledPip) inputs.push('scripts/build-node-image/precompile.ts');
  if (recipe.wheels) inputs.push('scripts/build-node-image/wheels.ts');
  const hash = recipeHash(
    inputs,
    String(format),
    JSON.stringify(recipe.users ? { ...recipe, users } : recipe),
    parent ? `layer-${parent.name}-${parent.hash}` : '',
    JSON.stringify(users),
    ...(recipe.busybox ? [busyboxHash()] : []),
    ...(recipe.nodeLauncher ? [launcherHash()] : []),
  );
  return { name, recipe, users, hash };
}

/**
 * Builds a planned layer on the built layers `below` (uppermost first), unless it is cached.
 * Resolves with { file, copyright, diffId, digest, size, unpacked, packages, entries }.
 */
export async function buildLayer(plan, below) {
  const { name, recipe, hash } = plan;
  const directory = await cached(`layer-${name}`, hash, async (out) => {
    const entries = below[0]?.entries ?? {};
    const tree = new Tree();
    // links may be busybox's, which a real program of that name replaces
    for (const [path, key] of Object.entries(entries))
      if (!key.startsWith('link')) tree.entries.set(path, { below: true });
    const { packages, copyright } = await fill(tree, plan, below);
    if (recipe.appletsAlsoIn) linkApplets(tree, entries, recipe.appletsAlsoIn);
    writeFileSync(join(out, 'copyright'), copyright);
    removePresent(tree, entries);
    const archive = await tar(tree);
    // level 19 is a tenth smaller, but would take minutes for the large layers
    const level = recipe.zstdLevel ?? (archive.length < 8 * 2 ** 20 ? 19 : 12);
    const packed = (await Zstd.load()).compress(archive, level);
    writeFileSync(join(out, 'layer.tar.zst'), packed);
    const all = { ...entries, ...Object.fromEntries([...tree.entries].map(([path, entry]) => [path, keyOf(entry)])) };
    const facts = { diffId: sha256(archive), digest: sha256(packed), size: packed.length, unpacked: archive.length };
    writeFileSync(join(out, 'layer.json'), JSON.stringify({ ...facts, packages, entries: all }));
    const MiB = (bytes) => (bytes / 1048576).toFixed(1);
    say('images', `layer ${name}: ${MiB(packed.length)} MiB, ${MiB(archive.length)} MiB unpacked`);
  });
  const read = (file) => readFileSync(join(directory, file), 'utf8');
  return { ...JSON.parse(read('layer.json')), copyright: read('copyright'), file: join(directory, 'layer.tar.zst') };
}

/** The version of a package as its makers count: "5:8.0.2-3+deb13u3" is 8.0.2. */
export const upstreamVersion = (version) => /^(?:\d+:)?([\d.]+)/.exec(version)?.[1] ?? version;
