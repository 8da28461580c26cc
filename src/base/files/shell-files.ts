// The asynchronous file system of the shell and its programs, and its implementation on a FileTree. A node's files
// implement it too (src/shell/commands/ssh/node-file-system.ts).

import { FileError, type Stats } from './file-system.ts';
import type { FileTree } from './file-tree.ts';
import { dirname, home, nameOf } from './path.ts';

const missingFileCode = /^E(NOENT|NOTDIR|ISDIR|LOOP|NAMETOOLONG)$/;
/** A path whose last component is empty, "." or "..". */
const lacksFileName = /(^|\/)\.{0,2}$/;

type Content = string | Uint8Array;

export interface DirectoryEntry extends Stats {
  /** Relative to the directory that was read. */
  name: string;
}

/** FileTree's calls, with its semantics. They reject with a FileError. Changes are durable once `sync` resolves. */
export interface AsyncFileSystem {
  stat(path: string): Promise<Stats | undefined>;
  lstat(path: string): Promise<Stats | undefined>;
  realpath(path: string): Promise<string>;
  /** Sorted by name. Does not descend into symbolic links. */
  readdir(path: string, options?: { recursive?: boolean }): Promise<DirectoryEntry[]>;
  readFile(path: string): Promise<Uint8Array>;
  writeFile(path: string, content: Content, options?: { mode?: number }): Promise<void>;
  appendFile(path: string, content: Content): Promise<void>;
  mkdir(path: string, options?: { recursive?: boolean; mode?: number }): Promise<void>;
  remove(path: string, options?: { recursive?: boolean }): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  symlink(target: string, path: string): Promise<void>;
  readlink(path: string): Promise<string>;
  link(existing: string, path: string): Promise<void>;
  chmod(path: string, mode: number): Promise<void>;
  utimes(path: string, mtime: number): Promise<void>;
  /** With `paths`, rejects only if a change to one of them was refused. */
  sync(paths?: string[]): Promise<void>;
  /** Call before replacing a file in several steps. `abort` restores its content. */
  hold(path: string): Promise<{ release(): void; abort(): void | Promise<void> }>;
  /** Opens a file in the page's editor. */
  show?(path: string): void;
  /** The tree that stores the files, which bind mounts serve. A node's files have none. */
  tree?: FileTree | undefined;
}

/** A file system with a working directory, and the whole-file calls of KubectlFiles. */
export interface ShellFiles extends AsyncFileSystem {
  /** Undefined if the file is missing or is a directory. */
  read(name: string): Promise<Uint8Array | undefined>;
  /** The names in a directory, with "/" after those of directories. Undefined if there is no such directory. */
  list(directory: string, options?: { recursive?: boolean }): Promise<string[] | undefined>;
  /** Resolves when the file is stored. `parents` creates missing directories. An error's message names the file. */
  write(name: string, content: Content, options?: { mode?: number; parents?: boolean }): Promise<void>;
}

/** For `catch`: gives undefined if a path does not lead to a file of the expected type. */
export function ignoreMissing(error: unknown): undefined {
  if (!(error instanceof FileError && missingFileCode.test(error.code))) throw error;
}

