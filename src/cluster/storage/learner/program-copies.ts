// Finds the working copies of assignment programs in a sandbox's files, including its lesson stash.

import { pathsOfFileTree } from '../../../files/indexeddb.ts';
import { basename, dirname, home, lessonStash } from '../../../files/path.ts';
import { attempt } from '../../../lib/errors.ts';
import { withSandboxFiles } from '../files/files.ts';
import { filesDatabaseOf } from '../names.ts';
import { currentSandbox, keysUnder, type Sandbox, scopedKey } from '../sandboxes/list.ts';
import { settingsOf } from '../sandboxes/settings.ts';
import { ownIdPrefix } from '../site/course.ts';
import { copyKey, type Version } from './program-record.ts';

/** In earlier releases, resetting an assignment left a numbered copy. */
const programFile = /\/(replicaset|rolling-update|leader-election|operator|scheduler)(?:-\d+)?\.ts$/;

export interface Copy extends Version {
  assignment: string;
  key: string;
}

/** Avoids loading the contents of a sandbox that has no program. */
async function mayHaveCopies(id: string): Promise<boolean> {
  if (id === currentSandbox.id) return true;
  const paths = [...keysUnder(scopedKey('drydock/file/', id)), ...(await pathsOfFileTree(filesDatabaseOf(id)))];
  return paths.some((path) => programFile.test(path));
}

export async function workingCopies({ id, title }: Sandbox): Promise<Copy[]> {
  if (!(await mayHaveCopies(id))) return [];
  const setting = (await settingsOf(id))['drydock/lesson-files'];
  const owners: Record<string, unknown> = attempt(() => JSON.parse(setting ?? '')) ?? {};
  const ownerOf = (path: string) => {
    const owner = dirname(path) === home ? owners[basename(path)] : dirname(path).slice(lessonStash.length + 1);
    return typeof owner === 'string' ? owner : undefined;
  };
  return withSandboxFiles({ id }, (tree) => {
    const files = [...tree.walk('/')].flatMap(([path, { type, mtime }]) => {
      const [, assignment] = programFile.exec(path) ?? [];
      const isInPlace = dirname(path) === home || path.startsWith(`${lessonStash}/`);
      return assignment && isInPlace && type === 'file' ? [{ path, assignment, mtime, owner: ownerOf(path) }] : [];
    });
    return files.flatMap(({ path, assignment, mtime, owner }) => {
      const file = basename(path);
      const isNumbered = file !== `${assignment}.ts`;
      const lesson = owner ?? files.find((each) => isNumbered && each.assignment === assignment && each.owner)?.owner;
      if (lesson !== `assignment-${assignment}` && !lesson?.startsWith('~') && !lesson?.startsWith(ownIdPrefix))
        return [];
      const source = new TextDecoder('utf-8', { ignoreBOM: true }).decode(tree.readFile(path));
      const origin = isNumbered ? `${file} in ${title}` : title;
      return [{ assignment, key: copyKey(id, lesson, file), lesson, source, saved: Math.floor(mtime), origin }];
    });
  });
}
