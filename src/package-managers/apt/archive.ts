// Sources of .deb files: Debian's archive, within the package mirror's limits, or the copy that a course brings along.
// Invariant: nothing from Debian's archive is used or cached unless a release key vouches for its SHA-256.

import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { packageRegistries } from '../../base/lib/http/package-registries.ts';
import { buildWithDocker } from '../../kubernetes/api/docker-nodes.ts';
import { digestOf } from '../../nodes/image-store/bundled-registry.ts';
import type { Bytes } from '../../nodes/image-store/file-tree.ts';
import { type Client, limits, MirrorError, type Upstream } from '../mirror/upstream.ts';
import { field, indexText, PackageIndex, sizeField } from './deb.ts';
import { debianLimits } from './limits.ts';
import { unwantedBytes } from './placement.ts';
import { indexHash } from './release.ts';
import { releaseKeys } from './release-keys.ts';

/** The release that the bundled images are made from. */
const suite = 'trixie';
const indexName = 'main/binary-i386/Packages.xz';
const maxListedPackages = 3;

export interface Repository {
  index: PackageIndex;
  download(stanza: string): Promise<Bytes>;
}

const hasHash = (hash: string) => async (bytes: Bytes) => {
  if ((await digestOf(bytes)) !== `sha256:${hash}`) throw new Error('Hash Sum mismatch');
};

export class DebianArchive {
  readonly #upstream: Upstream;
  #parsed: { hash: string; index: PackageIndex } | undefined;

  constructor(upstream: Upstream) {
    this.#upstream = upstream;
  }

  /** Rejects with a MirrorError, whose status is 504 if the archive cannot be reached. */
  async open(client: Client): Promise<Repository> {
    const { debian } = packageRegistries;
    const parse = async (text: string) => {
      const hash = await indexHash(text, releaseKeys, suite, indexName).catch((error) => {
        throw new MirrorError(502, messageOf(error));
      });
      return [{ url: `${debian}/dists/${suite}/${indexName}`, hash }];
    };
    const { items, failure } = await this.#upstream.listing(`${debian}/dists/${suite}/InRelease`, '*/*', parse, client);
    if (!items[0]) throw failure ?? new MirrorError(502, `the mirror does not have Debian ${suite}`);
    const { url, hash } = items[0];
    if (this.#parsed?.hash !== hash) {
      const compressed = await this.#upstream.file(url, hasHash(hash), client).catch((error) => {
        throw new MirrorError(502, `Failed to fetch the package index: ${messageOf(error)}`);
      });
      this.#parsed = { hash, index: new PackageIndex(await indexText(indexName, compressed)) };
    }
    const download = (stanza: string) => {
      const path = field(stanza, 'Filename').replaceAll('+', '%2b');
      const verify = async (bytes: Bytes) => {
        await hasHash(field(stanza, 'SHA256'))(bytes);
        const size = sizeField(stanza, 'Size');
        if (bytes.length !== size) throw new Error(`File has unexpected size (${bytes.length} != ${size})`);
      };
      return this.#upstream.file(`${debian}/${path}`, verify, client);
    };
    return { index: this.#parsed.index, download };
  }
}

/** In bytes, by the index. Of a package that the image has, only the download counts. */
function sizeOf(stanza: string, isInImage = (_name: string) => false): number {
  const name = field(stanza, 'Package');
  if (isInImage(name)) return sizeField(stanza, 'Size');
  const installed = sizeField(stanza, 'Installed-Size') * 1024;
  return Math.max(0, installed - (unwantedBytes.get(name) ?? 0));
}

/** What counts towards the limit of one command. It is at least the downloads, since Installed-Size is optional. */
export function totalSize(stanzas: string[], isInImage?: (name: string) => boolean): number {
  const added = stanzas.reduce((sum, each) => sum + sizeOf(each, isInImage), 0);
  const downloaded = stanzas.reduce((sum, each) => sum + sizeField(each, 'Size'), 0);
  return Math.max(added, downloaded);
}

/** Refuses, before any download, a package that a container could not hold. Its dependencies follow it in `stanzas`. */
export function checkSizes(stanzas: string[], isInImage?: (name: string) => boolean): void {
  const requested = field(stanzas[0] ?? '', 'Package');
  const refusal = (problem: string) =>
    new MirrorError(413, `${problem}\nChoose a smaller package than ${requested}, or ${buildWithDocker}.`);

  const large = stanzas.find((each) => sizeField(each, 'Size') > limits.fileBytes);
  if (large) {
    const name = field(large, 'Package');
    const subject = name === requested ? name : `${requested} needs ${name}, which`;
    const size = formatMegabytes(sizeField(large, 'Size'));
    throw refusal(`${subject} is a download of ${size}, and a package may have ${formatMegabytes(limits.fileBytes)}`);
  }

  const total = totalSize(stanzas, isInImage);
  if (total <= debianLimits.installedBytes) return;
  const sizes = stanzas.map((each) => ({ name: field(each, 'Package'), size: totalSize([each], isInImage) }));
  const largest = sizes.toSorted((a, b) => b.size - a.size).slice(0, maxListedPackages);
  const listed = largest.map(({ name, size }) => `${name} (${formatMegabytes(size)})`).join(', ');
  throw refusal(
    `${tooLarge(`${requested} needs`, total)}\nThe largest: ${listed}. Recommended packages are already left out.`,
  );
}

export const tooLarge = (subject: string, bytes: number): string =>
  `${subject} ${formatMegabytes(bytes)} with dependencies, and one command may install ${formatMegabytes(debianLimits.installedBytes)}`;
