// Puts a lesson's files into the editor. Lessons that an earlier release began in one sandbox still share it, so the
// files of the others are stashed until they are reopened.
//
// Invariant: files are moved, never replaced.

import type { FileTree } from '../../../base/files/file-tree.ts';
import { dirname, home, lessonStash, pathOf } from '../../../base/files/path.ts';
import { readStored, writeStored } from '../../../cluster/storage/index.ts';
import type { EditorFiles } from './files.svelte.ts';
import { samples } from './samples.ts';

interface Options {
  /** The lesson's storage ID. */
  owner: string;
  startFiles: readonly { name: string; text: string }[];
  hasProgress: boolean;
  /** Files are shared between tabs, so a read-only tab stashes none. */
  readOnly: boolean;
  onStash(name: string): void;
}

/** The lesson that each file belongs to, for files that are not stored. */
const ownersInMemory = new WeakMap<EditorFiles, Record<string, string>>();

/** The lesson that each file belongs to. */
export const fileOwners = (files: EditorFiles): Record<string, string> =>
  files.stored ? readStored('lesson-files', {}) : (ownersInMemory.get(files) ?? {});

export function giveLessonFiles(files: EditorFiles, options: Options): void {
  const { owner, startFiles, hasProgress, readOnly, onStash } = options;
  const owners = fileOwners(files);
  for (const [name, id] of Object.entries(owners)) {
    if (id === owner || readOnly) continue;
    if (files.get(name)) {
      onStash(name);
      files.move(name, files.freeName(`${lessonStash}/${id}/${name}`));
      removeEmptyParents(files.tree, name);
    }
    delete owners[name];
  }

  const stash = `${lessonStash}/${owner}`;
  for (const { name, text } of startFiles) {
    const stashed = files.get(`${stash}/${name}`);
    // The first release recorded no owners, so this may be the learner's half-finished solution. It stays theirs.
    const unowned = !stashed && owners[name] === undefined ? files.get(name) : undefined;
    if (hasProgress && unowned && !samples.some((sample) => sample.text === unowned.text)) {
      files.show(name);
      continue;
    }

    moveFilesBlockingFolders(files, name);
    if (owners[name] !== owner && files.exists(name)) {
      const conflicts = stashed !== undefined || files.get(name)?.text !== text;
      if (conflicts) files.move(name, files.freeName(name));
    }
    if (stashed && !files.exists(name)) files.move(stashed.name, name);
    if (!files.exists(name)) files.put(name, text);
    files.show(name);
    owners[name] = owner;
  }

  // Files that an earlier version of the lesson had may contain the learner's edits.
  for (const path of stashedFiles(files, stash)) {
    const name = files.freeName(path.slice(stash.length + 1));
    files.move(path, name);
    owners[name] = owner;
  }
  if (files.stored) writeStored('lesson-files', owners);
  else ownersInMemory.set(files, owners);
}

/** Renames each file that has the name of one of the parent folders of `name`. */
function moveFilesBlockingFolders(files: EditorFiles, name: string): void {
  for (const slash of name.matchAll(/\//g)) {
    const parent = name.slice(0, slash.index);
    if (files.get(parent)) files.move(parent, files.freeName(parent));
  }
}

function stashedFiles(files: EditorFiles, stash: string): string[] {
  if (!files.exists(stash)) return [];
  const paths: string[] = [];
  for (const [path, { type }] of files.tree.walk(stash)) {
    if (type !== 'directory') paths.push(path);
  }
  return paths;
}

/** The storage IDs of the lessons that have files in the stash. */
export function stashedLessons(files: EditorFiles): string[] {
  const ownerOf = (path: string) => path.slice(lessonStash.length).split('/')[1] ?? '';
  return [...new Set(stashedFiles(files, lessonStash).map(ownerOf))];
}

/** Moves the stash of a lesson that can no longer be opened into a new folder, and returns that folder's name. */
export function unstashLesson(files: EditorFiles, owner: string, wanted: string): string {
  const stash = `${lessonStash}/${owner}`;
  const folder = files.freeName(wanted);
  for (const path of stashedFiles(files, stash)) {
    const name = folder + path.slice(stash.length);
    files.move(path, name);
    files.show(name);
  }
  return folder;
}

function removeEmptyParents(tree: FileTree, name: string): void {
  for (let path = dirname(pathOf(name)); path.startsWith(`${home}/`); path = dirname(path))
    if (tree.lstat(path)?.type === 'directory' && tree.readdir(path).length === 0) tree.remove(path);
}
