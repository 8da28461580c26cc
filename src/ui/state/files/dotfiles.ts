// Keeps ~/.bashrc and ~/.vimrc the same in the learner's sandboxes, so that they apply in every lesson.
//
// Invariant: a file is replaced only while it has the text that it was last synchronized with. A sandbox that brings a
// different file, as someone else's may, keeps it to itself.

import { currentSandbox } from '../../../cluster/storage/sandboxes/list.ts';
import { pathOf } from '../../../files/path.ts';
import { toBytes } from '../../../lib/encoding/bytes.ts';
import { checksum } from '../../../lib/encoding/checksum.ts';
import { attempt } from '../../../lib/errors.ts';
import { ownPaper } from '../exam-mode.svelte.ts';
import { readStored, writeStored } from '../local-storage.ts';
import type { EditorFiles } from './files.svelte.ts';
import { starterFilesKey } from './starter-files.ts';

const dotfiles = ['.bashrc', '.vimrc'];
/** In characters. The learner's copy is in localStorage, which is small. */
const maxLength = 32_768;

const sharedKey = (name: string) => `dotfile/${name}`;
/** A setting of the sandbox: the checksum of its file when that last had the learner's text. */
const baseKey = (name: string) => `dotfile-base/${name}`;
const checksumOf = (text: string) => checksum(toBytes(text));

function sync(files: EditorFiles, name: string): void {
  const file = files.get(name);
  if (file ? file.kind !== 'text' || file.text.length > maxLength : files.exists(name)) return;
  // A missing file counts as an empty one.
  const text = file?.text ?? '';
  const stored = readStored<unknown>(sharedKey(name), undefined);
  const shared = typeof stored === 'string' ? stored : undefined;
  const base = readStored<number | undefined>(baseKey(name), undefined);
  const isStarter = readStored<Record<string, number>>(starterFilesKey, {})?.[name] === checksumOf(text);
  const isUnedited = base === undefined ? !file || isStarter : base === checksumOf(text);
  const adopt = (agreed: string) => writeStored(baseKey(name), checksumOf(agreed));

  if (text === shared || (isUnedited && shared === undefined)) adopt(text);
  else if (isUnedited && shared !== undefined) {
    // if storage is full, the next call tries again
    attempt(() => {
      if (shared) files.tree.writeFile(pathOf(name), shared);
      else files.remove(name);
      adopt(shared);
    });
  } else {
    // `previous` marks a sandbox that was opened from a link or file
    const isLearners = base !== undefined || (shared === undefined && !currentSandbox.previous);
    if (isLearners && writeStored(sharedKey(name), text)) adopt(text);
  }
}

/** Synchronizes now, after each change, and on returning from another tab. An exam starts without the learner's files. */
export function syncDotfiles(files: EditorFiles): void {
  if (ownPaper || !files.stored) return;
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
