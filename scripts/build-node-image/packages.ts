// Debian's i386 packages, unpacked in memory so that the host's file system (case, symlinks, ownership) cannot affect an image.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checksums, field, memberOf, PackageIndex } from '../../src/package-managers/apt/deb.ts';
import { releaseKeys } from '../../src/package-managers/apt/release-keys.ts';
import { mirrorSettings } from './apt-config.ts';
import { Tree } from './archive.ts';
import { cache, say } from './context.mjs';
import { Mirror } from './mirror.ts';

const parallelDownloads = 6;
const indexes = new Map<string, Promise<PackageIndex>>();
let client: Mirror | undefined;

function mirror(): Mirror {
  client ??= new Mirror({
    ...mirrorSettings(),
    keys: releaseKeys,
    downloads: join(cache, 'downloads'),
    retryDelays: [1000, 4000, 15_000],
  });
  return client;
}

/** Fetched once per build. A failure is cached too, so that an offline build ends promptly. */
function indexOf(suite: string, name: string): Promise<PackageIndex> {
  const load = async () => new PackageIndex(await mirror().index(suite, name));
  const index = indexes.get(`${suite}/${name}`) ?? load();
  indexes.set(`${suite}/${name}`, index);
  return index;
}

/** The files and versions of some packages, by default without their dependencies. */
export async function unpackPackages(
  suite: string,
  names: string[],
  { dependencies = false, architecture = 'i386' } = {},
) {
  const files = new Tree();
  if (names.length === 0) return { files, packages: [] };
  const index = await indexOf(suite, `main/binary-${architecture}/Packages.xz`);
  const stanzas = (dependencies ? index.withDependencies(names) : names).map((name) => index.get(name));
  say('packages', `fetching ${stanzas.length} from Debian ${suite}`);
  for (let at = 0; at < stanzas.length; at += parallelDownloads) {
    const batch = stanzas.slice(at, at + parallelDownloads);
    const debs = await Promise.all(batch.map((each) => mirror().file(field(each, 'Filename'), field(each, 'SHA256'))));
    for (const deb of debs) await files.extract(await memberOf(deb, 'data.tar'));
  }
  const packages = stanzas.map((each) => ({ name: field(each, 'Package'), version: field(each, 'Version'), suite }));
  return { files, packages };
}

/** Downloads a source package into `directory`. Resolves with its version and the name of its .dsc file. */
export async function downloadSource(suite: string, source: string, directory: string) {
  const stanza = (await indexOf(suite, 'main/source/Sources.xz')).get(source);
  const files = checksums(field(stanza, 'Checksums-Sha256'));
  for (const { name, hash } of files)
    writeFileSync(join(directory, name), await mirror().file(`${field(stanza, 'Directory')}/${name}`, hash));
  return { version: field(stanza, 'Version'), dsc: files.find(({ name }) => name.endsWith('.dsc'))?.name };
}

/** The copyright statements of unpacked packages, which must accompany every copy. */
export function copyrightsOf(files: Tree, names: string[]): string {
  const statement = (name: string) => files.read(`/usr/share/doc/${name}/copyright`).toString().trim();
  return names
    .toSorted()
    .map((name) => `==== ${name}\n\n${statement(name)}\n`)
    .join('\n');
}

/** The licences that copyright statements refer to by name, from the package base-files. */
export function commonLicences(files: Tree): string {
  return files
    .sorted()
    .filter(([path, { content }]) => content && path.startsWith('/usr/share/common-licenses/'))
    .map(([path, { content }]) => `==== ${path}\n\n${content}`)
    .join('\n');
}