/** Resolves relative paths against `folder`. ".." is left to the file system, and an empty path stays empty. */
export function inFolder(fs: AsyncFileSystem, folder: string): ShellFiles {
  const at = (name: string) => (name === '' || name.startsWith('/') ? name : `${folder.replace(/\/$/, '')}/${name}`);
  const stat = (path: string) => fs.stat(at(path)).catch(ignoreMissing);
  return {
    tree: fs.tree,
    stat,
    lstat: (path) => fs.lstat(at(path)).catch(ignoreMissing),
    realpath: (path) => fs.realpath(at(path)),
    readdir: (path, options) => fs.readdir(at(path), options),
    readFile: (path) => fs.readFile(at(path)),
    writeFile: (path, content, options) => fs.writeFile(at(path), content, options),
    appendFile: (path, content) => fs.appendFile(at(path), content),
    mkdir: (path, options) => fs.mkdir(at(path), options),
    remove: (path, options) => fs.remove(at(path), options),
    rename: (from, to) => fs.rename(at(from), at(to)),
    symlink: (target, path) => fs.symlink(target, at(path)),
    readlink: (path) => fs.readlink(at(path)),
    link: (existing, path) => fs.link(at(existing), at(path)),
    chmod: (path, mode) => fs.chmod(at(path), mode),
    utimes: (path, mtime) => fs.utimes(at(path), mtime),
    sync: (paths) => fs.sync(paths?.map(at)),
    hold: (path) => fs.hold(at(path)),
    ...(fs.show && { show: (path: string) => fs.show?.(at(path)) }),
    read: (name) => fs.readFile(at(name)).catch(ignoreMissing),
    async list(directory, options) {
      const entries = await fs.readdir(at(directory), options).catch(ignoreMissing);
      const names = entries?.map(async (entry) => {
        const target = entry.type === 'symlink' ? await stat(`${directory}/${entry.name}`) : entry;
        return target?.type === 'directory' ? `${entry.name}/` : entry.name;
      });
      return names && Promise.all(names);
    },
    async write(name, content, { parents = false, ...options } = {}) {
      const path = at(name);
      try {
        await fs.writeFile(path, content, options).catch(async (error) => {
          if (error.code !== 'ENOENT' || !parents || lacksFileName.test(path)) throw error;
          await fs.mkdir(dirname(path), { recursive: true });
          await fs.writeFile(path, content, options);
        });
        await fs.sync([path]);
      } catch (error) {
        throw namingFile(error, name);
      }
    },
  };
}

/** A copy of a FileError whose message begins with `name`. Other errors are returned as they are. */
export const namingFile = (error: unknown, name: string): unknown =>
  error instanceof FileError
    ? Object.assign(new FileError(error.code, error.path), { message: `${name}: ${error.message}` })
    : error;

function* entriesOf(tree: FileTree, path: string, recursive: boolean, prefix = ''): Iterable<DirectoryEntry> {
  for (const name of tree.readdir(path)) {
    const stats = tree.lstat(`${path}/${name}`)!;
    yield { ...stats, name: prefix + name };
    if (recursive && stats.type === 'directory') yield* entriesOf(tree, `${path}/${name}`, true, `${prefix}${name}/`);
  }
}

/** Relative paths start in the home directory. `show` receives the editor's name of a file. */
export function shellFilesOf(tree: FileTree, { show }: { show?(name: string): void } = {}): ShellFiles {
  const fs: AsyncFileSystem = {
    tree,
    stat: async (path) => tree.stat(path),
    lstat: async (path) => tree.lstat(path),
    realpath: async (path) => tree.realpath(path),
    readdir: async (path, options) => [...entriesOf(tree, path, options?.recursive ?? false)],
    // A copy, because a program may transfer it to a worker.
    readFile: async (path) => tree.readFile(path).slice(),
    writeFile: async (path, content, options) => tree.writeFile(path, content, options),
    appendFile: async (path, content) => tree.appendFile(path, content),
    mkdir: async (path, options) => tree.mkdir(path, options),
    remove: async (path, options) => tree.remove(path, options),
    rename: async (from, to) => tree.rename(from, to),
    symlink: async (target, path) => tree.symlink(target, path),
    readlink: async (path) => tree.readlink(path),
    link: async (existing, path) => tree.link(existing, path),
    chmod: async (path, mode) => tree.chmod(path, mode),
    utimes: async (path, mtime) => tree.utimes(path, mtime),
    sync: (paths) => tree.sync(paths),
    hold: async (path) => tree.hold(path),
    ...(show && { show: (path: string) => show(nameOf(tree.realpath(path))) }),
  };
  return inFolder(fs, home);
}
