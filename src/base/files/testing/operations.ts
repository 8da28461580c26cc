// Random file operations over few names, so that they often collide.

import * as fc from 'fast-check';
import { FileError } from '../file-system.ts';
import type { FileTree } from '../file-tree.ts';

const path = fc
  .tuple(fc.constantFrom('', '', '', '/a', '/a', '/b', '/a/b'), fc.constantFrom('/a', '/b', '/c'))
  .map((parts) => parts.join(''));

const operation = fc.record({
  kind: fc.constantFrom('write', 'append', 'mkdir', 'remove', 'removeAll', 'rename', 'symlink', 'link', 'chmod'),
  path,
  other: path,
  target: fc.constantFrom('a', 'b', 'c', 'a/b', '.', './c'),
  text: fc.oneof(fc.string(), fc.constant('large'.repeat(400))),
  mode: fc.constantFrom(0o700, 0o750),
});

export const operations = fc.array(operation, { maxLength: 40, size: 'max' });
export type Operation = typeof operation extends fc.Arbitrary<infer T> ? T : never;

/** Returns the error code, if any. */
export function apply(tree: FileTree, { kind, path, other, target, text, mode }: Operation): string | undefined {
  const actions = {
    write: () => tree.writeFile(path, text),
    append: () => tree.appendFile(path, text),
    mkdir: () => tree.mkdir(path),
    remove: () => tree.remove(path),
    removeAll: () => tree.remove(path, { recursive: true }),
    rename: () => tree.rename(path, other),
    symlink: () => tree.symlink(target, path),
    link: () => tree.link(path, other),
    chmod: () => tree.chmod(path, mode),
  };
  try {
    actions[kind]();
    return undefined;
  } catch (error) {
    if (error instanceof FileError) return error.code;
    throw error;
  }
}

export const textOf = (tree: FileTree, path: string) => new TextDecoder().decode(tree.readFile(path));

export function snapshot(tree: FileTree) {
  return tree.walk('/').map(([path, stats]) => {
    const read = { file: () => textOf(tree, path), symlink: () => tree.readlink(path), directory: () => '' };
    return { path, ...stats, text: read[stats.type]() };
  });
}

/** The text of each regular file, by path. */
export const textsOf = (tree: FileTree) =>
  Object.fromEntries(snapshot(tree).flatMap(({ type, path, text }) => (type === 'file' ? [[path, text]] : [])));

export const trashTexts = (tree: FileTree) =>
  Promise.all(tree.trash.list().map(async ({ id }) => new TextDecoder().decode(await tree.trash.read(id))));
