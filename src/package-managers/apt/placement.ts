// Fits packages into a container. The images are parts of Debian 13: BusyBox in /bin, and libraries directly in /lib.
// Invariant: no file of the container is replaced, except a link to BusyBox outside /bin.

import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { type Entry, FileTree, fileEntry, isDirectory } from '../../nodes/image-store/file-tree.ts';
import { configure, linkEntry } from './configure.ts';
import { stubbedLibrary } from './names.ts';
import type { Unpacked } from './unpack.ts';

/** Has a file for each installed package, which lists what removing it deletes. The images' script knows it too. */
export const recordDirectory = 'var/lib/drydock/installed';

const libraries = 'usr/lib/i386-linux-gnu';
const unwanted = [
  // What slim images leave out.
  /^usr\/share\/doc\/(?![^/]+\/copyright$)/,
  /^usr\/share\/(man|info|locale|lintian)\//,
  // The marker that would turn pip off.
  /\/EXTERNALLY-MANAGED$/,
  // A debugging tool of GCC that takes 38 MB.
  /lto-dump/,
];

/** How much of a package's Installed-Size is unwanted, where that is substantial. */
export const unwantedBytes = new Map([['gcc-14-i686-linux-gnu', 38e6]]);

const isUnwanted = (path: string) => unwanted.some((pattern) => pattern.test(path));

/** Removal leaves configuration, and what bundled packages share: libraries in /lib and the terminal descriptions. */
const keptOnRemoval = /^(etc|lib|usr\/share\/terminfo)\//;

/**
 * Replaces a library that the image has with a link to it. The loader prefers Debian's directory to /lib, and the
 * image's programs must keep their C library.
 */
function preferImageLibrary(entry: Entry, existing: ReadonlySet<string>): Entry {
  const { name } = entry.header;
  if (!name.startsWith(`${libraries}/`)) return entry;
  const library = name.slice(libraries.length + 1);
  const isInImage = existing.has(`lib/${library}`) && !stubbedLibrary.test(library);
  return isInImage ? linkEntry(name, `/lib/${library}`) : entry;
}

/** `existing` has the container's paths, without the links that may be replaced. */
export function place(packages: Unpacked[], existing: ReadonlySet<string>): Entry[] {
  const placed = new Map<string, Entry>();
  const records: Entry[] = [];
  for (const each of packages) {
    const removable: string[] = [];
    const add = (entry: Entry) => {
      const { name } = entry.header;
      if (!name || existing.has(name) || placed.has(name) || isUnwanted(name)) return;
      placed.set(name, entry);
      if (!isDirectory(entry) && !keptOnRemoval.test(name)) removable.push(`/${name}\0`);
    };

    const tree = new FileTree().apply([...each.entries, ...configure(each)]);
    for (const entry of tree.entries.values()) {
      const { name } = entry.header;
      add(preferImageLibrary(entry, existing));
      // On Debian, /bin, /sbin and /lib are links into /usr.
      const isProgram = /^usr\/s?bin\/[^/]+$/.test(name);
      if (isProgram || name === libraries) add(linkEntry(name.slice('usr/'.length), `/${name}`));
    }
    records.push(fileEntry(`${recordDirectory}/${each.name}`, toBytes(removable.join(''))));
  }
  // The records come first, so that an extraction that fails can be undone.
  return [...records, ...placed.values()];
}
