// Packs the editor's files into a zip archive.

import { type Zippable, zipSync } from 'fflate';
import { home, nameOf } from '../../../base/files/path.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { numberedName } from '../../state/files/editor-file.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';

const unix = 3;
const typeBits = { file: 0o100000, directory: 0o040000, symlink: 0o120000 };
/** The range of a zip file's timestamps. */
const earliest = Date.UTC(1980, 0, 2);
const latest = Date.UTC(2099, 0, 1);
/** Compressing larger files would block the page. */
const maxBytesToCompress = 1e7;
const compressionLevels = { none: 0, standard: 6 } as const;
/** The Unix mode is in the upper half of an entry's external attributes. */
const modeShift = 16;

/** All files as a zip archive, with empty folders, modes, symbolic links and the text that storage refused. */
export function zipFiles(files: EditorFiles): Uint8Array<ArrayBuffer> {
  const { tree } = files;
  const entries: Zippable = Object.create(null);
  // "/tmp/a" and "tmp/a" are different files.
  const uniqueName = (name: string) => numberedName(name.replace(/^\//, ''), (each) => each in entries);
  const unsaved = new Set(files.unsaved.map(({ name }) => name));
  for (const [path, { type, mode, mtime, size }] of tree.walk('/')) {
    const name = nameOf(path);
    const options = {
      os: unix,
      attrs: (typeBits[type] | mode) << modeShift,
      mtime: Math.min(Math.max(mtime, earliest), latest),
    };
    if (type === 'symlink') entries[uniqueName(name)] = [toBytes(tree.readlink(path)), options];
    else if (type === 'file') {
      unsaved.delete(name);
      const bytes = files.get(name)?.bytes ?? tree.readFile(path);
      const level = size > maxBytesToCompress ? compressionLevels.none : compressionLevels.standard;
      entries[uniqueName(name)] = [bytes, { ...options, level }];
    } else if (path.startsWith(`${home}/`))
      entries[`${name}/`] = [new Uint8Array(), { ...options, level: compressionLevels.none }];
  }
  for (const name of unsaved) {
    const file = files.get(name);
    if (file) entries[uniqueName(name)] = file.bytes;
  }
  return zipSync(entries) as Uint8Array<ArrayBuffer>;
}
