// Reads and writes the first learner's database from a page, which Playwright, Puppeteer or WebDriver may drive.
// The page stores its changes in the background, so poll for one that it has just made.

import { splitLessons } from '../../src/cluster/learner/imported-lesson.ts';
import { recordOfWork } from '../../src/cluster/learner/progress.ts';
import { readLessonProgress } from '../../src/cluster/learner/read-progress.ts';
import { configKey } from '../../src/cluster/sandbox/stored-config.ts';
import { databaseOfLearner, firstLearner } from '../../src/cluster/storage/learner/identity.ts';
import { type LearnerSchema, learnerStores } from '../../src/cluster/storage/learner/records.ts';
import { firstId } from '../../src/cluster/storage/names.ts';
import { recordKeyOf } from '../../src/cluster/storage/sandboxes/settings.ts';

type Store = keyof LearnerSchema;
type Records = Record<string, unknown>;

interface Request {
  name: string;
  stores: readonly string[];
  store: Store;
  /** By key. Null deletes a record. */
  changes?: Records;
}

export interface Tab {
  evaluate(code: (request: Request) => Promise<string>, request: Request): Promise<string>;
}

const name = databaseOfLearner(firstLearner);

/** Runs in the page. Resolves with the store's records as JSON. On a course's site, it finds the course's database. */
async function access({ name, stores, store, changes }: Request): Promise<string> {
  const existing = (await indexedDB.databases()).find((each) => each.name?.endsWith(name))?.name;
  if (!existing && !changes) return '{}';
  const opening = indexedDB.open(existing ?? name);
  opening.onupgradeneeded = () => {
    for (const each of stores) opening.result.createObjectStore(each);
  };
  await new Promise((onsuccess, onerror) => Object.assign(opening, { onsuccess, onerror }));
  const transaction = opening.result.transaction(store, changes ? 'readwrite' : 'readonly');
  const records = transaction.objectStore(store);
  for (const [key, record] of Object.entries(changes ?? {}))
    if (record === null) records.delete(key);
    else records.put(record, key);
  const [keys, values] = [records.getAllKeys(), records.getAll()];
  await new Promise((oncomplete, onabort) => Object.assign(transaction, { oncomplete, onabort }));
  opening.result.close();
  if (changes) new BroadcastChannel(opening.result.name).postMessage(Object.keys(changes).map((key) => [store, key]));
  return JSON.stringify(Object.fromEntries(keys.result.map((key, at) => [key, values.result[at]])));
}

export const readRecords = async <S extends Store>(tab: Tab, store: S): Promise<Record<string, LearnerSchema[S]>> =>
  JSON.parse(await tab.evaluate(access, { name, stores: learnerStores, store }));

/** Null deletes a record. Open pages see the changes as those of another tab. */
export async function writeRecords(tab: Tab, store: Store, changes: Records): Promise<void> {
  await tab.evaluate(access, { name, stores: learnerStores, store, changes });
}

/** The JSON settings with this name, or below it, of all sandboxes, by their keys in `sandboxSettings`. */
export async function readSettings<T>(tab: Tab, setting: string): Promise<[key: string, value: T][]> {
  const all = Object.entries(await readRecords(tab, 'sandboxSettings'));
  return all
    .filter(([key]) => `${key}/`.includes(` drydock/${setting}/`))
    .map(([key, text]) => [key, JSON.parse(text)]);
}

export async function removeSettings(tab: Tab, setting: string): Promise<void> {
  const found = await readSettings(tab, setting);
  if (found.length === 0) throw new Error(`no sandbox has the setting ${setting}`);
  await writeRecords(tab, 'sandboxSettings', Object.fromEntries(found.map(([key]) => [key, null])));
}

export const writeSetting = (tab: Tab, key: string, text: string, sandbox = firstId): Promise<void> =>
  writeRecords(tab, 'sandboxSettings', { [recordKeyOf(sandbox, key)]: text });

/** What all attempts at a lesson have achieved. Undefined if it has no record. */
export async function readProgress(tab: Tab, lesson: string) {
  const progress = (await readRecords(tab, 'lessons'))[lesson];
  return progress && recordOfWork(progress);
}

/** Replaces a lesson's record with one attempt that has these fields. */
export const writeProgress = (tab: Tab, lesson: string, attempt: object): Promise<void> =>
  writeRecords(tab, 'lessons', { [lesson]: readLessonProgress({ attempts: { '': attempt } }) });

type NewTab = Tab & { goto(url: string): Promise<unknown> };

/** Shows a document of the site that starts nothing. */
export const leavePage = (tab: NewTab, site = '/') => tab.goto(`${site}icon.svg`);

/** Configures the first sandbox's cluster. Call it before the page first loads, like `storeLessons`. */
export async function storeConfig(tab: NewTab, config: object, site?: string): Promise<void> {
  await leavePage(tab, site);
  await writeSetting(tab, configKey, JSON.stringify(config));
}

/** Imports lessons or exam tasks. `texts`: their files, by path. */
export async function storeLessons(tab: NewTab, texts: Record<string, string>, site?: string): Promise<void> {
  await leavePage(tab, site);
  const lessons = splitLessons(texts, 'tasks').map((lesson) => [lesson.id, lesson]);
  await writeRecords(tab, 'importedLessons', Object.fromEntries(lessons));
}

/** What `storeConfig` stores, as the `indexedDB` of Playwright's storage state. */
export function databasesWithConfig(config: object) {
  const record = { key: recordKeyOf(firstId, configKey), value: JSON.stringify(config) };
  const stores = learnerStores.map((store) => ({
    name: store,
    autoIncrement: false,
    indexes: [],
    records: store === 'sandboxSettings' ? [record] : [],
  }));
  return [{ name, version: 1, stores }];
}
