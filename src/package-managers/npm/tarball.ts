// Verifies and reads the tarball of an npm package.

import { base64OfBytes } from '../../base/lib/encoding/base64.ts';
import { formatMegabytes, hexOf } from '../../base/lib/encoding/bytes.ts';
import { TooLargeError, unpackBytes } from '../../nodes/image-store/decompress.ts';
import { type Bytes, type Entry, parseTar } from '../../nodes/image-store/file-tree.ts';

export interface Hashes {
  /** Subresource Integrity: "sha512-...". */
  integrity?: string | undefined;
  /** SHA-1 in hex, which is all that old packages have. */
  shasum?: string | undefined;
}

const maxUnpackedBytes = 160e6;
const sha1 = 1;
/** The number after "SHA-", strongest first. */
const shaVariants = [512, 384, 256, sha1];

/** Checks the strongest hash that is given. */
export async function matchesHash(tarball: Bytes, { integrity = '', shasum }: Hashes): Promise<boolean> {
  const hash = async (variant: number) => new Uint8Array(await crypto.subtle.digest(`SHA-${variant}`, tarball));
  const variant = shaVariants.find((each) => integrity.includes(`sha${each}-`));
  if (!variant) return hexOf(await hash(sha1)) === shasum;
  return integrity.split(/\s+/).includes(`sha${variant}-${base64OfBytes(await hash(variant))}`);
}

function linksOutside({ header: { type, name, linkname = '' } }: Entry): boolean {
  if (type !== 'symlink') return false;
  const levelsUp = linkname.split('/').filter((part) => part === '..').length;
  // Neither the top folder nor the link itself counts.
  const depth = name.split('/').length - 2;
  return linkname.startsWith('/') || levelsUp > depth;
}

/**
 * The regular files, which are all that npm extracts, without the top folder. Rejects if a path leaves that folder, and
 * with TooLargeError as soon as the tar archive exceeds `maxBytes`.
 */
export async function unpackTarball(tarball: Bytes, maxBytes: number): Promise<{ files: Entry[]; tarBytes: number }> {
  const tar = await unpackBytes(tarball, maxBytes).catch((error) => {
    throw error instanceof TooLargeError ? error : new Error('it is not a valid gzip file');
  });
  const entries = await parseTar(tar);
  const link = entries.find(linksOutside);
  if (link) throw new Error(`the link ${link.header.name} leaves the package`);
  const files = entries
    .filter(({ header }) => header.type === 'file' && header.name.includes('/'))
    .map(({ header, data }) => ({ header: { ...header, name: header.name.replace(/^[^/]*\//, '') }, data }));
  return { files, tarBytes: tar.length };
}

/** The files of a package, within the package mirror's limit. */
export async function readTarball(tarball: Bytes): Promise<Entry[]> {
  const { files } = await unpackTarball(tarball, maxUnpackedBytes).catch((error) => {
    throw error instanceof TooLargeError ? new Error(`it unpacks to over ${formatMegabytes(maxUnpackedBytes)}`) : error;
  });
  return files;
}
