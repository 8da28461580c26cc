// The file system as commands see it: the tree, overlaid with editor text that storage has refused.

import type { Stats } from '../../../base/files/file-system.ts';
import { absolute, basename, dirname, home, nameOf } from '../../../base/files/path.ts';
import { type AsyncFileSystem, inFolder, type ShellFiles, shellFilesOf } from '../../../base/files/shell-files.ts';
import type { EditorFiles } from './files.svelte.ts';
import type { PendingWrites } from './pending-writes.ts';

export function commandFiles(editor: EditorFiles, pending: PendingWrites): ShellFiles {
  const { tree } = editor;
  const files = shellFilesOf(tree, { show: (name) => editor.show(name) });
  const real = (path: string) => (tree.stat(path) ? tree.realpath(path) : path);
  /** Does not follow a link in the last component. */
  const entryName = (path: string) => nameOf(absolute(basename(path), real(dirname(path))));
  /** The editor's version of a file whose last write failed. */
  const refused = (path: string) => (pending.hasFailed(entryName(real(path))) ? editor.get(path) : undefined);
  const isInEditorOnly = (path: string) => !tree.lstat(path) && refused(path) !== undefined;

  function refusedStats(path: string): Stats | undefined {
    const file = refused(path);
    return file && { type: 'file', size: file.bytes.length, mode: 0o644, mtime: 0, ino: 0, nlink: 1 };
  }

  const overlay: Partial<AsyncFileSystem> = {
    stat: async (path) => tree.stat(path) ?? refusedStats(path),
    lstat: async (path) => tree.lstat(path) ?? refusedStats(path),
    realpath: async (path) => (isInEditorOnly(path) ? absolute(path, home) : tree.realpath(path)),
    readFile: async (path) =>
      refused(path)?.bytes ??
      files.readFile(path).catch((error) => {
        const name = editor.storableName(path);
        if (error.code !== 'ENOTDIR' || name === path || !tree.stat(name)) throw error;
        return files.readFile(name);
      }),
    // Buffers are not listed, or `kubectl apply -f .` in another terminal would apply half-typed text.
    async readdir(path, options) {
      const entries = await files.readdir(path, options);
      const { passing } = editor;
      const folder = real(path);
      return passing.length ? entries.filter(({ name }) => !passing.includes(nameOf(absolute(name, folder)))) : entries;
    },
    async writeFile(path, ...rest) {
      const isNew = !tree.lstat(path);
      await files.writeFile(path, ...rest);
      pending.supersede(entryName(real(path)));
      // Tools such as helm create and tar fill whole folders, whose files share the preview tab.
      // A buffer stays in front, or the keys after its :w would go into the new file.
      if (isNew && !editor.open?.passing && /\.(ya?ml|json)$/.test(path))
        editor.show(path, { preview: entryName(path).includes('/') });
    },
    async remove(path, options) {
      const names = pending.within(entryName(path));
      if (!isInEditorOnly(path)) tree.remove(path, options);
      for (const name of names) pending.discard(name);
    },
    async rename(from, to) {
      editor.trackMove(entryName(from), entryName(to), () => {
        if (!isInEditorOnly(from)) tree.rename(from, to);
      });
    },
  };
  return inFolder({ ...files, ...overlay }, home);
}
