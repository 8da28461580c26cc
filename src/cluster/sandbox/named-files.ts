// Files as localStorage and sandbox formats 1 to 7 hold them: a flat map of names, which need not form a tree.

import type { FileTree } from '../../base/files/file-tree.ts';
import { scriptMode } from '../../base/files/mode.ts';
import { absolute, divertPath, home, pathOf } from '../../base/files/path.ts';
import { bytesOfBase64 } from '../../base/lib/encoding/base64.ts';
import { sameBytes, toBytes } from '../../base/lib/encoding/bytes.ts';

export type NamedFile = [name: string, content: Uint8Array];

/** Followed by the name. The value is the file's text, as JSON. */
export const textPrefix = 'drydock/file/';
/** A file that is not UTF-8 also has its bytes here, as base64 in JSON. */
export const binaryPrefix = 'drydock/file-binary/';
/** In bytes. Leaves room below PATH_MAX for the label of a renamed file. */
const maxPathSize = 4000;
/** How many of its last characters a path that is too long keeps, as a file name. */
const shortenedLength = 200;

/** A value that is not a JSON string is taken literally. */
function parseText(value: string): string {
  try {
    const text: unknown = JSON.parse(value);
    return typeof text === 'string' ? text : value;
  } catch {
    return value;
  }
}

/** The bytes count only if they match the text, which a release without binary files may have changed. */
function contentOf(text: string, base64: string | undefined): Uint8Array {
  try {
    const bytes = base64 && bytesOfBase64(parseText(base64));
    return bytes && new TextDecoder().decode(bytes) === text ? bytes : toBytes(text);
  } catch {
    return toBytes(text);
  }
}

export function filesInSettings(settings: Record<string, string>): NamedFile[] {
  return Object.entries(settings).flatMap(([key, value]): NamedFile[] => {
    const name = key.slice(textPrefix.length);
    return key.startsWith(textPrefix) ? [[name, contentOf(parseText(value), settings[binaryPrefix + name])]] : [];
  });
}

/** The files of a backup or a recipe. */
export const namedFilesOf = (
  content: { kept: Record<string, string> } | { files: Record<string, string> },
): NamedFile[] =>
  'kept' in content
    ? filesInSettings(content.kept)
    : Object.entries(content.files).map(([name, text]) => [name, toBytes(text)]);

function validPath(name: string): string {
  const path = absolute(name.replaceAll('\0', '_'), home);
  if (toBytes(path).length > maxPathSize) return pathOf(path.slice(-shortenedLength).replaceAll('/', '_'));
  const isHomeOrAncestor = path === '/' || `${home}/`.startsWith(`${path}/`);
  return isHomeOrAncestor ? pathOf('unnamed') : path;
}

function addFile(tree: FileTree, wanted: string, content: Uint8Array): string {
  const isTaken = (candidate: string, isLast: boolean) => {
    const type = tree.lstat(candidate)?.type;
    if (!type) return false;
    if (!isLast) return type !== 'directory';
    return type !== 'file' || !sameBytes(tree.readFile(candidate), content);
  };
  const path = divertPath(wanted, 'recovered', isTaken);
  if (!tree.lstat(path)) tree.writeFile(path, content, { parents: true, ...scriptMode(content) });
  return path;
}

/**
 * Adds all files or none, and returns them by path. Nothing is overwritten: if `a.yaml` is a folder or has other
 * content, the file becomes `a.recovered.yaml`. Adding the same files again changes nothing.
 */
export function addNamedFiles(tree: FileTree, files: readonly NamedFile[]): Map<string, Uint8Array> {
  // In a collision, "a" takes precedence over "./a", and the folder of "a/b" over the file "a".
  const ordered = files
    .map(([name, content]) => ({ name, content, path: validPath(name) }))
    .sort((a, b) => b.path.length - a.path.length || a.name.length - b.name.length);
  const added = new Map<string, Uint8Array>();
  tree.batch(() => {
    for (const { path, content } of ordered) added.set(addFile(tree, path, content), content);
  });
  return added;
}
