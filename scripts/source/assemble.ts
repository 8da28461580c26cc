// Fills a directory with the corresponding source. It is complete once it has SHA256SUMS.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { messageOf } from '../../src/base/lib/errors.ts';
import { filesBelow, root, sha256, writeAtomically } from '../build-node-image/context.mjs';
import { type Inventory, type Origins, resolveSources } from './resolve.ts';

const parallelDownloads = 6;

const readme = `Corresponding source of a Drydock build

debian/               Debian source packages; unpack one with dpkg-source -x FILE.dsc
debian-packages.txt   their names and versions
drydock.tar.gz        Drydock's source, with the kernel and busybox configurations and the build scripts; see its docs/contributing/image-builds.md
SHA256SUMS            verify with sha256sum -c SHA256SUMS
`;

/** The download cache for the archives' mirrors. It is removed when the directory is complete. */
export const downloadsIn = (directory: string) => join(directory, '.drydock-downloads');

interface Options {
  inventory: Inventory;
  origins: Origins;
  /** Files and directories of this repository to include. */
  ownPaths: string[];
  log(line: string): void;
}

async function packOwnSource(paths: string[]): Promise<Buffer> {
  const entries = filesBelow(paths).map((path) => {
    const body = readFileSync(join(root, path));
    const mode = body.toString('latin1', 0, 2) === '#!' ? 0o755 : 0o644;
    return { header: { name: `drydock/${path}`, size: body.length, mode, mtime: new Date('2026-01-01') }, body };
  });
  return gzipSync(await packTar(entries));
}

function prepareDirectory(directory: string): void {
  const isOurs = [downloadsIn(directory), join(directory, 'debian-packages.txt')].some(existsSync);
  if (!isOurs && existsSync(directory) && readdirSync(directory).length > 0)
    throw new Error(`${directory} is not empty: name a new directory, or that of an earlier run`);
  mkdirSync(downloadsIn(directory), { recursive: true });
  rmSync(join(directory, 'SHA256SUMS'), { force: true });
}

/** Downloads all that is available before it reports what is not, so that the next run has only the rest to do. */
export async function assembleSource(directory: string, { inventory, origins, ownPaths, log }: Options): Promise<void> {
  prepareDirectory(directory);
  log("reading Debian's package indexes");
  const { packages, errors } = await resolveSources(inventory, origins);
  // revisions of one upstream version share its tarball
  const files = new Map(
    packages.flatMap((source) =>
      source.files.map((file) => [`debian/${source.name}/${file.name}`, { ...file, source }] as const),
    ),
  );
  const bytes = [...files.values()].reduce((sum, { size }) => sum + size, 0);
  log(`${packages.length} source packages, ${files.size} files, ${Math.ceil(bytes / 1e6)} MB`);
  for (const error of errors) log(error);

  const queue = files.entries();
  const worker = async () => {
    for (const [path, { name, hash, remotePath, source }] of queue) {
      const target = join(directory, path);
      if (existsSync(target) && sha256(readFileSync(target)) === hash) continue;
      log(`downloading ${name}`);
      try {
        const content = await source.mirror.file(remotePath, hash);
        rmSync(join(downloadsIn(directory), hash), { force: true });
        mkdirSync(dirname(target), { recursive: true });
        writeAtomically(target, content);
      } catch (error) {
        errors.push(messageOf(error));
      }
    }
  };
  await Promise.all(Array.from({ length: parallelDownloads }, worker));
  if (errors.length > 0)
    throw new Error(
      `${directory} is incomplete:\n  ${errors.join('\n  ')}\nRun the command again to resume. For a version that has left the mirror, see "Corresponding source" in docs/teaching/hosting.md.`,
    );

  const sums = [...files].map(([path, { hash }]) => `${hash}  ${path}\n`);
  for (const [name, content] of Object.entries({
    'README.txt': readme,
    'debian-packages.txt': packages.map(({ name, version }) => `${name}=${version}\n`).join(''),
    'drydock.tar.gz': await packOwnSource(ownPaths),
  })) {
    writeAtomically(join(directory, name), content);
    sums.push(`${sha256(content)}  ${name}\n`);
  }
  rmSync(downloadsIn(directory), { recursive: true });
  writeAtomically(join(directory, 'SHA256SUMS'), sums.join(''));
}
