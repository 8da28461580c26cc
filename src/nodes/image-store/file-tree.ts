// The merged files of an image or a build context, in memory, so that COPY needs no container.

import { packTar, type TarHeader, unpackTar } from 'modern-tar';
import { formatMegabytes } from '../../base/lib/encoding/bytes.ts';
import { unpackBytes, withEndBlocks } from './decompress.ts';
import { baseName, cleanPath, parentOf } from './patterns.ts';

export type Bytes = Uint8Array<ArrayBuffer>;

export interface Entry {
  /** Its name is a clean path. */
  header: TarHeader;
  data?: Uint8Array | undefined;
}

export const whiteoutPrefix = '.wh.';
const opaqueWhiteout = '.wh..wh..opq';
const maxSymlinks = 40;

/** What one build step may add. */
export const maxLayerSize = 256e6;
const maxContextFiles = 10_000;

export function checkContextSize(bytes: number, files: number): void {
  if (bytes > maxLayerSize || files > maxContextFiles) {
    throw new Error(
      `the build context exceeds ${formatMegabytes(maxLayerSize)} or ${maxContextFiles} files: exclude some in .dockerignore`,
    );
  }
}

export const isDirectory = (entry: Entry | undefined): boolean => entry?.header.type === 'directory';

export const directoryEntry = (name: string, change: Partial<TarHeader> = {}): Entry => ({
  header: { name, type: 'directory', size: 0, mode: 0o755, ...change },
});

export const fileEntry = (name: string, data: Uint8Array, mode = 0o644): Entry => ({
  header: { name, type: 'file', size: data.length, mode },
  data,
});

function checkEntryName(path: string): void {
  if (path.split('/').includes('..')) throw new Error(`invalid entry name "${path}": it leaves the archive`);
}

/** Reads a tar archive, which may be compressed. Rejects if a name contains "..". */
export async function readEntries(archive: Bytes, limit?: number): Promise<Entry[]> {
  return parseTar(await unpackBytes(archive, limit));
}

/** Reads an uncompressed archive. `filter` gets each header before the content is copied, and may throw. */
export async function parseTar(tar: Bytes, filter?: (header: TarHeader) => boolean): Promise<Entry[]> {
  const entries = await unpackTar(withEndBlocks(tar), { strict: true, filter });
  return entries.map(({ header: { pax: _, ...header }, data }) => {
    checkEntryName(header.name);
    if (header.type === 'link' && header.linkname) checkEntryName(header.linkname);
    return { header: { ...header, name: cleanPath(header.name) }, data };
  });
}

/** `time` is for the entries that have none. */
export function packEntries(entries: Iterable<Entry>, time = 0): Promise<Bytes> {
  const members = [...entries].map((entry) => {
    const name = isDirectory(entry) ? `${entry.header.name}/` : entry.header.name;
    const header = { mtime: new Date(time), ...entry.header, name, uname: '', gname: '' };
    return entry.data?.length ? { header, body: entry.data } : { header };
  });
  return packTar(members) as Promise<Bytes>;
}

export class FileTree {
  /** A directory comes before its contents. */
  readonly entries = new Map([['', directoryEntry('')]]);

  /** Applies a layer. Hard links become copies that share their data. */
  apply(layer: readonly Entry[]): this {
    const isWhiteout = ({ header }: Entry) => baseName(header.name).startsWith(whiteoutPrefix);
    for (const { header } of layer.filter(isWhiteout)) {
      const parent = parentOf(header.name);
      const name = baseName(header.name);
      const isOpaque = name === opaqueWhiteout;
      const path = isOpaque ? parent : cleanPath(`${parent}/${name.slice(whiteoutPrefix.length)}`);
      this.empty(path);
      if (path && !isOpaque) this.entries.delete(path);
    }
    for (const entry of layer) {
      const { name, type, linkname = '' } = entry.header;
      if (!name || isWhiteout(entry)) continue;
      const linked = type === 'link' ? this.entries.get(cleanPath(linkname)) : undefined;
      const { header, data } = linked ?? entry;
      const followLast = false;
      this.add({ header: { ...header, name: this.resolve(name, followLast) }, data });
    }
    return this;
  }

  /** Follows symbolic links as after a chroot. The result need not exist. */
  resolve(path: string, followLast = true): string {
    const remaining = path.split('/').filter(Boolean);
    let resolved = '';
    let links = 0;
    while (remaining.length > 0) {
      const segment = remaining.shift();
      const next = cleanPath(`${resolved}/${segment}`);
      const { type, linkname = '' } = this.entries.get(next)?.header ?? {};
      const shouldFollow = type === 'symlink' && (followLast || remaining.length > 0);
      if (!shouldFollow) {
        resolved = next;
        continue;
      }

      links++;
      if (links > maxSymlinks) throw new Error(`${path}: too many levels of symbolic links`);
      if (linkname.startsWith('/')) resolved = '';
      remaining.unshift(...linkname.split('/').filter(Boolean));
    }
    return resolved;
  }

  stat(path: string): Entry | undefined {
    return this.entries.get(this.resolve(path));
  }

  below(directory: string): Entry[] {
    if (!isDirectory(this.entries.get(directory))) return [];
    const prefix = directory ? `${directory}/` : '';
    return [...this.entries.values()].filter(({ header }) => header.name !== '' && header.name.startsWith(prefix));
  }

  private add(entry: Entry): void {
    const { name } = entry.header;
    if (!this.entries.has(parentOf(name))) this.add(directoryEntry(parentOf(name)));
    if (!isDirectory(entry)) this.empty(name);
    this.entries.set(name, entry);
  }

  private empty(directory: string): void {
    for (const { header } of this.below(directory)) this.entries.delete(header.name);
  }
}
