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

/** By path: "node_modules/a/node_modules/b". */
export type LockedTree = Map<string, Locked>;

/** In version 1, `dependencies` nests packages and `requires` has the ranges. */
interface Nested {
  /** "npm:NAME@VERSION" for an alias. */
  version?: string;
  dependencies?: Record<string, Nested>;
  requires?: Record<string, string>;
}

const packagePath = new RegExp(`^(?:node_modules/${npmName}/)*node_modules/(${npmName})$`);

const flatten = ({ dependencies = {} }: Nested, parent = ''): [string, object][] =>
  Object.entries(dependencies).flatMap(([name, each]) => {
    const path = `${parent}node_modules/${name}`;
    const { name: actual, value: version } = parseSpec(name, each.version ?? '');
    return [[path, { ...each, name: actual, version, dependencies: each.requires }], ...flatten(each, `${path}/`)];
  });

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
    if (!path) continue;
    const folder = packagePath.exec(path)?.[1];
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
  const path = `${from && `${from}/`}node_modules/${name}`;
  if (tree.has(path)) return path;
  return from ? locate(tree, from.slice(0, Math.max(0, from.lastIndexOf('/node_modules/'))), name) : undefined;
}

/** The paths of a package's dependencies. Throws if one is missing or has the wrong version. */
export function dependenciesOf(tree: LockedTree, from: string, manifest: PackageJson): string[] {
  const { peerDependencies, peerDependenciesMeta, dependencies, optionalDependencies } = manifest;
  const own = { ...dependencies, ...optionalDependencies };
  return Object.entries({ ...peerDependencies, ...own }).flatMap(([name, range]) => {
    const path = locate(tree, from, name);
    if (!path && !(name in own) && peerDependenciesMeta?.[name]?.optional) return [];
    assume(path && accepts(parseSpec(name, range), tree.get(path)?.version ?? ''), `${name}@${range} in the lock file`);
    return path;
  });
}

const allows = (list: string[] = [], value: string) =>
  !list.includes(`!${value}`) &&
  (list.includes(value) || list.includes('any') || list.every((each) => each[0] === '!'));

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
  for (const path of paths) {
    const locked = tree.get(path);
    if (!locked || skip(locked)) continue;
    found.set(path, locked);
    for (const next of dependenciesOf(tree, path, locked)) paths.add(next);
  }
  return found;
}
