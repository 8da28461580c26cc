// Shows the terminal's commands as executable files in /usr/bin and /bin. They are not stored, and a stored file of
// the same name takes precedence.

import type { Stats } from '../base/files/file-system.ts';
import { absolute, basename, dirname } from '../base/files/path.ts';
import type { AsyncFileSystem } from '../base/files/shell-files.ts';
import { toBytes } from '../base/lib/encoding/bytes.ts';

const directories = ['/usr/bin', '/bin'];
const maxLinks = 8;

export const programPaths = (names: string[]): string[] =>
  directories.flatMap((directory) => names.map((name) => `${directory}/${name}`));

/** A script, so that a copy runs too. */
const contentOf = (path: string) => toBytes(`#!/bin/sh\nexec ${path} "$@"\n`);
const statsOf = (path: string) =>
  ({ type: 'file', size: contentOf(path).length, mode: 0o755, mtime: 0, ino: 0, nlink: 1, isProgram: true }) as const;

export const isProgramFile = (stats: Stats): boolean => 'isProgram' in stats;

/** Removing a program only deletes it from `paths`, which lets `install` and `ln -f` replace it. */
export function withProgramFiles(files: AsyncFileSystem, paths: Set<string>, isNode: boolean): AsyncFileSystem {
  // A node's kubelet is a stored file, which exercises move.
  const exists = (path: string) => paths.has(path) && !(isNode && basename(path) === 'kubelet');
  /** The path of the program at `given`, if there is one. It follows at most `links` symbolic links. */
  async function programAt(given: string, links = 0): Promise<string | undefined> {
    const path = absolute(given, '/');
    if (links === 0 && !exists(path)) return undefined;
    const stored = await files.lstat(path);
    if (!stored) return exists(path) ? path : undefined;
    if (stored.type !== 'symlink' || links === 0) return undefined;
    return programAt(absolute(await files.readlink(path), dirname(path)), links - 1);
  }
  async function stat(path: string, links: number): Promise<Stats | undefined> {
    const program = await programAt(path, links);
    return program ? statsOf(program) : undefined;
  }
  const orProgram = <T>(path: string, stored: Promise<T>, result: (program: string) => T) =>
    stored.catch(async (error) => {
      const program = error.code === 'ENOENT' && (await programAt(path, maxLinks));
      if (!program) throw error;
      return result(program);
    });
  const orCopy = (call: 'rename' | 'link') => async (from: string, to: string) => {
    const program = await programAt(from);
    return program ? files.writeFile(to, contentOf(program), { mode: 0o755 }) : files[call](from, to);
  };

  return {
    ...files,
    stat: async (path) => (await files.stat(path)) ?? stat(path, maxLinks),
    lstat: async (path) => (await files.lstat(path)) ?? stat(path, 0),
    realpath: (path) => orProgram(path, files.realpath(path), (program) => program),
    readFile: (path) => orProgram(path, files.readFile(path), contentOf),
    chmod: (path, mode) => orProgram(path, files.chmod(path, mode), () => {}),
    utimes: (path, mtime) => orProgram(path, files.utimes(path, mtime), () => {}),
    rename: orCopy('rename'),
    link: orCopy('link'),
    async remove(path, options) {
      if (!(await programAt(path))) await files.remove(path, options);
      paths.delete(absolute(path, '/'));
    },
    async readdir(path, options) {
      const stored = await files.readdir(path, options);
      const directory = absolute(path, '/');
      if (!directories.includes(directory)) return stored;
      const programs = [...paths]
        .filter(exists)
        .filter((each) => dirname(each) === directory && !stored.some(({ name }) => name === basename(each)))
        .map((each) => ({ ...statsOf(each), name: basename(each) }));
      return [...stored, ...programs].sort((a, b) => (a.name < b.name ? -1 : 1));
    },
  };
}
