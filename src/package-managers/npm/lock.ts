// Reads package-lock.json, and checks that it satisfies package.json. It chooses no versions.

import valid from 'semver/functions/valid.js';
import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { assume, assumeNone, assumeWellFormed, type PackageJson, parseObject } from './invocation.ts';
import { checkDepth, checkPackageCount } from './limits.ts';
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

export interface LockFile {
  version: number;
  tree: LockedTree;
  /** The whole document. */
  data: Record<string, unknown>;
}

export const ordinaryProgramName = /^\w[\w.-]*$/;
const folderName = new RegExp(`^${npmName}$`);

/** The path of the package that contains the one at `path`. That of the project is empty. */
export const parentPath = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/node_modules/')));

/** "node_modules/@a/b" gives "node_modules/" and "@a/b". */
export function splitPath(path: string): { nodeModules: string; folder: string } {
  const parent = parentPath(path);
  const nodeModules = parent ? `${parent}/node_modules/` : 'node_modules/';
  return { nodeModules, folder: path.slice(nodeModules.length) };
}

/**
 * Converts version 1's packages to the entries by path that later versions have. There, `dependencies` nests packages,
 * `requires` has the ranges, and an alias has the version "npm:NAME@VERSION".
 */
function flatten({ dependencies = {} }: Record<string, unknown>, parent = '', depth = 0): [string, object][] {
  checkDepth(depth);
  assume(isObject(dependencies), 'an object of packages');
  return Object.entries(dependencies).flatMap(([folder, nested]) => {
    assume(isObject(nested) && typeof nested.version === 'string', `a version for ${folder}`);
    const path = `${parent}node_modules/${folder}`;
    const spec = parseSpec(folder, nested.version);
    const entry = { ...nested, name: spec.name, version: spec.value, dependencies: nested.requires };
    return [[path, entry], ...flatten(nested, `${path}/`, depth + 1)];
  });
}

function isFromRegistry({ name, version, resolved }: Locked): boolean {
  if (!resolved) return true;
  if (typeof resolved !== 'string' || !URL.canParse(resolved)) return false;
  const { href, host, pathname } = new URL(resolved);
  const release = parseTarballPath(pathname);
  const isPublic = host === new URL(packageRegistries.npm).host || href.search(mirrorUrl) === 0;
  return isPublic && release?.name === name && release.version === version;
}

function readEntry(path: string, entry: unknown): Locked {
  const [outside, ...folders] = `/${path}`.split('/node_modules/');
  checkDepth(folders.length);
  assume(!outside && folders.every((folder) => folderName.test(folder)), 'packages in node_modules');
  assume(isObject(entry), `an object for ${path}`);

  const { name = folders.at(-1), version, integrity } = entry;
  assume(typeof version === 'string' && valid(version) === version, `a version for ${path}`);
  assume(typeof name === 'string' && typeof integrity === 'string' && integrity, `a name and a hash for ${path}`);
  const locked = { ...entry, version, name: parseSpec(name, version).name };
  assumeWellFormed(locked);
  assume(isFromRegistry(locked), 'packages from the registry');
  assumeNone(entry, 'link inBundle bundled hasShrinkwrap');
  return locked;
}

export function readLockFile(text: string): LockFile {
  const data = parseObject(text.trimStart(), 'the lock file');
  const { lockfileVersion: version, packages } = data;
  assume(version === 1 || version === 2 || version === 3, 'a known lock file version');
  assume(version === 1 || isObject(packages), 'an object of packages');
  const listed = version === 1 ? flatten(data) : Object.entries(packages as object);
  // The empty path is the project itself.
  const entries = listed.filter(([path]) => path);
  checkPackageCount(entries.length);
  return { version, data, tree: new Map(entries.map(([path, entry]) => [path, readEntry(path, entry)])) };
}

/** Where Node finds `name` from the package at `from`. */
function locate(tree: LockedTree, from: string, name: string): string | undefined {
  const path = from ? `${from}/node_modules/${name}` : `node_modules/${name}`;
  if (tree.has(path)) return path;
  return from ? locate(tree, parentPath(from), name) : undefined;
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
    const spec = parseSpec(name, range);
    assume(path && accepts(spec, locked?.version ?? ''), `${name}@${range} in the lock file`);
    paths.push(path);
  }
  return paths;
}

/** Evaluates an `os` or `cpu` list. One that has only exclusions, such as "!win32", allows all other values. */
function allows(listed: PackageJson['os'], value: string): boolean {
  const list = [listed || []].flat();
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
