// Sources of .deb files: Debian's archive, within the package mirror's limits, or the copy that a course brings along.
// Invariant: nothing from Debian's archive is used or cached unless a release key vouches for its SHA-256.

import { digestOf } from '../../image-store/bundled-registry.ts';
import { type Bytes, type Entry, readEntries } from '../../image-store/file-tree.ts';
import { formatMegabytes } from '../../lib/encoding/bytes.ts';
import { messageOf } from '../../lib/errors.ts';
import { packageRegistries } from '../../lib/http/package-registries.ts';
import { type Client, limits, MirrorError, type Upstream } from '../mirror/upstream.ts';
import { decompress, field, memberOf, PackageIndex } from './deb.ts';
import { indexHash } from './release.ts';
import { releaseKeys } from './release-keys.ts';

/** The release that the bundled images are made from. */
const suite = 'trixie';
const indexName = 'main/binary-i386/Packages.xz';
/** In bytes, by Installed-Size, which includes the files that we skip. `build-essential libpq-dev` has 304 MB. */
const maxInstalledSize = 350e6;

export interface Repository {
  index: PackageIndex;
  download(stanza: string): Promise<Bytes>;
}

export interface Unpacked {
  name: string;
  version: string;
  entries: Entry[];
  postinst: string;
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
      const text = await decompress(indexName, compressed);
      this.#parsed = { hash, index: new PackageIndex(new TextDecoder().decode(text)) };
    }
    const download = (stanza: string) => {
      const path = field(stanza, 'Filename').replaceAll('+', '%2b');
      return this.#upstream.file(`${debian}/${path}`, hasHash(field(stanza, 'SHA256')), client);
    };
    return { index: this.#parsed.index, download };
  }
}

/** Refuses, before any download, what a container could not hold. */
export function checkSizes(stanzas: string[]): void {
  const large = stanzas.find((each) => Number(field(each, 'Size')) > limits.fileBytes);
  const limit = `${formatMegabytes(limits.fileBytes)}, the limit for a package`;
  if (large) throw new MirrorError(413, `${field(large, 'Package')} is larger than ${limit}`);
  const total = stanzas.reduce((sum, each) => sum + Number(field(each, 'Installed-Size')) * 1024, 0);
  if (total > maxInstalledSize) {
    throw new MirrorError(
      413,
      `these packages need ${formatMegabytes(total)}, and one command may install ${formatMegabytes(maxInstalledSize)}: install fewer at a time`,
    );
  }
}

export async function unpack(repository: Repository, names: string[]): Promise<Unpacked[]> {
  const stanzas = names.map((name) => repository.index.get(name));
  checkSizes(stanzas);
  const debs = await Promise.all(stanzas.map(repository.download));
  const unpacked: Unpacked[] = [];
  for (const [i, stanza] of stanzas.entries()) {
    const read = async (member: string) => readEntries(await memberOf(debs[i] as Bytes, member));
    const postinst = (await read('control.tar')).find(({ header }) => header.name === 'postinst')?.data;
    unpacked.push({
      name: field(stanza, 'Package'),
      version: field(stanza, 'Version'),
      entries: await read('data.tar'),
      postinst: new TextDecoder().decode(postinst),
    });
  }
  return unpacked;
}
