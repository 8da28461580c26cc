// Puts a lesson's files into the editor, and records that lesson as their owner.
//
// A new lesson has a sandbox of its own. In earlier releases all lessons ran in one, and those that were begun there
// still share it. For their sake, opening a lesson moves the files of all other lessons to the stash, a folder that the
// editor does not list, and brings its own files back from there.
//
// Invariant: no file is overwritten. One that is in the way is renamed.

import type { FileTree } from '../../../base/files/file-tree.ts';
import { dirname, home, lessonStash, pathOf } from '../../../base/files/path.ts';
import { readStored, writeStored } from '../../../cluster/storage/index.ts';
import type { EditorFiles } from './files.svelte.ts';
import { samples } from './samples.ts';

interface StartFile {
  name: string;
  text: string;
}

interface Options {
  /** The lesson's storage ID. */
  owner: string;
  startFiles: readonly StartFile[];
  /** The learner has already worked on the lesson in this sandbox. */
  hasProgress: boolean;
  /** Tabs share their files, so a read-only tab leaves those of other lessons in place. It still adds this lesson's. */
  readOnly: boolean;
  /** Called before a file of another lesson is stashed. */
  onStash(name: string): void;
}

/** By file name, the storage ID of the lesson that the file belongs to. The learner's own files have no entry. */
type Owners = Record<string, string>;

/** Used if IndexedDB could not be opened. The editor then has temporary files, whose owners must not be stored. */
const ownersInMemory = new WeakMap<EditorFiles, Owners>();

/** The lesson that each file belongs to. */
export const fileOwners = (files: EditorFiles): Owners =>
  files.stored ? readStored('lesson-files', {}) : (ownersInMemory.get(files) ?? {});

const stashOf = (owner: string) => `${lessonStash}/${owner}`;

export function giveLessonFiles(files: EditorFiles, options: Options): void {
  const { owner, startFiles, hasProgress, readOnly } = options;
  const owners = fileOwners(files);
  if (!readOnly) stashOtherLessons(files, owners, options);

  for (const file of startFiles) {
    const staysWithLearner = hasProgress && isUnrecordedWork(files, owners, owner, file.name);
    if (!staysWithLearner) placeStartFile(files, owners, owner, file);
    files.show(file.name);
  }
  restoreRemainingStash(files, owners, owner);

  if (files.stored) writeStored('lesson-files', owners);
  else ownersInMemory.set(files, owners);
}

function stashOtherLessons(files: EditorFiles, owners: Owners, { owner, onStash }: Options): void {
  for (const [name, otherOwner] of Object.entries(owners)) {
    if (otherOwner === owner) continue;
    if (files.get(name)) {
      onStash(name);
      files.move(name, files.freeName(`${stashOf(otherOwner)}/${name}`));
      removeEmptyParents(files.tree, name);
    }
    delete owners[name];
  }
}

/** The first release recorded no owners, so a file without one may be the learner's half-finished solution. */
function isUnrecordedWork(files: EditorFiles, owners: Owners, owner: string, name: string): boolean {
  const isRecorded = owners[name] !== undefined || files.get(`${stashOf(owner)}/${name}`) !== undefined;
  const file = isRecorded ? undefined : files.get(name);
  // Every new sandbox has the sample files, so an unchanged one is nobody's work.
  return file !== undefined && !samples.some((sample) => sample.text === file.text);
}

/** Gives the name to the first of these that exists: the lesson's current file, its stashed file, or the start text. */
function placeStartFile(files: EditorFiles, owners: Owners, owner: string, { name, text }: StartFile): void {
  const stashed = files.get(`${stashOf(owner)}/${name}`);
  moveFilesBlockingFolders(files, name);
  const isTakenByOther = owners[name] !== owner && files.exists(name);
  if (isTakenByOther) {
    // A file that equals what would be written is adopted instead of being renamed.
    const isAdopted = !stashed && files.get(name)?.text === text;
    if (!isAdopted) files.move(name, files.freeName(name));
  }
  if (stashed && !files.exists(name)) files.move(stashed.name, name);
  if (!files.exists(name)) files.put(name, text);
  owners[name] = owner;
}

/** What is still stashed, such as the files of an earlier version of the lesson, may contain the learner's edits. */
function restoreRemainingStash(files: EditorFiles, owners: Owners, owner: string): void {
  const stash = stashOf(owner);
  for (const path of stashedFiles(files, stash)) {
    const name = files.freeName(path.slice(stash.length + 1));
    files.move(path, name);
    owners[name] = owner;
  }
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
  const stash = stashOf(owner);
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
