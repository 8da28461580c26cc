// The shortcut for `npm ci`, and for `npm install` with a current lock file: the changes to node_modules.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import { type Entry, fileEntry } from '../../nodes/image-store/file-tree.ts';
import { baseName, cleanPath, parentOf } from '../../nodes/image-store/patterns.ts';
import { changesFile, compare, hiddenLockPath } from './installed.ts';
import {
  assume,
  assumeNone,
  assumeWellFormed,
  type Invocation,
  isCleanInstall,
  type PackageJson,
  parseObject,
} from './invocation.ts';
import {
  dependenciesOf,
  fitsPlatform,
  type Locked,
  type LockedTree,
  ordinaryProgramName,
  reachable,
  readLockFile,
  splitPath,
} from './lock.ts';
import { formatHiddenLockFile } from './lock-writer.ts';
import { compareNames } from './tree.ts';
import type { Unpacker } from './unpacker.ts';
import { fitsEngines } from './versions.ts';

export interface Installation {
  /**
   * What the npm script does with the entries.
   * - "local", "global": unpacks them in the project, or in /usr/local.
   * - "clean": empties node_modules first.
   * - "update": first deletes what the file from `changesFile` lists.
   * - "lock": they are only a lock file, from which the real npm installs without resolving.
   */
  outcome: 'local' | 'global' | 'clean' | 'update' | 'lock';
  entries: Entry[];
  summary: string;
}

const installScripts = 'preinstall install postinstall';
const omitsDev = /^--(omit=dev|production(=true)?|only=prod(uction)?)$/;
const changesNoFiles = /^(-q|-s|--(quiet|silent|no-audit|no-fund|no-progress|prefer-offline|ignore-scripts))$/;

export const isSupportedFlag = (flag: string): boolean => omitsDev.test(flag) || changesNoFiles.test(flag);

export const isForOtherPlatform = (locked: Locked): boolean => Boolean(locked.optional) && !fitsPlatform(locked);

export const assumeNoScripts = ({ scripts }: PackageJson): void =>
  assumeNone(scripts, `${installScripts} prepublish preprepare prepare postprepare dependencies`);

/** Checks that the shortcut applies, and selects the locked packages to install. */
function plan(invocation: Invocation) {
  const { args, files, manifest, manifestText, lockFile, isProduction, nodeModules } = invocation;
  const flags = args.slice(1);
  assume(manifestText !== undefined, 'package.json');
  const supportedFiles = ['package-lock.json', 'yarn.lock', ...(nodeModules ? ['node_modules'] : [])];
  for (const file of files) assume(supportedFiles.includes(file), `no ${file}`);
  for (const flag of flags) assume(isSupportedFlag(flag), `no ${flag}`);
  assumeNone(manifest, 'overrides os cpu libc');
  assumeNoScripts(manifest);
  assumeWellFormed(manifest);

  const lock = readLockFile(lockFile);
  const { version, tree } = lock;
  assume(version > 1 || isCleanInstall(invocation), 'a lock file that npm would not upgrade');
  const includingDev = true;
  const usedPackages = reachable(tree, manifest, includingDev);
  assume(usedPackages.size === tree.size, 'a lock file without unused packages');

  const withDev = !isProduction && !flags.some((flag) => omitsDev.test(flag));
  const wanted = reachable(tree, manifest, withDev, isForOtherPlatform);
  return { lock, wanted };
}

const textOf = (file: Entry | undefined) => new TextDecoder().decode(file?.data);
const windowsShebang = /^#!.*\r/;

/** The links in .bin to the programs of the package at `path`. */
function linkPrograms(path: string, programs: Record<string, string>, files: Map<string, Entry>): Entry[] {
  const { nodeModules, folder } = splitPath(path);
  const links: Entry[] = [];
  for (const [program, target] of Object.entries(programs)) {
    const file = files.get(cleanPath(target));
    assume(file && ordinaryProgramName.test(program) && !windowsShebang.test(textOf(file)), 'ordinary programs');
    const linkname = `../${folder}/${file.header.name}`;
    links.push({ header: { name: `${nodeModules}.bin/${program}`, type: 'symlink', size: 0, linkname } });
  }
  return links;
}

