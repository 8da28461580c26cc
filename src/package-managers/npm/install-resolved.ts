// The shortcuts for `npm install` and `npm install --global`: they resolve, then install.

import subset from 'semver/ranges/subset.js';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { type Entry, fileEntry } from '../../nodes/image-store/file-tree.ts';
import { baseName } from '../../nodes/image-store/patterns.ts';
import {
  assumeNoScripts,
  type Installation,
  installLocked,
  isForOtherPlatform,
  isSupportedFlag,
  summarize,
  unpack,
} from './install.ts';
import { assume, assumeNone, type Invocation, type PackageJson } from './invocation.ts';
import { LimitError } from './limits.ts';
import { type LockFile, reachable, readLockFile } from './lock.ts';
import { formatLockFile, formatManifest } from './lock-writer.ts';
import { type Resolver, UnavailableError } from './resolve.ts';
import { compareNames, type Package } from './tree.ts';
import type { Unpacker } from './unpacker.ts';
import { parseSpec, splitName } from './versions.ts';

const options = {
  save: /^(-S|--save)$/,
  dev: /^(-D|--save-dev)$/,
  exact: /^(-E|--save-exact)$/,
  global: /^(-g|--global|--location=global)$/,
  lockOnly: /^--package-lock-only$/,
};
const sections = ['dependencies', 'optionalDependencies', 'devDependencies', 'peerDependencies'] as const;

/** The npm script copies these files over the existing ones, which preserves the owner and mode. */
const newManifest = '.npm-package.json';
const newLockFile = '.npm-package-lock.json';

/** npm fails in the root directory, and takes a parent that starts with "@" for a scope. */
const unusualDirectory = /^\/$|\/@[^/]*\/[^/]*$/;

export function readArguments(commandLine: string[]) {
  const args = commandLine.slice(1);
  const isOption = (arg: string) => Object.values(options).some((pattern) => pattern.test(arg));
  const flags = args.filter((arg) => arg.startsWith('-') && !isOption(arg));
  const requests = args.filter((arg) => !arg.startsWith('-')).map(splitName);
  const names = requests.map(([name]) => name);
  for (const flag of flags) assume(isSupportedFlag(flag), `no ${flag}`);
  assume(!names.some((name) => /^(true|false|null)$/.test(name)), 'flags without values');
  assume(new Set(names).size === names.length, 'each package once');
  return {
    flags,
    requests,
    names,
    has: (option: keyof typeof options) => args.some((arg) => options[option].test(arg)),
  };
}

/** package.json with the packages on the command line. npm adds those with a tag last. */
async function withRequests({ args, manifest }: Invocation, resolver: Resolver): Promise<PackageJson> {
  const { requests, has } = readArguments(args);
  const project = structuredClone(manifest);
  const rank = ([name, specifier]: [string, string]) => (parseSpec(name, specifier).type === 'tag' ? 1 : 0);
  for (const [name, specifier] of requests.sort((a, b) => rank(a) - rank(b))) {
    assume(!specifier.startsWith('npm:'), 'no new alias');
    assumeNone({ ...manifest.optionalDependencies, ...manifest.peerDependencies }, name);
    const spec = parseSpec(name, specifier);

    const isDev = has('dev') || project.devDependencies?.[name] !== undefined;
    const section = isDev ? 'devDependencies' : 'dependencies';
    if (isDev) delete project.dependencies?.[name];

    let range = specifier;
    if (spec.type === 'tag') range = (await resolver.pick(spec)).version;
    // A bare name keeps the range that package.json lists.
    if (range === '*') range = project[section]?.[name] ?? range;
    project[section] = { ...project[section], [name]: range };
  }
  return project;
}

/** Gives each new package the range that npm saves: "^VERSION", unless that allows more than was requested. */
function withSavedRanges(project: PackageJson, root: Package, names: string[], prefix: string): PackageJson {
  const saved = structuredClone(project);
  for (const name of names) {
    const { spec, section, to } = root.dependencies.get(name) ?? {};
    assume(spec?.name === name && to, 'no alias');
    const range = prefix + to.version;
    const allowsMore = spec.type === 'range' && spec.value !== '*' && !subset(range, spec.value, { loose: true });
    const ranges = section === 'dev' ? saved.devDependencies : saved.dependencies;
    if (ranges && !allowsMore) ranges[name] = range;
  }
  return saved;
}

function withSortedSections(project: PackageJson, original: PackageJson): PackageJson {
  const sorted = { ...original };
  for (const section of sections) {
    const listed = Object.entries(project[section] ?? {}).sort(([a], [b]) => compareNames(a, b));
    sorted[section] = listed.length > 0 ? Object.fromEntries(listed) : undefined;
  }
  return sorted;
}

