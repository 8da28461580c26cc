// Finds the source packages of exact package versions.

import { messageOf } from '../../src/base/lib/errors.ts';
import { checksums, field } from '../../src/package-managers/apt/deb.ts';
import type { Mirror } from '../build-node-image/mirror.ts';
import { findInSnapshots } from './snapshot-service.ts';

export interface PackageVersion {
  name: string;
  version: string;
}

export interface Inventory {
  binaries: PackageVersion[];
  sources: PackageVersion[];
}

export interface Archive {
  mirror: Mirror;
  suite: string;
}

export interface Origins {
  /** Searched in order. */
  archives: Archive[];
  /** Queried for the source packages that no archive has. */
  snapshotService?: Mirror;
}

export interface SourcePackage extends PackageVersion {
  files: { name: string; size: number; hash: string; remotePath: string }[];
  mirror: Mirror;
}

/** Parses "a (= 1), b (= 2)" (Debian Policy 7.8). */
export const parseBuiltUsing = (value: string): PackageVersion[] =>
  value
    .split(',')
    .filter((entry) => entry.trim() !== '')
    .map((entry) => {
      const [, name, version] = /^\s*([^\s(]+)\s*\(=\s*([^\s)]+)\s*\)\s*$/.exec(entry) ?? [];
      if (!name || !version) throw new Error(`Built-Using needs an exact version: ${entry.trim()}`);
      return { name, version };
    });

const packageOf = (stanza: string) => ({ name: field(stanza, 'Package'), version: field(stanza, 'Version') });
const keyOf = ({ name, version }: PackageVersion) => `${name}=${version}`;

/** A binary package's own source, and the sources that were linked into it. */
function sourcesOf(stanza: string): PackageVersion[] {
  const binary = packageOf(stanza);
  const [, name = binary.name, version = binary.version] = /^(\S+)(?: \((.+)\))?$/.exec(field(stanza, 'Source')) ?? [];
  return [
    { name, version },
    ...['Built-Using', 'Static-Built-Using'].flatMap((each) => parseBuiltUsing(field(stanza, each))),
  ];
}

/** Searches one index of each archive in turn, until every package is found. */
async function search(archives: Archive[], index: string, wanted: PackageVersion[]) {
  const missing = new Map(wanted.map((each) => [keyOf(each), each]));
  const found: { stanza: string; mirror: Mirror }[] = [];
  const failures: string[] = [];
  for (const { mirror, suite } of archives) {
    if (missing.size === 0) break;
    try {
      for (const stanza of (await mirror.index(suite, index)).split('\n\n'))
        if (missing.delete(keyOf(packageOf(stanza)))) found.push({ stanza, mirror });
    } catch (error) {
      failures.push(messageOf(error));
    }
  }
  return { found, missing: [...missing.values()], failures };
}

/** The source packages of an inventory, and an error for each version that cannot be found. */
export async function resolveSources(inventory: Inventory, { archives, snapshotService }: Origins) {
  const binaries = await search(archives, 'main/binary-i386/Packages.xz', inventory.binaries);
  const wanted = [...inventory.sources, ...binaries.found.flatMap(({ stanza }) => sourcesOf(stanza))];
  const sources = await search(archives, 'main/source/Sources.xz', wanted);
  const packages: SourcePackage[] = sources.found.map(({ stanza, mirror }) => ({
    ...packageOf(stanza),
    mirror,
    files: checksums(field(stanza, 'Checksums-Sha256')).map((file) => ({
      ...file,
      remotePath: `${field(stanza, 'Directory')}/${file.name}`,
    })),
  }));
  const errors = binaries.missing.map((each) => `binary package ${keyOf(each)} was not found`);
  for (const each of sources.missing) {
    const notFound = `source package ${keyOf(each)} was not found`;
    try {
      if (snapshotService) packages.push(await findInSnapshots(snapshotService, each));
      else errors.push(notFound);
    } catch (error) {
      errors.push(`${notFound}: ${messageOf(error)}`);
    }
  }
  // an unreachable archive matters only if something is missing
  if (errors.length > 0) errors.push(...new Set([...binaries.failures, ...sources.failures]));
  return { packages: packages.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)), errors };
}
