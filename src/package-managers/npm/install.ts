// The shortcut for `npm ci`, and for `npm install` with a current lock file: the files of node_modules.

import { type Bytes, type Entry, fileEntry } from '../../image-store/file-tree.ts';
import { baseName, cleanPath } from '../../image-store/patterns.ts';
import { pluralize } from '../../lib/pluralize.ts';
import { assume, assumeNone, type Invocation, isCleanInstall, type PackageJson } from './invocation.ts';
import { dependenciesOf, fitsPlatform, type Locked, type LockedTree, reachable, readLockFile } from './lock.ts';
import { readTarball } from './tarball.ts';
import { fitsEngines } from './versions.ts';

/** The container holds both the archive and its files in memory. */
const maxArchiveBytes = 100e6;
const installScripts = 'preinstall install postinstall';
const omitsDev = /^--(omit=dev|production(=true)?|only=prod(uction)?)$/;
const changesNoFiles = /^(-q|-s|--(quiet|silent|no-audit|no-fund|no-progress|prefer-offline|ignore-scripts))$/;

export const isSupportedFlag = (flag: string): boolean => omitsDev.test(flag) || changesNoFiles.test(flag);

export const isForOtherPlatform = (locked: Locked): boolean => Boolean(locked.optional) && !fitsPlatform(locked);

export const assumeNoScripts = ({ scripts }: PackageJson): void =>
  assumeNone(scripts, `${installScripts} prepublish preprepare prepare postprepare dependencies`);

/** Checks that the shortcut applies, and selects the locked packages to install. */
function plan(invocation: Invocation) {
  const { args, files, manifest, manifestText, lockFile, isProduction } = invocation;
  const flags = args.slice(1);
  assume(manifestText !== undefined, 'package.json');
  for (const file of files) assume(['package-lock.json', 'yarn.lock'].includes(file), `no ${file}`);
  for (const flag of flags) assume(isSupportedFlag(flag), `no ${flag}`);
  assumeNone(manifest, 'overrides os cpu libc');
  assumeNoScripts(manifest);

  const { version, tree } = readLockFile(lockFile);
  assume(version > 1 || isCleanInstall(invocation), 'a lock file that npm would not upgrade');
  const includingDev = true;
  const usedPackages = reachable(tree, manifest, includingDev);
  assume(usedPackages.size === tree.size, 'a lock file without unused packages');

  const withDev = !isProduction && !flags.some((flag) => omitsDev.test(flag));
  const wanted = reachable(tree, manifest, withDev, isForOtherPlatform);
  return { tree, wanted };
}

const textOf = (file: Entry | undefined) => new TextDecoder().decode(file?.data);
const ordinaryProgramName = /^\w[\w.-]*$/;
const windowsShebang = /^#!.*\r/;

/** Makes the programs of the package at `path` executable, and returns their links in .bin. */
function linkPrograms(path: string, programs: Record<string, string>, files: Map<string, Entry>): Entry[] {
  const folder = path.replace(/^(.*\/)?node_modules\//, '');
  const nodeModules = path.slice(0, -folder.length);
  const links: Entry[] = [];
  for (const [program, target] of Object.entries(programs)) {
    const file = files.get(cleanPath(target));
    assume(file && ordinaryProgramName.test(program) && !windowsShebang.test(textOf(file)), 'ordinary programs');
    file.header.mode = 0o755;
    const linkname = `../${folder}/${file.header.name}`;
    links.push({ header: { name: `${nodeModules}.bin/${program}`, type: 'symlink', size: 0, linkname } });
  }
  return links;
}

/** A package's files at `path`, and the links to its programs. */
function place(tree: LockedTree, path: string, name: string, entries: Entry[]): Entry[] {
  const files = new Map(entries.map((entry) => [entry.header.name, entry]));
  const manifest: PackageJson = JSON.parse(textOf(files.get('package.json')));
  assumeNone(manifest.scripts, installScripts);
  assumeNone(manifest, 'libc');
  assume(fitsPlatform(manifest) && !files.has('binding.gyp'), 'portable packages');
  const listsProgramsByName = manifest.bin ? !Array.isArray(manifest.bin) : !manifest.directories?.bin;
  assume(listsProgramsByName, 'programs that are listed by name');
  // Throws if a dependency is unmet. This checks the peers, which version 1 of the lock file does not record.
  dependenciesOf(tree, path, manifest);

  const { bin = {} } = manifest;
  const programs = typeof bin === 'string' ? { [baseName(name)]: bin } : bin;
  const links = linkPrograms(path, programs, files);

  const placed: Entry[] = [];
  for (const [original, { header, data = new Uint8Array() }] of files) {
    // npm renames .gitignore to .npmignore, or drops it if that exists.
    const file = original.replace(/(^|\/)\.gitignore$/, '$1.npmignore');
    if (file !== original && files.has(file)) continue;
    const executeBits = (header.mode ?? 0) & 0o111;
    placed.push(fileEntry(`${path}/${file}`, data, 0o644 | executeBits));
  }
  return [...placed, ...links];
}

export type Download = (locked: Locked) => Promise<Bytes>;

/** The files of the `wanted` packages, and the links to their programs. */
export async function unpack(tree: LockedTree, wanted: LockedTree, download: Download): Promise<Entry[]> {
  // npm also drops an optional package for its engines, or for a dependency that it drops.
  for (const [path, locked] of wanted) {
    if (!locked.optional) continue;
    assume(fitsEngines(locked), 'optional packages for this Node.js');
    const { dependencies } = locked;
    for (const needed of dependenciesOf(tree, path, { dependencies })) assume(wanted.has(needed), needed);
  }

  let size = 0;
  const packages = await Promise.all(
    [...wanted]
      .sort(([a], [b]) => a.localeCompare(b, 'en'))
      .map(async ([path, locked]) => {
        const entries = await readTarball(await download(locked));
        for (const { header } of entries) size += header.size;
        assume(size <= maxArchiveBytes, 'smaller packages');
        return place(tree, path, locked.name, entries);
      }),
  );

  // Of two programs with one name, the first is linked.
  const entries = new Map<string, Entry>();
  for (const entry of packages.flat()) {
    if (!entries.has(entry.header.name)) entries.set(entry.header.name, entry);
  }
  return [...entries.values()];
}

export const summarize = (count: number): string =>
  count === 0 ? 'up to date' : `added ${pluralize(count, 'package')}`;

export async function installLocked(invocation: Invocation, download: Download) {
  const { tree, wanted } = plan(invocation);
  return { entries: await unpack(tree, wanted, download), summary: summarize(wanted.size) };
}
