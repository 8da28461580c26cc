// Writes a resolved tree as the package-lock.json that npm 10 would, and package.json in the style that it has.

import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { baseName, cleanPath } from '../../nodes/image-store/patterns.ts';
import { assume, hasInstallScript, type PackageJson } from './invocation.ts';
import type { Locked, LockedTree, LockFile } from './lock.ts';
import { type Manifest, tarballUrl } from './registry.ts';
import { compareNames, type Dependency, type Package } from './tree.ts';

/** A package has a flag if every path to it from the project includes such a dependency. */
const flagTests = {
  dev: ({ section }: Dependency) => section === 'dev',
  optional: ({ isOptional }: Dependency) => isOptional,
  devOptional: ({ section, isOptional }: Dependency) => section === 'dev' || isOptional,
  peer: ({ isPeer }: Dependency) => isPeer,
};
type Flag = keyof typeof flagTests;
const flags = Object.keys(flagTests) as Flag[];

const copiedFields = `version dependencies peerDependencies peerDependenciesMeta optionalDependencies funding engines os
  cpu license hasInstallScript bin deprecated`.split(/\s+/);
const firstKeys = 'name version lockfileVersion resolved integrity requires packages dependencies'.split(' ');

/**
 * npm visits each package once, depth first and last dependency first. A flag that is cleared after the visit does not
 * spread to optional dependencies, so the order shows in the lock file.
 */
function computeFlags(root: Package): Map<Package, Set<Flag>> {
  const result = new Map(root.descendants.map((each) => [each, new Set(flags)]));
  const has = (target: Package, flag: Flag) => result.get(target)?.has(flag) ?? false;

  function clearWithDependencies(start: Package | undefined, flag: Flag): void {
    const pending = [start];
    // The loop also visits the packages that it adds.
    for (const target of pending) {
      if (!target || !has(target, flag)) continue;
      result.get(target)?.delete(flag);
      for (const { section, to } of target.dependencies.values()) {
        const spreads = section === 'required' || (section === 'peer' && flag !== 'peer');
        if (spreads) pending.push(to);
      }
    }
  }

  function clearAncestors({ parent }: Package, flag: Flag): void {
    if (!parent || !has(parent, flag)) return;
    result.get(parent)?.delete(flag);
    clearAncestors(parent, flag);
  }

  /** Whether the target of a dependency may keep a flag. */
  function keeps(dependency: Dependency, flag: Flag): boolean {
    const { from } = dependency;
    if (has(from, flag) || flagTests[flag](dependency)) return true;
    return flag === 'devOptional' && (has(from, 'dev') || has(from, 'optional'));
  }

  const visited = new Set<Package>();
  const stack = [root];
  for (let current = stack.pop(); current; current = stack.pop()) {
    if (visited.has(current)) continue;
    visited.add(current);
    for (const flag of flags) {
      if (!has(current, flag)) clearAncestors(current, flag);
    }
    const dependencies = [...current.dependencies.values()];
    for (const dependency of dependencies) {
      const lost = flags.filter((flag) => !keeps(dependency, flag));
      for (const flag of lost) clearWithDependencies(dependency.to, flag);
    }
    for (const { to } of dependencies) {
      if (to) stack.push(to);
    }
  }
  assume(visited.size === result.size + 1, 'a tree without unused packages');
  return result;
}

function programsOf({ name = '', bin = {} }: PackageJson): Record<string, string> {
  const hasNames = typeof bin === 'string' ? name && typeof name === 'string' : !Array.isArray(bin);
  assume(hasNames, 'programs that are listed by name');
  const listed = typeof bin === 'string' ? { [name]: bin } : bin;

  const unusualPath = /[\\:]|\.\./;
  const programs = new Map<string, string>();
  for (const [program, path] of Object.entries(listed ?? {})) {
    assume(!unusualPath.test(program + path), 'ordinary programs');
    if (path) programs.set(baseName(program), cleanPath(path));
  }
  return Object.fromEntries(programs);
}

function hasContent(value: unknown): boolean {
  if (!value) return false;
  return typeof value !== 'object' || Object.keys(value).length > 0;
}

const onlyCopiedFields = (manifest: object): object =>
  Object.fromEntries(
    Object.entries(manifest).filter(([key, value]) => copiedFields.includes(key) && hasContent(value)),
  );

function lockedFields(manifest: PackageJson & { funding?: unknown; license?: unknown }): object {
  const { dependencies, optionalDependencies, funding, license } = manifest;
  const isOptional = (name: string) => Object.hasOwn(optionalDependencies ?? {}, name);
  const required = Object.entries(dependencies ?? {}).filter(([name]) => !isOptional(name));

  const normalized: Record<string, unknown> = { ...manifest };
  normalized.dependencies = Object.fromEntries(required);
  normalized.bin = programsOf(manifest);
  if (hasInstallScript(manifest)) normalized.hasInstallScript = true;
  if (funding && typeof funding === 'string') normalized.funding = { url: funding };
  if (isObject(license) && license.type) normalized.license = license.type;

  return onlyCopiedFields(normalized);
}

