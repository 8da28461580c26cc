// The shortcut for `npm ci`, and for `npm install` with a current lock file: the files of node_modules.

import { type Bytes, type Entry, fileEntry } from '../../image-store/file-tree.ts';
import { baseName, cleanPath } from '../../image-store/patterns.ts';
import { assume, assumeNone, type Invocation, type PackageJson } from './invocation.ts';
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

function plan({ args: [command, ...flags], files, manifest, manifestText, lockFile, isProduction }: Invocation) {
  assume(manifestText !== undefined, 'package.json');
  for (const file of files) assume(['package-lock.json', 'yarn.lock'].includes(file), `no ${file}`);
  for (const flag of flags) assume(isSupportedFlag(flag), `no ${flag}`);
  assumeNone(manifest, 'overrides os cpu libc');
  assumeNoScripts(manifest);
  const { version, tree } = readLockFile(lockFile);
  assume(version > 1 || command?.startsWith('c'), 'a lock file that npm would not upgrade');
  assume(reachable(tree, manifest, true).size === tree.size, 'a lock file without unused packages');
  const withDev = !isProduction && !flags.some((flag) => omitsDev.test(flag));
  const wanted = reachable(tree, manifest, withDev, isForOtherPlatform);
  return { tree, wanted };
}

/** A package's files at `path`, and the links to its programs. */
function place(tree: LockedTree, path: string, name: string, entries: Entry[]): Entry[] {
  const files = new Map(entries.map((entry) => [entry.header.name, entry]));
  const textOf = (file: string) => new TextDecoder().decode(files.get(file)?.data);
  const manifest: PackageJson = JSON.parse(textOf('package.json'));
  assumeNone(manifest.scripts, installScripts);
  assumeNone(manifest, 'libc');
  assume(fitsPlatform(manifest) && !files.has('binding.gyp'), 'portable packages');
  assume(manifest.bin ? !Array.isArray(manifest.bin) : !manifest.directories?.bin, 'programs that are listed by name');
  // Version 1 of the lock file does not record peers.
  dependenciesOf(tree, path, manifest);

  const { bin = {} } = manifest;
  const folder = path.replace(/^(.*\/)?node_modules\//, '');
  const programs = Object.entries(typeof bin === 'string' ? { [baseName(name)]: bin } : bin);
  const links = programs.map(([program, target]): Entry => {
    const file = files.get(cleanPath(target));
    assume(file && /^\w[\w.-]*$/.test(program) && !/^#!.*\r/.test(textOf(file.header.name)), 'ordinary programs');
    file.header.mode = 0o755;
    const link = `${path.slice(0, -folder.length)}.bin/${program}`;
    return { header: { name: link, type: 'symlink', size: 0, linkname: `../${folder}/${file.header.name}` } };
  });
  const placed = [...files].flatMap(([original, { header, data = new Uint8Array() }]) => {
    const file = original.replace(/(^|\/)\.gitignore$/, '$1.npmignore');
    return file !== original && files.has(file)
      ? []
      : fileEntry(`${path}/${file}`, data, 0o644 | ((header.mode ?? 0) & 0o111));
  });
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
  for (const entry of packages.flat()) if (!entries.has(entry.header.name)) entries.set(entry.header.name, entry);
  return [...entries.values()];
}

export const summarize = (count: number): string =>
  count === 0 ? 'up to date' : `added ${count} package${count === 1 ? '' : 's'}`;

export async function installLocked(invocation: Invocation, download: Download) {
  const { tree, wanted } = plan(invocation);
  return { entries: await unpack(tree, wanted, download), summary: summarize(wanted.size) };
}
