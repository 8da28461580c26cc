// Finds the working copies of assignment programs in a sandbox's files, including its lesson stash.

import { pathsOfFileTree } from '../../../base/files/indexeddb.ts';
import { basename, dirname, home, lessonStash } from '../../../base/files/path.ts';
import { ownIdPrefix } from '../../browser/site.ts';
import { copyKey, type Version } from '../../learner/program.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { standInFiles, withSandboxFiles } from '../files/files.ts';
import { filesDatabaseOf } from '../names.ts';
import { currentSandbox } from '../sandboxes/list.ts';
import { readStored } from '../sandboxes/settings.ts';
import { sharesPrograms } from '../sandboxes/trust.ts';

/** In earlier releases, resetting an assignment left a numbered copy. */
const programFile = /\/(?<assignment>replicaset|rolling-update|leader-election|operator|scheduler)(?:-\d+)?\.ts$/;

export interface Copy extends Version {
  assignment: string;
  key: string;
}

/** Avoids loading the contents of a sandbox that has no program. */
async function mayHaveCopies(id: string): Promise<boolean> {
  if (id === currentSandbox.id || standInFiles.has(id)) return true;
  const paths = await pathsOfFileTree(filesDatabaseOf(id));
  return paths.some((path) => programFile.test(path));
}

export async function workingCopies(sandbox: Sandbox): Promise<Copy[]> {
  const { id, title } = sandbox;
  if (!sharesPrograms(sandbox) || !(await mayHaveCopies(id))) return [];
  const owners = readStored<Record<string, unknown> | null>('lesson-files', null, id) ?? {};
  const ownerOf = (path: string) => {
    const owner = dirname(path) === home ? owners[basename(path)] : dirname(path).slice(lessonStash.length + 1);
    return typeof owner === 'string' ? owner : undefined;
  };
  return withSandboxFiles({ id }, (tree) => {
    const files: { path: string; assignment: string; mtime: number; owner: string | undefined }[] = [];
    for (const [path, { type, mtime }] of tree.walk('/')) {
      const assignment = programFile.exec(path)?.groups?.['assignment'];
      const isInPlace = dirname(path) === home || path.startsWith(`${lessonStash}/`);
      if (assignment && isInPlace && type === 'file') files.push({ path, assignment, mtime, owner: ownerOf(path) });
    }

    const copies: Copy[] = [];
    for (const { path, assignment, mtime, owner } of files) {
      const file = basename(path);
      const isNumbered = file !== `${assignment}.ts`;
      let lesson = owner;
      if (isNumbered) lesson ??= files.find((each) => each.assignment === assignment && each.owner)?.owner;
      if (lesson === undefined) continue;
      const isBundled = !lesson.startsWith('~') && !lesson.startsWith(ownIdPrefix);
      if (isBundled && lesson !== `assignment-${assignment}`) continue;

      const source = new TextDecoder('utf-8', { ignoreBOM: true }).decode(tree.readFile(path));
      const origin = isNumbered ? `${file} in ${title}` : title;
      copies.push({ assignment, key: copyKey(id, lesson, file), lesson, source, saved: Math.floor(mtime), origin });
    }
    return copies;
  });
}
