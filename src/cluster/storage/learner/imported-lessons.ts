// Stores the learner's imported lessons in IndexedDB.
//
// Earlier releases kept whole collections in localStorage. They leave it only after the transaction that holds them has
// committed, and are part of every read until then.

import type { DBSchema } from 'idb';
import { attempt } from '../../../lib/errors.ts';
import { keysUnder } from '../sandboxes/list.ts';
import { siteStorage } from '../site/site-storage.ts';
import { type ImportedLesson, isTexts, mergeLessons, readRecords, splitLessons } from './imported-record.ts';
import type { LearnerData } from './learner-data.ts';
import { learnerDatabase } from './learner-database.ts';
import { fieldsOf } from './progress-record.ts';

type List = readonly ImportedLesson[];
type Settings = Readonly<Record<string, string>>;

interface Schema extends DBSchema {
  lessons: { key: string; value: ImportedLesson };
}

const imported = learnerDatabase<Schema>('lessons', 'id');
/** The setting of a sandbox file that holds the lessons. */
export const lessonsSetting = 'drydock/lessons-imported';
/** The collection that was open in an earlier release, and the others by name. */
export const openCollectionKey = 'drydock/lessons-brought';
const collectionsPrefix = 'drydock/lessons-stored/';

/** The lessons in the settings of a sandbox file of any release. */
export function lessonsIn(settings: Settings): List {
  const parse = (key: string): unknown => attempt(() => JSON.parse(settings[key] ?? ''));
  const stored = Object.keys(settings).filter((key) => key.startsWith(collectionsPrefix));
  const lessons = readRecords(parse(lessonsSetting));
  for (const key of [openCollectionKey, ...stored.sort()]) {
    const { name, address, texts } = fieldsOf(parse(key));
    if (typeof name !== 'string' || !isTexts(texts)) continue;
    const url = typeof address === 'string' ? address : '';
    for (const lesson of splitLessons(texts, name, url)) lessons.push(lesson);
  }
  return lessons;
}

function legacyCollections(): Settings {
  const collections: Record<string, string> = {};
  for (const key of [...keysUnder(openCollectionKey), ...keysUnder(collectionsPrefix)]) {
    const text = siteStorage.getItem(key) ?? '';
    if (lessonsIn({ [key]: text }).length > 0) collections[key] = text;
  }
  return collections;
}

function removeLegacy(collections: Settings): void {
  for (const [key, text] of Object.entries(collections)) {
    // The name stays: it is the source of the progress that `upgradeProgress` has yet to convert.
    if (key === openCollectionKey) siteStorage.setItem(key, JSON.stringify({ ...JSON.parse(text), texts: {} }));
    else siteStorage.removeItem(key);
  }
}

const inOrder = (lessons: List) => lessons.toSorted((a, b) => a.position - b.position);

/** Changes the list in one transaction, and resolves with how much it grew. Rejects if storage is full. */
export function changeImportedLessons(change: (lessons: List) => List): Promise<number> {
  return imported.write(async (database) => {
    const { store, done } = database.transaction('lessons', 'readwrite', { durability: 'strict' });
    done.catch(() => {});
    const stored = inOrder(await store.getAll());
    const legacy = legacyCollections();
    const before = mergeLessons(stored, lessonsIn(legacy));
    const after = change(before);
    await Promise.all([
      ...stored.filter((each) => !after.includes(each)).map(({ id }) => store.delete(id)),
      ...after.filter((each) => !stored.includes(each)).map((each) => store.put(each)),
      done,
    ]);
    removeLegacy(legacy);
    return after.length - before.length;
  });
}

export const watchImportedLessons = imported.watch;

/** In the order of their first import. Works when storage is full. */
export async function listImportedLessons(): Promise<List> {
  if (Object.keys(legacyCollections()).length > 0) await changeImportedLessons((all) => all).catch(() => {});
  const remaining = lessonsIn(legacyCollections());
  return mergeLessons(inOrder(await imported.readAll()), remaining);
}

export const importedLessonsData: LearnerData = {
  export: listImportedLessons,
  async merge(offered) {
    const lessons = readRecords(offered);
    return lessons.length === 0 ? 0 : changeImportedLessons((own) => mergeLessons(own, lessons));
  },
};
