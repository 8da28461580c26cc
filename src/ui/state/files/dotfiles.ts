// Keeps ~/.bashrc and ~/.vimrc the same in the learner's sandboxes, so that they apply in every lesson.
//
// Invariants: a file is replaced only while it has the text that it was last synchronized with; a deletion stays in its
// sandbox. A sandbox or lesson that has a different file keeps it to itself. A foreign sandbox takes no part.

import type { FileTree } from '../../../base/files/file-tree.ts';
import { pathOf } from '../../../base/files/path.ts';
import { sameBytes, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import { attempt } from '../../../base/lib/errors.ts';
import {
  currentSandbox,
  getsLearnerProfile,
  learnerSettings,
  readStored,
  writeStored,
} from '../../../cluster/storage/index.ts';
import type { EditorFiles } from './files.svelte.ts';
import { fileOwners } from './lesson-files.ts';

const dotfiles = ['.bashrc', '.vimrc'] as const;
type Dotfile = (typeof dotfiles)[number];
/** In characters. Every page load reads the learner's copy. */
const maxLength = 32_768;

/** A setting of the sandbox: the checksum of its file when that last had the learner's text. */
const baseKey = (name: string) => `dotfile-base/${name}`;
const checksumOf = (text: string) => checksum(toBytes(text));

const markSynchronized = (name: string, text: string) => writeStored(baseKey(name), checksumOf(text));

const sharedText = (name: Dotfile) => learnerSettings.get(`dotfile/${name}`);

/** Whether a path is a dotfile with the learner's text, which is then also stored outside this sandbox. */
export function isSynchronizedDotfile(tree: FileTree, path: string): boolean {
  const name = dotfiles.find((each) => pathOf(each) === path);
  const shared = name && sharedText(name);
  if (shared === undefined) return false;
  const bytes = attempt(() => tree.readFile(path));
  return bytes !== undefined && sameBytes(bytes, toBytes(shared));
}

/** Gives the sandbox the learner's text. If storage is full, the next call tries again. */
function pull(files: EditorFiles, name: string, text: string): void {
  attempt(() => {
    files.tree.writeFile(pathOf(name), text);
    markSynchronized(name, text);
  });
}

function sync(files: EditorFiles, name: Dotfile): void {
  if (fileOwners(files)[name] !== undefined) return;
  const shared = sharedText(name);
  const base = readStored<number | undefined>(baseKey(name), undefined);
  if (!files.exists(name)) {
    // With a base checksum, a file that is created here later is shared with the other sandboxes.
    if (!shared) markSynchronized(name, '');
    // If the base equals the shared text, the file was deleted here and stays deleted.
    else if (base !== checksumOf(shared)) pull(files, name, shared);
    return;
  }
  const file = files.get(name);
  if (file?.kind !== 'text' || file.text.length > maxLength) return;
  const isUnedited = base === checksumOf(file.text);
  if (file.text === shared) markSynchronized(name, shared);
  else if (isUnedited && shared !== undefined) pull(files, name, shared);
  else if (base !== undefined || shared === undefined) {
    learnerSettings.set(`dotfile/${name}`, file.text);
    markSynchronized(name, file.text);
  }
}

/** Synchronizes now, after each change, and on returning from another tab. */
export function syncDotfiles(files: EditorFiles): void {
  if (!getsLearnerProfile(currentSandbox) || !files.stored) return;
  let isScheduled = false;
  const syncAll = () => {
    isScheduled = false;
    for (const name of dotfiles) sync(files, name);
  };
  syncAll();
  files.tree.subscribe((paths) => {
    if (isScheduled || !dotfiles.some((name) => paths.includes(pathOf(name)))) return;
    isScheduled = true;
    queueMicrotask(syncAll);
  });
  globalThis.addEventListener?.('focus', syncAll);
}