/** A package's files at `path`, and the links to its programs. */
function place(tree: LockedTree, path: string, name: string, entries: Entry[]): Entry[] {
  const files = new Map(entries.map((entry) => [entry.header.name, entry]));
  const manifest: PackageJson = parseObject(textOf(files.get('package.json')), `${path}/package.json`);
  assumeWellFormed(manifest);
  assumeNone(manifest.scripts, installScripts);
  assumeNone(manifest, 'libc');
  assume(fitsPlatform(manifest) && !files.has('binding.gyp'), 'portable packages');
  const listsProgramsByName = manifest.bin ? !Array.isArray(manifest.bin) : !manifest.directories?.bin;
  assume(listsProgramsByName, 'programs that are listed by name');
  // Throws if a dependency is unmet. This checks the peers, which version 1 of the lock file does not record.
  dependenciesOf(tree, path, manifest);

  const bin = manifest.bin || {};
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

/** The files of the `wanted` packages that are not `present`, and the links to their programs. */
export async function unpack(
  tree: LockedTree,
  wanted: LockedTree,
  unpacker: Unpacker,
  present?: LockedTree,
): Promise<Entry[]> {
  // npm also drops an optional package for its engines, or for a dependency that it drops.
  for (const [path, locked] of wanted) {
    if (!locked.optional) continue;
    assume(fitsEngines(locked), 'optional packages for this Node.js');
    const { dependencies } = locked;
    for (const needed of dependenciesOf(tree, path, { dependencies })) assume(wanted.has(needed), needed);
  }

  const missing = [...wanted].filter(([path]) => !present?.has(path)).sort(([a], [b]) => compareNames(a, b));
  const packages = await unpacker.map(missing, (path, { name }, files) => place(tree, path, name, files));

  // Of two programs with one name, the first is linked.
  const entries = new Map<string, Entry>();
  for (const entry of packages.flat()) {
    if (!entries.has(entry.header.name)) entries.set(entry.header.name, entry);
  }
  // npm makes a program executable only if it gets a link.
  for (const { header } of entries.values()) {
    if (header.type !== 'symlink') continue;
    const program = entries.get(cleanPath(`${parentOf(header.name)}/${header.linkname}`));
    if (program) program.header.mode = 0o755;
  }
  return [...entries.values()];
}

/** npm's last line, without the time. */
export function summarize(counts: { added?: number; removed?: number; changed?: number }): string {
  const parts = Object.entries(counts)
    .filter(([, count]) => count > 0)
    .map(([verb, count]) => `${verb} ${pluralize(count, 'package')}`);
  const last = parts.pop() ?? 'up to date';
  return parts.length === 0 ? last : `${parts.join(', ')}, and ${last}`;
}

/** `before` is the lock file that the command found, if the invocation has a newer one. */
export async function installLocked(
  invocation: Invocation,
  unpacker: Unpacker,
  before?: LockedTree,
): Promise<Installation> {
  const { files, nodeModules, manifestText } = invocation;
  const { lock, wanted } = plan(invocation);
  const { tree } = lock;
  // It comes last, because npm ignores it if a package's folder is newer.
  const hiddenLock = () => fileEntry(hiddenLockPath, toBytes(formatHiddenLockFile(lock, wanted, manifestText)));

  const isOccupied = nodeModules && files.includes('node_modules');
  if (!isOccupied || isCleanInstall(invocation)) {
    assume(!isOccupied || nodeModules.unusual.length === 0, 'an ordinary node_modules');
    const entries = await unpack(tree, wanted, unpacker);
    // Version 1 lacks most fields of the hidden lock file.
    if (lock.version > 1 && wanted.size > 0) entries.push(hiddenLock());
    return { outcome: isOccupied ? 'clean' : 'local', entries, summary: summarize({ added: wanted.size }) };
  }

  const changes = compare(nodeModules, before ?? tree, wanted);
  const { kept, obsolete } = changes;
  const entries = await unpack(tree, wanted, unpacker, kept);
  const unpacked = [...wanted.keys()].filter((path) => !kept.has(path));
  // npm does not count a package that stays in the lock file, and is only omitted.
  const counts = {
    added: unpacked.filter((path) => !obsolete.has(path)).length,
    removed: [...obsolete.keys()].filter((path) => !tree.has(path)).length,
    changed: [...obsolete].filter(([path, { version }]) => tree.has(path) && tree.get(path)?.version !== version)
      .length,
  };
  return {
    outcome: 'update',
    entries: [changesFile(nodeModules, changes, unpacked, entries), ...entries, hiddenLock()],
    summary: summarize(counts),
  };
}
