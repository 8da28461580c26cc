// Upgrades the learner's progress, and moves it between this browser and a sandbox file or backup.
//
// Invariant: a merge only adds, one key at a time, so an interrupted merge loses nothing and can be repeated.
// combine-progress.ts states the rules for one lesson.

import { deepEqual } from '../../../lib/deep-equal.ts';
import { attempt, messageOf } from '../../../lib/errors.ts';
import { isObject } from '../../../lib/is-object.ts';
import { firstId, idPrefix } from '../names.ts';
import { removedLessonOwner } from '../sandboxes/kinds.ts';
import { findSandbox, keysUnder, listSandboxes, scopedKey, writeEntry } from '../sandboxes/list.ts';
import { siteStorage } from '../site/site-storage.ts';
import { combineProgress } from './combine-progress.ts';
import {
  importedLessonsData,
  lessonsIn,
  lessonsSetting,
  listImportedLessons,
  openCollectionKey,
} from './imported-lessons.ts';
import { type ImportedLesson, isTexts, storedSource, titleOf } from './imported-record.ts';
import type { LearnerData } from './learner-data.ts';
import {
  fieldsOf,
  isLegacyProgress,
  lessonKey,
  lessonStateKey,
  readLessonState,
  readProgress,
  reviewKey,
} from './progress-record.ts';

type Settings = Readonly<Record<string, string>>;

const progressPrefix = 'drydock/lesson/';
const pathKey = 'drydock/lesson-path';
/** Where earlier releases kept the progress in each collection of imported lessons that was not open. */
const archivePrefix = 'drydock/lessons-aside/';

const parse = (text: string | null | undefined): unknown => attempt(() => JSON.parse(text ?? ''));
const read = (key: string) => parse(siteStorage.getItem(key));
const write = (key: string, value: unknown) => siteStorage.setItem(key, JSON.stringify(value));

interface Lesson {
  id: string;
  /** Ignored for a bundled lesson. Empty if it is unknown. */
  source: string;
}

interface Entry extends Lesson {
  /** The setting that holds it. */
  key: string;
  stored: unknown;
}

const progressKeyOf = ({ id, source }: Lesson) => progressPrefix + lessonKey(id, source);
const stateKeyOf = ({ id, source }: Lesson) => `drydock/${lessonStateKey(id, source)}`;

function entriesIn(settings: Settings): Entry[] {
  const { name } = fieldsOf(parse(settings[openCollectionKey]));
  const entries = Object.entries(settings).flatMap(([key, text]) => {
    if (key.startsWith(archivePrefix))
      return Object.entries(fieldsOf(parse(text))).map(([id, stored]) => ({
        key,
        id,
        source: key.slice(archivePrefix.length),
        stored,
      }));
    if (!key.startsWith(progressPrefix)) return [];
    const [id = '', ...rest] = key.slice(progressPrefix.length).split('/');
    // A key without a source belongs to the collection that was open in an earlier release.
    const source = rest.length === 0 && typeof name === 'string' ? name : rest.join('/');
    return { key, id, source, stored: parse(text) };
  });
  return entries.filter(({ stored }) => isObject(stored));
}

const storedSettings = (): Record<string, string> =>
  Object.fromEntries(
    [progressPrefix, pathKey, archivePrefix, openCollectionKey]
      .flatMap(keysUnder)
      .map((key) => [key, siteStorage.getItem(key) ?? '']),
  );

/** Adds progress that was made in `sandbox`, and returns whether that changed anything. */
function addProgress(entry: Entry, sandbox: string): boolean {
  const own = readProgress(read(progressKeyOf(entry)));
  const merged = combineProgress(own, { ...readProgress(entry.stored), sandbox });
  const exists = (id: string) => id !== '' && (id === sandbox || findSandbox(id) !== undefined);
  merged.sandbox = [merged.sandbox, own.sandbox, sandbox].find(exists) ?? own.sandbox;
  if (deepEqual(merged, own)) return false;
  write(progressKeyOf(entry), merged);
  return true;
}

/** Formats 1 and 2 ran a lesson in the clusters that were created for it, or else in the first sandbox. */
function moveStateToSandbox(entry: Entry): string {
  const owned = listSandboxes()
    .filter(({ id, owner }) => !id.startsWith(idPrefix) && owner?.startsWith(`${entry.id}@`))
    .sort((a, b) => Number(a.slot === 'fork') - Number(b.slot === 'fork'));
  const [sandbox = firstId, ...forks] = owned.map(({ id }) => id);
  for (const id of [sandbox, ...forks]) write(scopedKey(stateKeyOf(entry), id), readLessonState(entry.stored));
  return sandbox;
}

function upgradeRecords(): void {
  const entries = entriesIn(storedSettings());
  for (const [at, entry] of entries.entries()) {
    const progress = readProgress(entry.stored);
    const isLegacy = isLegacyProgress(entry.stored);
    const sandbox = isLegacy ? moveStateToSandbox(entry) : progress.sandbox;
    if (entry.key !== progressKeyOf(entry)) {
      addProgress(entry, sandbox);
      // An archive holds several entries, so its key is removed after the last one.
      if (entries[at + 1]?.key !== entry.key) siteStorage.removeItem(entry.key);
    } else if (isLegacy) write(entry.key, { ...progress, sandbox });
  }
}

/** Converts the formats and keys of earlier releases. */
export function upgradeProgress(): void {
  try {
    upgradeRecords();
  } catch {
    // Storage is full. The remaining records stay as they are.
  }
}

