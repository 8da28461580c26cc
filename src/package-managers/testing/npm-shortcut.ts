// Sends the npm script's report to the shortcuts, with a registry of made-up packages.

import { type Bytes, readEntries } from '../../nodes/image-store/file-tree.ts';
import { PackageControl } from '../control.ts';
import { MirrorError } from '../mirror/upstream.ts';
import type { NpmRegistry } from '../npm/registry.ts';
import { splitName } from '../npm/versions.ts';
import { tarball } from './registry.ts';

/** Manifests by "NAME@VERSION". The last version of a name is its latest. */
export type Releases = Record<string, object>;

export const needs = (dependencies: object) => ({ dependencies });
export const peer = (peerDependencies: object) => ({ peerDependencies });
export const optionalPeer = (name: string, range: string) => ({
  peerDependencies: { [name]: range },
  peerDependenciesMeta: { [name]: { optional: true } },
});
export const lib = { 'lib@1.0.0': {}, 'lib@1.1.0': {}, 'lib@2.0.0': {} };

function registryOf(releases: Releases): Pick<NpmRegistry, 'packument' | 'tarball'> {
  const manifests = Object.entries(releases).map(([id, fields]) => {
    const [name, version] = splitName(id);
    return { name, version, dist: { integrity: `sha512-${btoa(id)}` }, ...fields };
  });
  return {
    async packument(name, client) {
      const own = manifests.filter((each) => each.name === name);
      if (name === 'offline') client.note('the registry is unreachable');
      if (own.length === 0) throw new MirrorError(name === 'offline' ? 504 : 404, 'Not found');
      const versions = Object.fromEntries(own.map((each) => [each.version, each]));
      return { name, versions, 'dist-tags': { first: own[0]?.version, latest: own.at(-1)?.version } };
    },
    async tarball(name, version) {
      const files = { 'package.json': JSON.stringify({ version, ...releases[`${name}@${version}`] }), 'cli.js': '' };
      return (await tarball('package', files)) as Bytes;
    },
  };
}

export const controlOf = (releases: Releases) =>
  new PackageControl(registryOf(releases) as NpmRegistry, async () => {});

export async function npm(command: string, project: object | string, releases: Releases, more = {}) {
  const given = {
    target: '/npm/resolve',
    directory: '/app',
    files: '',
    lockFile: '',
    listing: '',
    installed: [],
    ...more,
  };
  const manifest = typeof project === 'string' ? project : JSON.stringify(project, null, 2);
  const args = `${command.replaceAll(' ', '\n')}\n`;
  const fields = [`${given.directory}\n`, args, '', given.files, manifest, given.lockFile, given.listing];
  const body = [...fields, ...given.installed].join('\0');
  const response = await controlOf(releases).respond(given.target, { ...more, body });
  const text = await response.clone().text();
  const outcome = response.headers.get('outcome');
  const entries = outcome && response.ok ? await readEntries(new Uint8Array(await response.arrayBuffer())) : [];
  const files = Object.fromEntries(
    entries.map(({ header, data }) => [header.name, header.linkname || new TextDecoder().decode(data)]),
  );
  return { outcome, text, files, status: response.status, summary: response.headers.get('summary') };
}

/** Summarizes a lock file as "a@1.0.0 a/lib@2.0.0:dev". */
export function layoutOf(lockFile = ''): string {
  const packages = Object.entries<Record<string, unknown>>(JSON.parse(lockFile).packages).filter(([path]) => path);
  const flagsOf = (entry: Record<string, unknown>) =>
    ['dev', 'optional', 'devOptional', 'peer'].filter((flag) => entry[flag]);
  return packages
    .map(([path, entry]) => [`${path.replaceAll('node_modules/', '')}@${entry.version}`, ...flagsOf(entry)].join(':'))
    .join(' ');
}
