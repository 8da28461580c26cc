// Writes a resolved tree as the package-lock.json that npm 10 would, and package.json in the style that it has.

import { baseName, cleanPath } from '../../image-store/patterns.ts';
import { base64OfBytes } from '../../lib/encoding/base64.ts';
import { isObject } from '../../lib/is-object.ts';
import { assume, hasInstallScript, type PackageJson } from './invocation.ts';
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
  const clear = (target: Package | undefined, flag: Flag): void => {
    if (!target || !result.get(target)?.delete(flag)) return;
    for (const { section, to } of target.dependencies.values())
      if (section === 'required' || (section === 'peer' && flag !== 'peer')) clear(to, flag);
  };
  const visited = new Set<Package>();
  const visit = (current: Package) => {
    if (visited.has(current)) return;
    visited.add(current);
    const has = (flag: Flag) => result.get(current)?.has(flag);
    for (const flag of flags.filter((each) => !has(each)))
      for (let above = current.parent; above && result.get(above)?.delete(flag); ) above = above.parent;
    for (const dependency of current.dependencies.values()) {
      const keeps = (flag: Flag) =>
        has(flag) || flagTests[flag](dependency) || (flag === 'devOptional' && (has('dev') || has('optional')));
      for (const flag of flags.filter((each) => !keeps(each))) clear(dependency.to, flag);
    }
    for (const { to } of [...current.dependencies.values()].reverse()) if (to) visit(to);
  };
  visit(root);
  assume(visited.size === result.size + 1, 'a tree without unused packages');
  return result;
}

function programsOf({ name = '', bin = {} }: PackageJson): Record<string, string> {
  assume(typeof bin === 'string' ? name : !Array.isArray(bin), 'programs that are listed by name');
  const listed = Object.entries(typeof bin === 'string' ? { [name]: bin } : (bin ?? {}));
  for (const [program, path] of listed) assume(!/[\\:]|\.\./.test(program + path), 'ordinary programs');
  return Object.fromEntries(listed.filter(([, path]) => path).map(([key, path]) => [baseName(key), cleanPath(path)]));
}

function lockedFields(manifest: PackageJson & { funding?: unknown; license?: unknown }): object {
  const { dependencies = {}, optionalDependencies = {}, funding, license } = manifest;
  const normalized = {
    ...manifest,
    ...(hasInstallScript(manifest) && { hasInstallScript: true }),
    dependencies: Object.fromEntries(
      Object.entries(dependencies ?? {}).filter(([name]) => !Object.hasOwn(optionalDependencies ?? {}, name)),
    ),
    bin: programsOf(manifest),
    funding: funding && typeof funding === 'string' ? { url: funding } : funding,
    license: (isObject(license) && license.type) || license,
  };
  const hasContent = (value: unknown) => value && (typeof value !== 'object' || Object.keys(value).length > 0);
  return Object.fromEntries(
    Object.entries(normalized).filter(([key, value]) => copiedFields.includes(key) && hasContent(value)),
  );
}

function entryOf({ name: folder, manifest }: Package, has: Set<Flag>): object {
  const { name, version, dist } = manifest as Manifest;
  const sha1 = dist.shasum?.match(/../g)?.map((pair) => Number.parseInt(pair, 16));
  if (has.has('dev') || has.has('optional')) has.delete('devOptional');
  return {
    ...lockedFields(manifest),
    ...Object.fromEntries([...has].map((flag) => [flag, true])),
    name: name === folder ? undefined : name,
    resolved: tarballUrl(name, version),
    integrity: dist.integrity ?? (sha1 && `sha1-${base64OfBytes(Uint8Array.from(sha1))}`),
  };
}

/** Objects come after other values. */
function sortKeys(_: string, value: unknown): unknown {
  if (!isObject(value)) return value;
  const rank = (key: string) =>
    (isObject(value[key]) ? 100 : 0) + (firstKeys.includes(key) ? firstKeys.indexOf(key) : firstKeys.length);
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => rank(a) - rank(b) || compareNames(a, b)));
}

/** The indentation and line ending of package.json. Both are empty if it is one line. */
function styleOf(text = '{}') {
  const [, newline = '', indent = ''] = /^\s*\{((?:\r?\n)+)(\s*)/.exec(text) ?? [];
  const empty = /^\{\}((?:\r?\n)*)$/.exec(text);
  return empty ? { newline: empty[1] || '\n', indent: '  ' } : { newline, indent };
}

export function formatManifest(manifest: PackageJson, original: string | undefined): string {
  const { newline, indent } = styleOf(original);
  return `${JSON.stringify(manifest, null, indent)}\n`.replaceAll('\n', newline);
}

/** `project` is package.json as it is saved, and `original` its text before. */
export function formatLockFile(root: Package, project: PackageJson, folder: string, original?: string): string {
  const { name, version, devDependencies } = project;
  const own = { ...lockedFields(project), ...(name && { name }), ...(devDependencies && { devDependencies }) };
  const entries = [...computeFlags(root)].map(([each, has]) => [each.path, entryOf(each, has)]);
  const packages = Object.fromEntries(Object.keys(own).length > 0 ? [['', own], ...entries] : entries);
  const lock = { name: name || folder, version: version || undefined, lockfileVersion: 3, requires: true, packages };
  const { newline, indent } = styleOf(original);
  return `${JSON.stringify(lock, sortKeys, indent || 2)}\n`.replaceAll('\n', newline || '\n');
}
