// What a dependency's specifier means, and which version npm chooses for it.

import SemVer from 'semver/classes/semver.js';
import satisfies from 'semver/functions/satisfies.js';
import valid from 'semver/functions/valid.js';
import validRange from 'semver/ranges/valid.js';
import { assume, type PackageJson } from './invocation.ts';
import { type Manifest, npmName, type Packument } from './registry.ts';

/** The versions in the node and npm images. */
export const runtime = { node: '20.19.2', npm: '10.9.11' };

export interface Spec {
  /** The name in the registry. An alias, "npm:NAME@RANGE", installs it under another one. */
  name: string;
  type: 'version' | 'range' | 'tag';
  value: string;
}

const maxSpecifierLength = 1000;
const loose = { loose: true };
const namePattern = new RegExp(`^${npmName}$`);
const tagPattern = /^\w[\w.-]*$/;
const pathOrUrl = /^\.|[/:]/;
const archiveExtension = /\.(tgz|tar|tar\.gz)$/i;

function typeOf(value: string): Spec['type'] {
  if (valid(value, loose)) return 'version';
  return validRange(value, loose) ? 'range' : 'tag';
}

/** Splits "NAME@SPECIFIER". */
export function splitName(text: string): [name: string, specifier: string] {
  const at = text.indexOf('@', 1);
  return at < 0 ? [text, '*'] : [text.slice(0, at), text.slice(at + 1) || '*'];
}

/** Throws for files, URLs and Git repositories. */
export function parseSpec(key: string, specifier: string): Spec {
  assume(typeof specifier === 'string' && specifier.length <= maxSpecifierLength, `a range for ${key}`);
  const isAlias = specifier.startsWith('npm:');
  const [name, text] = isAlias ? splitName(specifier.slice('npm:'.length)) : [key, specifier];
  const value = text.trim() || '*';
  const type = typeOf(value);

  const isRegistrySpec = type === 'tag' ? tagPattern.test(value) : !pathOrUrl.test(value);
  const isArchive = archiveExtension.test(key) || archiveExtension.test(value);
  assume(namePattern.test(key) && namePattern.test(name) && isRegistrySpec && !isArchive, `${key} from the registry`);
  return { name, type, value };
}

/** Whether npm keeps an installed version. It does not look a tag up again. */
export const accepts = ({ type, value }: Spec, version: string): boolean =>
  type === 'tag' || value === '*' || satisfies(version, value, loose);

export const fitsEngines = ({ engines }: PackageJson): boolean =>
  Object.entries(runtime).every(([name, version]) => satisfies(version, engines?.[name] || '*'));

/** In a range, npm prefers versions that support the runtime, then those that are not deprecated, then "latest". */
export function pickVersion({ versions, 'dist-tags': tags }: Packument, spec: Spec): Manifest | undefined {
  const all = Object.values(versions);
  const find = (version: unknown) => all.find((each) => each.version === version);
  if (spec.type === 'tag') return find(tags[spec.value]);
  if (spec.type === 'version') return find(valid(spec.value, loose));

  const latest = find(tags.latest);
  if (latest && accepts(spec, latest.version) && rank(latest) === 0) return latest;
  return all
    .filter(({ version }) => satisfies(version, spec.value, loose))
    .map((manifest) => ({ manifest, rank: rank(manifest), version: new SemVer(manifest.version) }))
    .sort((a, b) => a.rank - b.rank || b.version.compare(a.version))[0]?.manifest;
}

/** A lower rank is preferred. */
function rank(manifest: Manifest): number {
  if (fitsEngines(manifest)) return manifest.deprecated ? 1 : 0;
  return manifest.deprecated ? 3 : 2;
}
