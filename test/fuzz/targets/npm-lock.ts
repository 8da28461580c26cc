// package.json, package-lock.json and the report about node_modules, as `npm install` and `npm ci` read them.

import { pick } from '../../../src/base/env/random.ts';
import { installLocked } from '../../../src/package-managers/npm/install.ts';
import { installProject } from '../../../src/package-managers/npm/install-resolved.ts';
import { formatLockFile } from '../../../src/package-managers/npm/lock-writer.ts';
import { mutateJson } from '../mutate-json.ts';
import {
  assertConfined,
  invocationOf,
  keys,
  listingOf,
  names,
  type Release,
  randomReleases,
  resolverOf,
  tokens,
  unpackerOf,
} from '../npm-projects.ts';
import type { FuzzTarget } from '../target.ts';

interface Input {
  releases: Release[];
  args: string[];
  manifest: string;
  lockFile: string;
  installed: string[];
}

const project = { name: 'app', dependencies: { p1: '^1.0.0', p4: '*' }, devDependencies: { p3: '2' } };
const nested = { version: '1.0.0', integrity: 'sha512-x' };
const version1 = {
  lockfileVersion: 1,
  dependencies: {
    p1: { ...nested, requires: { p4: '1' }, dependencies: { p4: nested } },
    p4: nested,
    p3: { ...nested, version: '2.0.0' },
  },
};

/** Falls back to version 1 if the releases conflict. */
async function lockOf(releases: Release[]): Promise<{ packages?: Record<string, { version?: string; bin?: object }> }> {
  try {
    const root = await resolverOf((name) => listingOf(releases, name)).resolve(project);
    return JSON.parse(formatLockFile(root, project, 'app'));
  } catch {
    return version1 as object;
  }
}

export default {
  async generate(random) {
    const releases = randomReleases(random);
    const lock = await lockOf(releases);
    const damaged = pick(random, ['manifest', 'lock', 'lock', 'hidden']);
    const format = (which: string, document: object) =>
      which === damaged ? mutateJson(random, document, keys, tokens) : JSON.stringify(document);

    const packages = Object.entries(lock.packages ?? {}).filter(([path]) => path && random.next() < 0.8);
    const manifests = packages.map(([path, entry]) => `\n==> ${path}/package.json <==\n${JSON.stringify(entry)}`);
    const programs = packages.flatMap(([path, { bin = {} }]) =>
      Object.keys(bin).map((name) => `program ${path.replace(/(@s\/)?p\d$/, '.bin')}/${name}\n`),
    );
    const facts = `writable package-lock.json\n${programs.join('')}`;
    return {
      releases,
      args: pick(random, [['ci'], ['install'], ['install', '--omit=dev'], ['install', pick(random, names)]]),
      manifest: format('manifest', project),
      lockFile: format('lock', lock),
      installed: [facts, format('hidden', lock), manifests.join(''), 'end'],
    };
  },

  async run({ releases, args, manifest, lockFile, installed }) {
    const invocation = invocationOf(args, manifest, lockFile, installed);
    const resolver = resolverOf((name) => listingOf(releases, name));
    const unpacker = unpackerOf(releases);
    const isClean = args[0] === 'ci';
    assertConfined(
      await (isClean ? installLocked(invocation, unpacker) : installProject(invocation, resolver, unpacker)),
    );
  },
} satisfies FuzzTarget<Input>;
