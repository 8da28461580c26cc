// Generates small npm registries whose packages conflict often, for the fuzz targets and test/bench/npm-updates.ts.

import assert from 'node:assert';
import { pick, type Random, randomInt } from '../../src/base/env/random.ts';
import type { Bytes } from '../../src/nodes/image-store/file-tree.ts';
import type { Installation } from '../../src/package-managers/npm/install.ts';
import { type Invocation, type PackageJson, readInvocation } from '../../src/package-managers/npm/invocation.ts';
import type { Locked } from '../../src/package-managers/npm/lock.ts';
import type { Packument } from '../../src/package-managers/npm/registry.ts';
import { Resolver } from '../../src/package-managers/npm/resolve.ts';
import { Unpacker } from '../../src/package-managers/npm/unpacker.ts';
import { tarball } from '../../src/package-managers/testing/registry.ts';

export const names = ['p0', 'p1', '@s/p2', 'p3', 'p4', '@s/p5', 'p6', 'p7'];
export const ranges = ['^1.0.0', '^1.0.0', '^2.0.0', '1.0.0', '~1.1.0', '*', '>=1.1.0'];
const versions = ['1.0.0', '1.1.0', '2.0.0'];

type Section = 'dependencies' | 'optionalDependencies' | 'peerDependencies';
const sections: Section[] = [...Array(8).fill('dependencies'), 'optionalDependencies', 'peerDependencies'];

export interface Release extends PackageJson {
  name: string;
  version: string;
}

function randomRelease(random: Random, name: string, version: string): Release {
  const release: Release = { name, version };
  // Most dependencies point to later names, since the shortcut declines many cycles.
  const targets = random.next() < 0.05 ? names.filter((each) => each !== name) : names.slice(names.indexOf(name) + 1);
  const chosen = new Set(Array.from({ length: targets.length && randomInt(random, 4) }, () => pick(random, targets)));
  for (const target of chosen) {
    const section = pick(random, sections);
    release[section] = { ...release[section], [target]: pick(random, ranges) };
    if (section === 'peerDependencies' && random.next() < 0.4) {
      release.peerDependenciesMeta = { ...release.peerDependenciesMeta, [target]: { optional: true } };
    }
  }
  const program = random.next() < 0.05 ? 'shared' : name.replace('@s/', '');
  if (random.next() < 0.4) release.bin = { [program]: 'cli.js' };
  if (random.next() < 0.02) release.os = ['darwin'];
  return release;
}

/** Each name's last version is its latest. */
export const randomReleases = (random: Random): Release[] =>
  names.flatMap((name) => versions.map((version) => randomRelease(random, name, version)));

/** The fields of a manifest, a listing or a lock file that the shortcuts read. */
export const keys =
  `name version dependencies devDependencies optionalDependencies peerDependencies peerDependenciesMeta
  bin os cpu engines scripts directories license funding deprecated bundleDependencies dist integrity shasum resolved
  unpackedSize optional requires lockfileVersion`.split(/\s+/);

export const tokens = [
  ...ranges,
  ...names,
  'latest',
  'npm:p1@1',
  ' || ',
  '../',
  '/node_modules/',
  'file:x',
  '$(x)',
  '*',
];

export function listingOf(releases: Release[], name: string): Packument {
  const own = releases.filter((each) => each.name === name);
  const versions = Object.fromEntries(own.map((each) => [each.version, { ...each, dist: { integrity: 'sha512-x' } }]));
  return { name, 'dist-tags': { latest: own.at(-1)?.version }, versions };
}

export function resolverOf(list: (name: string) => Packument): Resolver {
  return new Resolver(
    async (name) => list(name),
    () => undefined,
  );
}

export function unpackerOf(releases: Release[]): Unpacker {
  async function download({ name, version }: Locked) {
    const manifest = releases.find((each) => each.name === name && each.version === version);
    return (await tarball('package', { 'package.json': JSON.stringify(manifest ?? {}), 'cli.js': '' })) as Bytes;
  }
  return new Unpacker({ download });
}

/** The npm script's report. `installed` has its fields about node_modules. */
export function invocationOf(args: string[], manifest: string, lockFile = '', installed: string[] = []): Invocation {
  const files = [...(installed.length > 0 ? ['node_modules'] : []), ...(lockFile ? ['package-lock.json'] : [])];
  const linesOf = (items: string[]) => items.map((item) => `${item}\n`).join('');
  return readInvocation(['/app\n', linesOf(args), '', linesOf(files), manifest, lockFile, '', ...installed].join('\0'));
}

const projectFile = /^(node_modules\/.|package-lock\.json$|\.npm-[\w.-]+$)/;
const plainPaths = /^(\w+='?[\w@/. -]*'?\n)+$/;

/** Whatever the input, the npm script must write and delete only inside the project's node_modules. */
export function assertConfined({ entries }: Installation): void {
  for (const { header, data } of entries) {
    assert.match(header.name, projectFile);
    assert(!header.name.split('/').includes('..'), header.name);
    if (header.name !== '.npm-changes') continue;
    const text = new TextDecoder().decode(data);
    assert.match(text, plainPaths);
    assert.doesNotMatch(text, /\/\.\.[/ '\n]/);
  }
}
