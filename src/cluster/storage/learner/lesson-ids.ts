// Translates the IDs that imported lessons have in a sandbox file or backup to their IDs in this browser.

import { basename, lessonStash } from '../../../files/path.ts';
import type { SandboxContent } from '../sandbox-file/sandbox-file.ts';
import { listImportedLessons } from './imported-lessons.ts';
import { type ImportedLesson, mergeLessons, titleOf, versionsOf } from './imported-record.ts';
import { lessonStateKey } from './progress-record.ts';

/** Holds only what differs: IDs, and the keys of lesson states, which contain the source instead. */
export type LessonIds = ReadonlyMap<string, string>;

const stateKeyOf = ({ id, source }: ImportedLesson) => `drydock/${lessonStateKey(id, source)}`;

/** The result is the same before and after `offered` is merged. */
export async function localLessonIds(offered: readonly ImportedLesson[]): Promise<LessonIds> {
  if (offered.length === 0) return new Map();
  // Unreadable imports must not keep a sandbox from being opened or restored.
  const merged = mergeLessons(await listImportedLessons().catch(() => []), offered);
  const ids = new Map<string, string>();
  for (const lesson of offered) {
    // An old file may repeat an ID, and its sandbox refers to the first.
    if (ids.has(lesson.id)) continue;
    // Two versions must not get one folder in the stash.
    const unused = versionsOf(merged, lesson).filter(({ id }) => ![...ids.values()].includes(id));
    const local = unused.find((each) => titleOf(each) === titleOf(lesson)) ?? lesson;
    ids.set(lesson.id, local.id);
    ids.set(stateKeyOf(lesson), stateKeyOf(local));
  }
  return new Map([...ids].filter(([from, to]) => from !== to));
}

const settingsWithIds = ['drydock/lesson-files', 'drydock/lesson-open'];
/** An imported lesson's ID as a JSON string that is not a key. */
const idValue = /(?<=")~[\w.~-]+(?="(?!:))/g;

/** Renames the open lesson, lesson states, the owners of files and the folders of the lesson stash. */
export function renameLessons(content: SandboxContent, ids: LessonIds): SandboxContent {
  const rename = (id: string) => ids.get(id) ?? id;
  const inPath = (path: string) =>
    path
      .split('/')
      .map((name, at, all) => (all[at - 1] === basename(lessonStash) ? rename(name) : name))
      .join('/');
  const inValues = (json: string) => json.replace(idValue, rename);
  const settings = Object.entries(content.kept).map(([key, json]) => [
    inPath(rename(key)),
    settingsWithIds.includes(key) ? inValues(json) : json,
  ]);
  const entries = content.entries?.map((entry) => ({ ...entry, path: inPath(entry.path) }));
  return { ...content, kept: Object.fromEntries(settings), ...(entries && { entries }) };
}
