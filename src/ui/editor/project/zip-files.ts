import { type Zippable, zipSync } from 'fflate';
import { home, nameOf } from '../../../files/path.ts';
import { toBytes } from '../../../lib/encoding/bytes.ts';
import { numberedName } from '../../state/files/editor-file.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';

const unix = 3;
const typeBits = { file: 0o100000, directory: 0o040000, symlink: 0o120000 };
/** The range of a zip file's timestamps. */
const [earliest, latest] = [Date.UTC(1980, 0, 2), Date.UTC(2099, 0, 1)];

/** All files as a zip archive, with empty folders, modes, symbolic links and the text that storage refused. */
export function zipFiles(files: EditorFiles): Uint8Array<ArrayBuffer> {
  const { tree } = files;
  const entries: Zippable = Object.create(null);
  // "/tmp/a" and "tmp/a" are different files.
  const place = (name: string) => numberedName(name.replace(/^\//, ''), (each) => each in entries);
  const unsaved = new Set(files.unsaved.map(({ name }) => name));
  for (const [path, { type, mode, mtime, size }] of tree.walk('/')) {
    const name = nameOf(path);
    const options = {
      os: unix,
      attrs: (typeBits[type] | mode) << 16,
      mtime: Math.min(Math.max(mtime, earliest), latest),
    };
    if (type === 'symlink') entries[place(name)] = [toBytes(tree.readlink(path)), options];
    else if (type === 'file') {
      unsaved.delete(name);
      // Compressing large files would block the page.
      entries[place(name)] = [files.get(name)?.bytes ?? tree.readFile(path), { ...options, level: size > 1e7 ? 0 : 6 }];
    } else if (path.startsWith(`${home}/`)) entries[`${name}/`] = [new Uint8Array(), { ...options, level: 0 }];
  }
  for (const name of unsaved) {
    const file = files.get(name);
    if (file) entries[place(name)] = file.bytes;
  }
  return zipSync(entries) as Uint8Array<ArrayBuffer>;
}