/** Converts a hexadecimal SHA-1 to the format of Subresource Integrity. */
function sha1Integrity(shasum: string | undefined): string | undefined {
  const pairs = shasum?.match(/../g);
  if (!pairs) return undefined;
  const bytes = Uint8Array.from(pairs, (pair) => Number.parseInt(pair, 16));
  return `sha1-${base64OfBytes(bytes)}`;
}

function releaseFields(manifest: Manifest): object {
  const { name, version, dist } = manifest;
  const integrity = dist.integrity ?? sha1Integrity(dist.shasum);
  return { ...lockedFields(manifest), resolved: tarballUrl(name, version), integrity };
}

/** npm does not normalize an entry that it read from the lock file. */
function keptFields(locked: Locked): object {
  return { ...onlyCopiedFields(locked), resolved: locked.resolved, integrity: locked.integrity };
}

function entryOf({ name: folder, manifest }: Package, ownFlags: Set<Flag>): object {
  if (ownFlags.has('dev') || ownFlags.has('optional')) ownFlags.delete('devOptional');
  // A listing's manifests have their hash in `dist`.
  const fields = 'integrity' in manifest ? keptFields(manifest as Locked) : releaseFields(manifest as Manifest);
  return {
    ...fields,
    ...Object.fromEntries([...ownFlags].map((flag) => [flag, true])),
    name: manifest.name === folder ? undefined : manifest.name,
  };
}

/** Objects come after other values. */
function sortKeys(_: string, value: unknown): unknown {
  if (!isObject(value)) return value;
  const rank = (key: string) => (firstKeys.includes(key) ? firstKeys.indexOf(key) : firstKeys.length);
  const sorted = Object.entries(value).sort(([a], [b]) => rank(a) - rank(b) || compareNames(a, b));
  const objects = sorted.filter(([, field]) => isObject(field));
  const others = sorted.filter(([, field]) => !isObject(field));
  return Object.fromEntries([...others, ...objects]);
}

const emptyObject = /^\{\}(?<newline>(?:\r?\n)*)$/;
const objectStart = /^\s*\{(?<newline>(?:\r?\n)+)(?<indent>\s*)/;

/** The indentation and line ending of package.json. Both are empty if it is one line. */
function styleOf(text = '{}') {
  const empty = emptyObject.exec(text)?.groups;
  if (empty) return { newline: empty.newline || '\n', indent: '  ' };
  const { newline = '', indent = '' } = objectStart.exec(text)?.groups ?? {};
  return { newline, indent };
}

export function formatManifest(manifest: PackageJson, original: string | undefined): string {
  const { newline, indent } = styleOf(original);
  return `${JSON.stringify(manifest, null, indent)}\n`.replaceAll('\n', newline);
}

function formatLock(lock: object, manifestText: string | undefined): string {
  const { newline, indent } = styleOf(manifestText);
  return `${JSON.stringify(lock, sortKeys, indent || 2)}\n`.replaceAll('\n', newline || '\n');
}

interface Previous {
  manifestText?: string | undefined;
  lock?: LockFile | undefined;
}

/** `project` is package.json as it is saved. */
export function formatLockFile(root: Package, project: PackageJson, folder: string, previous: Previous = {}): string {
  const { name, version, devDependencies } = project;
  const rootEntry: PackageJson = lockedFields(project);
  if (name) rootEntry.name = name;
  if (devDependencies) rootEntry.devDependencies = devDependencies;

  const packages: Record<string, object> = {};
  if (hasContent(rootEntry)) packages[''] = rootEntry;
  for (const [each, ownFlags] of computeFlags(root)) packages[each.path] = entryOf(each, ownFlags);

  const { dependencies: _, ...kept } = previous.lock?.data ?? {};
  const header = { name: name || folder, version: version || kept.version, lockfileVersion: 3, requires: true };
  return formatLock({ ...kept, ...header, packages }, previous.manifestText);
}

/** node_modules/.package-lock.json, which spares the real npm from reading every package. */
export function formatHiddenLockFile(lock: LockFile, installed: LockedTree, manifestText: string | undefined): string {
  const { dependencies: _, ...kept } = lock.data;
  const entries = Object.entries(kept.packages as object).filter(([path]) => installed.has(path));
  return formatLock(
    { ...kept, lockfileVersion: 3, requires: true, packages: Object.fromEntries(entries) },
    manifestText,
  );
}
