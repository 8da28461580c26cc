// Reads package-lock.json, and checks that it satisfies package.json. It chooses no versions.

import valid from 'semver/functions/valid.js';
import { packageRegistries } from '../../lib/http/package-registries.ts';
import { assume, assumeNone, type PackageJson } from './invocation.ts';
import { mirrorUrl, npmName, parseTarballPath } from './registry.ts';
import { accepts, parseSpec } from './versions.ts';

export interface Locked extends PackageJson {
  /** The name in the registry. An alias has another one in its path. */
  name: string;
  version: string;
  integrity?: string;
  resolved?: string;
  optional?: boolean;
}

/** The locked packages, by path: "node_modules/a/node_modules/b". */
export type LockedTree = Map<string, Locked>;

/** In version 1, `dependencies` nests packages and `requires` has the ranges. */
interface Nested {
  /** "npm:NAME@VERSION" for an alias. */
  version?: string;
  dependencies?: Record<string, Nested>;
  requires?: Record<string, string>;
}

const packagePath = new RegExp(`^(?:node_modules/${npmName}/)*node_modules/(?<folder>${npmName})$`);

/** Converts version 1's nested packages to the entries by path that later versions have. */
function flatten({ dependencies = {} }: Nested, parent = ''): [path: string, entry: object][] {
  return Object.entries(dependencies).flatMap(([folder, nested]) => {
    const path = `${parent}node_modules/${folder}`;
    const spec = parseSpec(folder, nested.version ?? '');
    const entry = { ...nested, name: spec.name, version: spec.value, dependencies: nested.requires };
    return [[path, entry], ...flatten(nested, `${path}/`)];
  });
}

function isFromRegistry({ name, version, resolved }: Locked): boolean {
  if (!resolved) return true;
  const { href, host, pathname } = new URL(resolved);
  const release = parseTarballPath(pathname);
  const isPublic = host === new URL(packageRegistries.npm).host || href.search(mirrorUrl) === 0;
  return isPublic && release?.name === name && release.version === version;
}

export function readLockFile(text: string): { version: number; tree: LockedTree } {
  const lock = JSON.parse(text.trimStart());
  assume([1, 2, 3].includes(lock.lockfileVersion), 'a known lock file version');
  const tree: LockedTree = new Map();
  const entries = lock.lockfileVersion === 1 ? flatten(lock) : Object.entries(lock.packages);
  for (const [path, entry] of entries as [string, Locked][]) {
    // The empty path is the project itself.
    if (!path) continue;
    const folder = packagePath.exec(path)?.groups?.folder;
    assume(folder && valid(entry.version) === entry.version && entry.integrity, 'packages with a version and a hash');
    const locked = { ...entry, name: parseSpec(entry.name ?? folder, entry.version).name };
    assume(isFromRegistry(locked), 'packages from the registry');
    assumeNone(entry, 'link inBundle bundled hasShrinkwrap');
    tree.set(path, locked);
  }
  return { version: lock.lockfileVersion, tree };
}

/** Where Node finds `name` from the package at `from`. */
function locate(tree: LockedTree, from: string, name: string): string | undefined {
  const path = from ? `${from}/node_modules/${name}` : `node_modules/${name}`;
  if (tree.has(path)) return path;
  if (!from) return undefined;
  const parentEnd = from.lastIndexOf('/node_modules/');
  const parent = parentEnd === -1 ? '' : from.slice(0, parentEnd);
  return locate(tree, parent, name);
}

/** The paths of a package's dependencies. Throws if one is missing or has the wrong version. */
export function dependenciesOf(tree: LockedTree, from: string, manifest: PackageJson): string[] {
  const { peerDependencies, peerDependenciesMeta, dependencies, optionalDependencies } = manifest;
  const own = { ...dependencies, ...optionalDependencies };
  const paths: string[] = [];
  for (const [name, range] of Object.entries({ ...peerDependencies, ...own })) {
    const path = locate(tree, from, name);
    const isOptionalPeer = !(name in own) && peerDependenciesMeta?.[name]?.optional;
    if (!path && isOptionalPeer) continue;
    const locked = path ? tree.get(path) : undefined;
    assume(path && accepts(parseSpec(name, range), locked?.version ?? ''), `${name}@${range} in the lock file`);
    paths.push(path);
  }
  return paths;
}

/** Evaluates an `os` or `cpu` list. One that has only exclusions, such as "!win32", allows all other values. */
function allows(list: string[] = [], value: string): boolean {
  if (list.includes(`!${value}`)) return false;
  if (list.includes(value) || list.includes('any')) return true;
  return list.every((each) => each[0] === '!');
}

export const fitsPlatform = ({ os, cpu }: PackageJson): boolean => allows(os, 'linux') && allows(cpu, 'ia32');

/** The packages that `manifest` needs, without those that `skip` selects and what only they need. */
export function reachable(
  tree: LockedTree,
  manifest: PackageJson,
  withDev: boolean,
  skip: (locked: Locked) => boolean = () => false,
): LockedTree {
  const dev = manifest.devDependencies ?? {};
  // A package that is listed in both sections counts as a development dependency.
  const listed = Object.entries({ ...manifest.dependencies, ...dev });
  const dependencies = Object.fromEntries(listed.filter(([name]) => withDev || !Object.hasOwn(dev, name)));
  const paths = new Set(dependenciesOf(tree, '', { ...manifest, dependencies }));
  const found: LockedTree = new Map();
  // The loop also visits the paths that it adds.
  for (const path of paths) {
    const locked = tree.get(path);
    if (!locked || skip(locked)) continue;
    found.set(path, locked);
    for (const next of dependenciesOf(tree, path, locked)) paths.add(next);
  }
  return found;
}
