// The packages that need no mirror: the image drydock.dev/debian-packages, to which a course adds a layer of .deb files.

import type { Bytes, Entry } from '../../nodes/image-store/file-tree.ts';
import type { Repository } from './archive.ts';
import { field, PackageIndex } from './deb.ts';
import type { Unpacked } from './unpack.ts';

/** A file of the image, from the uppermost layer that has it. */
export type FindFile = (path: string) => Promise<Entry | undefined>;

/** A bundled package is a selection of its files, with their libraries (scripts/build-node-image/layers.mjs). */
type Selections = Record<string, { version: string; files: string[] }>;

export async function openBundle(find: FindFile) {
  const text = async (path: string) => new TextDecoder().decode((await find(path))?.data);
  const selections = new Map(Object.entries<Selections[string]>(JSON.parse(await text('selections.json'))));
  const course: Repository = {
    index: new PackageIndex(await text('Packages')),
    download: async (stanza) => (await find(field(stanza, 'Filename')))?.data as Bytes,
  };
  /** Skipping the `existing` files saves the download of their layers. */
  async function unpack(name: string, existing: ReadonlySet<string>): Promise<Unpacked> {
    const { version = '', files = [] } = selections.get(name) ?? {};
    const entries = await Promise.all(files.filter((path) => !existing.has(path)).map(find));
    return { name, version, entries: entries.filter((entry) => entry !== undefined), postinst: '' };
  }
  return { selections, course, unpack };
}