/**
 * Gives a new lesson the progress of its ID that has no source, because an earlier release could not store the import.
 */
export function adoptProgress({ id, source }: Lesson): void {
  const key = progressKeyOf({ id, source: '' });
  const stored = read(key);
  if (!source || stored === undefined) return;
  addProgress({ key, id, source, stored }, readProgress(stored).sandbox);
  siteStorage.removeItem(key);
}

/** Removes a lesson's progress and review results, and its state in every sandbox. Its sandboxes stay, without a lesson. */
export function removeProgress(lesson: Lesson): void {
  upgradeProgress();
  siteStorage.removeItem(progressKeyOf(lesson));
  siteStorage.removeItem(`drydock/${reviewKey(lesson.id, lesson.source)}`);
  for (const sandbox of listSandboxes()) {
    const key = scopedKey(stateKeyOf(lesson), sandbox.id);
    const isItsOwn = sandbox.owner && siteStorage.getItem(key) !== null;
    siteStorage.removeItem(key);
    // With the old owner, a lesson with the same folder name would be set up over this one's work.
    if (isItsOwn) writeEntry({ ...sandbox, owner: removedLessonOwner });
  }
}

/** Unreadable imported lessons must not keep progress or a sandbox from being saved. */
async function readAll(onWarning?: (message: string) => void) {
  const lessons = await listImportedLessons().catch((error) => {
    onWarning?.(`Your imported lessons could not be read: ${messageOf(error)}.`);
    return [];
  });
  upgradeProgress();
  const all = storedSettings();
  const { [openCollectionKey]: _, ...current } = all;
  const isUpgraded = entriesIn(all).every((entry) => entry.key === progressKeyOf(entry));
  return { lessons, settings: isUpgraded ? current : all };
}

/** The learner's progress and imported lessons, as settings. The sandbox files of earlier releases have all of them. */
export async function progressSettings(onWarning?: (message: string) => void): Promise<Record<string, string>> {
  const { lessons, settings } = await readAll(onWarning);
  return lessons.length > 0 ? { ...settings, [lessonsSetting]: JSON.stringify(lessons) } : settings;
}

/** In how many lessons a file would change the learner's progress. It may be someone else's, so they must be asked. */
export function countNewProgress(stored: Settings): number {
  upgradeProgress();
  return entriesIn(stored).filter((entry) => {
    const own = readProgress(read(progressKeyOf(entry)));
    return !deepEqual(own, { ...combineProgress(own, readProgress(entry.stored)), sandbox: own.sandbox });
  }).length;
}

/** For a sandbox whose progress the learner declined: its open lesson would pass the author's solved tasks at once. */
export const closeLessonIn = (sandboxId: string): void =>
  siteStorage.removeItem(scopedKey('drydock/lesson-open', sandboxId));

/** Titles by progress key. Of two versions in an old file, the first has the progress. */
const titlesOf = (lessons: readonly ImportedLesson[]): Settings =>
  Object.fromEntries(lessons.toReversed().map((each) => [progressKeyOf(each), titleOf(each)]));

/** Gives an entry from a file the source under which its lesson is stored in this browser. */
function relocate(entry: Entry, titles: Readonly<Record<string, unknown>>, own: readonly ImportedLesson[]): Entry {
  return { ...entry, source: storedSource(own, entry, titles[progressKeyOf(entry)]) };
}

function mergePath(settings: Settings): void {
  const path = parse(settings[pathKey]);
  if (typeof path === 'string' && read(pathKey) === undefined) write(pathKey, path);
}

/**
 * Adds the progress and lessons of a file that was opened as the sandbox `sandboxId`. Rejects if storage is full.
 * `lessonsOnly` leaves the learner's progress as it is.
 */
export async function mergeProgress(stored: Settings, sandboxId: string, { lessonsOnly = false } = {}): Promise<void> {
  upgradeRecords();
  const merge = (entry: Entry, target = entry) => {
    const isLegacy = isLegacyProgress(entry.stored);
    const state = readLessonState(isLegacy ? entry.stored : parse(stored[stateKeyOf(entry)]));
    const key = scopedKey(stateKeyOf(target), sandboxId);
    if ((state.started || isLegacy) && siteStorage.getItem(key) === null) write(key, state);
    if (!lessonsOnly) addProgress(target, state.started ? sandboxId : '');
  };
  const entries = entriesIn(stored);
  // Progress in bundled lessons is stored before the imported lessons, which are large and may not fit.
  for (const entry of entries) if (!entry.id.startsWith('~')) merge(entry);
  if (!lessonsOnly) mergePath(stored);
  const lessons = lessonsIn(stored);
  await importedLessonsData.merge(lessons, () => undefined);
  const titles = titlesOf(lessons);
  const own = await listImportedLessons();
  for (const entry of entries) if (entry.id.startsWith('~')) merge(entry, relocate(entry, titles, own));
}

/** Merge `importedLessonsData` first. */
export const progressData: LearnerData = {
  async export() {
    const { lessons, settings } = await readAll();
    return { settings, titles: titlesOf(lessons) };
  },
  async merge(offered, sandboxIds) {
    const { settings, titles } = fieldsOf(offered);
    if (!isTexts(settings)) return 0;
    const own = await listImportedLessons();
    upgradeRecords();
    mergePath(settings);
    let changed = 0;
    for (const entry of entriesIn(settings)) {
      const local = relocate(entry, fieldsOf(titles), own);
      const sandbox = sandboxIds(readProgress(entry.stored).sandbox) ?? '';
      if (addProgress(local, sandbox)) changed++;
    }
    return changed;
  },
};
