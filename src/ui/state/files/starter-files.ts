// Gives a sandbox the starter files of the site's course.
//
// Invariant: a file is given once. A later version replaces it only if the learner has not edited, moved or deleted it.

import { scriptMode } from '../../../base/files/mode.ts';
import { pathOf } from '../../../base/files/path.ts';
import { checksum } from '../../../base/lib/encoding/checksum.ts';
import { readStored, writeStored } from '../../../cluster/storage/index.ts';
import type { EditorFiles } from './files.svelte.ts';

/** A setting of the sandbox: the checksum of each file as it was given. */
export const starterFilesKey = 'files/course';

/** Rejects if the files cannot be stored. The next call then tries again. */
export async function giveStarterFiles(files: EditorFiles, starter: readonly [string, Uint8Array][]): Promise<void> {
  const given = new Map(Object.entries(readStored<Record<string, number>>(starterFilesKey, {}) ?? {}));
  const written: string[] = [];
  files.tree.batch(() => {
    for (const [name, bytes] of starter) {
      const previous = given.get(name);
      const latest = checksum(bytes);
      if (previous === latest) continue;
      const file = files.get(name);
      const current = file && checksum(file.bytes);
      if (current !== latest) {
        const wasChangedByLearner = previous !== undefined && current !== previous;
        if (wasChangedByLearner) continue;
        const path = pathOf(previous === undefined ? files.freeName(files.storableName(name)) : name);
        files.tree.writeFile(path, bytes, { parents: true, ...scriptMode(bytes) });
        written.push(path);
      }
      given.set(name, latest);
    }
  });
  if (written.length > 0) await files.tree.sync(written);
  if (files.stored) writeStored(starterFilesKey, Object.fromEntries(given));
}