/** The project's package.json and lock file as npm would save them, and the entries for those that change. */
async function resolveProject(invocation: Invocation, resolver: Resolver, lock: LockFile | undefined) {
  const { args, directory, files, manifest, manifestText } = invocation;
  const { names, has } = readArguments(args);
  const supportedFiles = lock ? ['package-lock.json', 'node_modules'] : [];
  for (const file of files) assume(supportedFiles.includes(file), `no ${file}`);
  assume(manifestText !== undefined || (names.length > 0 && !lock), 'something to install');
  // Version 2 also has the packages in the format of version 1.
  assume(!lock || (lock.version === 3 && invocation.canWriteLockFile), 'a writable lock file of version 3');
  assume(!unusualDirectory.test(directory), 'an ordinary directory');
  assumeNone(manifest, 'overrides libc');
  assumeNone(manifest.directories, 'bin');
  for (const name of Object.keys(manifest.optionalDependencies ?? {})) assumeNone(manifest.dependencies, name);

  const requested = await withRequests(invocation, resolver);
  const root = await resolver.resolve(requested, names, lock?.tree);
  const project = withSavedRanges(requested, root, names, has('exact') ? '' : '^');
  const lockFile = formatLockFile(root, project, baseName(directory), { manifestText, lock });
  const text = formatManifest(withSortedSections(project, manifest), manifestText);

  const saved: Entry[] = [];
  if (lockFile !== invocation.lockFile)
    saved.push(fileEntry(lock ? newLockFile : 'package-lock.json', toBytes(lockFile)));
  if (names.length > 0 && text.trim() !== manifestText?.trim()) saved.push(fileEntry(newManifest, toBytes(text)));
  return { manifest: project, manifestText: text, lockFile, saved };
}

export async function installProject(
  invocation: Invocation,
  resolver: Resolver,
  unpacker: Unpacker,
): Promise<Installation> {
  const { flags, names, has } = readArguments(invocation.args);
  const lock = invocation.lockFile ? readLockFile(invocation.lockFile) : undefined;
  const resolved = await resolveProject(invocation, resolver, lock).catch((error) => {
    const mayBeCurrent = lock && names.length === 0 && !(error instanceof UnavailableError);
    if (!mayBeCurrent) throw error;
  });
  // A lock file that the shortcut cannot update is still of use if it is current.
  if (!resolved) return installLocked(invocation, unpacker);

  const { saved, ...project } = resolved;
  try {
    assumeNoScripts(project.manifest);
    if (has('lockOnly')) {
      assume(!invocation.files.includes('node_modules'), 'no hidden lock file to update');
      return { outcome: 'local', entries: saved, summary: summarize({}) };
    }
    const locked = { ...invocation, ...project, args: ['install', ...flags] };
    const installation = await installLocked(locked, unpacker, lock?.tree);
    return { ...installation, entries: [...installation.entries, ...saved] };
  } catch (error) {
    // If the real npm failed, the npm script could not restore the old lock file.
    if (lock) throw error;
    const entries = saved.filter(({ header }) => header.name !== newManifest);
    return { outcome: 'lock', entries, summary: error instanceof LimitError ? error.message : '' };
  }
}

/** The entries are relative to /usr/local. A global package shares none of its dependencies. */
export async function installGlobal(
  { args, listing }: Invocation,
  resolver: Resolver,
  unpacker: Unpacker,
): Promise<Installation> {
  const { requests, has } = readArguments(args);
  assume(requests.length > 0 && listing.length > 0 && !has('lockOnly') && !has('dev'), 'a plain global installation');

  const all: Entry[] = [];
  let count = 0;
  for (const [name, specifier] of requests) {
    const manifest = await resolver.pick(parseSpec(name, specifier));
    assume(!manifest.peerDependencies, 'no peer dependencies');
    const project = { dependencies: { [name]: specifier } };
    const root = await resolver.resolveNested(project, name, manifest);
    const { tree } = readLockFile(formatLockFile(root, project, 'lib'));
    const withDev = false;
    const wanted = reachable(tree, project, withDev, isForOtherPlatform);
    count += wanted.size;
    for (const entry of await unpack(tree, wanted, unpacker)) all.push(entry);
  }

  // Programs go to bin/, and packages to lib/node_modules/.
  for (const { header } of all) {
    const program = /^node_modules\/\.bin\/(.*)/.exec(header.name)?.[1];
    if (program) header.linkname = header.linkname?.replace('../', '../lib/node_modules/');
    header.name = program ? `bin/${program}` : `lib/${header.name}`;
  }

  const paths = all.map(({ header }) => `/usr/local/${header.name}/`);
  assume(new Set(paths).size === paths.length, 'distinct programs');
  for (const taken of listing) assume(!paths.some((path) => path.startsWith(`${taken}/`)), `no ${taken}`);
  return { outcome: 'global', entries: all, summary: summarize({ added: count }) };
}
