// Translates the IDs that imported lessons have in a sandbox file or backup to their IDs in this browser.

import { basename, lessonStash } from '../../base/files/path.ts';
import type { SandboxContent } from '../sandbox/sandbox-file.ts';
import { type ImportedLesson, mergeLessons, titleOf, versionsOf } from './imported-lesson.ts';
import { lessonStateKey } from './lesson-state.ts';
import { lessonKey } from './progress.ts';

type List = readonly ImportedLesson[];

/** Holds only what differs. */
export interface LessonIds {
  ids: ReadonlyMap<string, string>;
  /** Each `lessonKey`, which has the source instead of the ID's tag. */
  keys: ReadonlyMap<string, string>;
}

/** The result is the same before and after `offered` is merged. */
export function localLessonIds(offered: List, own: List): LessonIds {
  const merged = mergeLessons(own, offered);
  const ids = new Map<string, string>();
  const keys = new Map<string, string>();
  for (const lesson of offered) {
    // An old file may repeat an ID, and its sandbox refers to the first.
    if (ids.has(lesson.id)) continue;
    // Two versions must not get one folder in the stash.
    const unused = versionsOf(merged, lesson).filter(({ id }) => ![...ids.values()].includes(id));
    const local = unused.find((each) => titleOf(each) === titleOf(lesson)) ?? lesson;
    ids.set(lesson.id, local.id);
    keys.set(lessonKey(lesson.id, lesson.source), lessonKey(local.id, local.source));
  }
  const differences = (map: Map<string, string>) => new Map([...map].filter(([from, to]) => from !== to));
  return { ids: differences(ids), keys: differences(keys) };
}

export function invertLessonIds({ ids, keys }: LessonIds): LessonIds {
  const invert = (map: ReadonlyMap<string, string>) => new Map([...map].map(([from, to]) => [to, from]));
  return { ids: invert(ids), keys: invert(keys) };
}

const settingsWithIds = ['drydock/lesson-files', 'drydock/lesson-open'];
/** An imported lesson's ID as a JSON string that is not a key. */
const idValue = /(?<=")~[\w.~-]+(?="(?!:))/g;

/** Renames the open lesson, lesson states, the owners of files and the folders of the lesson stash. */
export function renameLessons(content: SandboxContent, { ids, keys }: LessonIds): SandboxContent {
  const stateKeyOf = (lesson: string) => `drydock/${lessonStateKey(lesson)}`;
  const stateKeys = new Map([...keys].map(([from, to]) => [stateKeyOf(from), stateKeyOf(to)]));
  const rename = (id: string) => ids.get(id) ?? id;
  const inPath = (path: string) =>
    path
      .split('/')
      .map((name, at, all) => (all[at - 1] === basename(lessonStash) ? rename(name) : name))
      .join('/');
  const inValues = (json: string) => json.replace(idValue, rename);
  const settings = Object.entries(content.kept).map(([key, json]) => [
    stateKeys.get(key) ?? inPath(key),
    settingsWithIds.includes(key) ? inValues(json) : json,
  ]);
  const entries = content.entries?.map((entry) => ({ ...entry, path: inPath(entry.path) }));
  return { ...content, kept: Object.fromEntries(settings), ...(entries && { entries }) };
}
