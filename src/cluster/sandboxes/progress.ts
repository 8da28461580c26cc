// Moves the learner's progress and imported lessons between this browser and the settings of a sandbox file.
//
// Invariant: a merge only adds, one key at a time, so an interrupted merge loses nothing and can be repeated.

import { attempt } from '../../lib/errors.ts';
import { isObject } from '../../lib/is-object.ts';
import { findSandbox, keysUnder, listSandboxes, scopedKey } from './list.ts';
import { firstId, idPrefix } from './names.ts';
import {
  combineProgress,
  fieldsOf,
  isLegacyProgress,
  lessonStateKey,
  type Progress,
  readLessonState,
  readProgress,
} from './progress-record.ts';

type Settings = Readonly<Record<string, string>>;

const progressPrefix = 'drydock/lesson/';
const pathKey = 'drydock/lesson-path';
/** The open collection of imported lessons, then the other collections and their progress, by name. */
const collectionKey = 'drydock/lessons-brought';
const collectionsPrefix = 'drydock/lessons-stored/';
const archivePrefix = 'drydock/lessons-aside/';

function parse(text: string | null | undefined): unknown {
  return attempt(() => JSON.parse(text ?? ''));
}

const read = (key: string) => parse(localStorage.getItem(key));
const write = (key: string, value: unknown) => localStorage.setItem(key, JSON.stringify(value));

const under = (settings: Settings, prefix: string): [name: string, value: unknown][] =>
  Object.keys(settings)
    .filter((key) => key.startsWith(prefix))
    .map((key) => [key.slice(prefix.length), parse(settings[key])]);

function readCollection(stored: unknown) {
  const { name, address, texts } = fieldsOf(stored);
  const files = Object.values(fieldsOf(texts));
  if (typeof name !== 'string' || files.length === 0 || files.some((text) => typeof text !== 'string'))
    return undefined;
  return { name, address: typeof address === 'string' ? address : '', texts };
}

const openCollection = (settings: Settings) => readCollection(parse(settings[collectionKey]));

interface Entry {
  id: string;
  /** The IDs of imported lessons are unique only within their collection. */
  collection: string | undefined;
  stored: unknown;
}

function lessonsIn(settings: Settings): Entry[] {
  const open = openCollection(settings)?.name;
  return [
    ...under(settings, progressPrefix).map(([id, stored]) => ({
      id,
      stored,
      collection: id.startsWith('~') ? (open ?? '') : undefined,
    })),
    ...under(settings, archivePrefix).flatMap(([collection, all]) =>
      Object.entries(fieldsOf(all)).map(([id, stored]) => ({ id, stored, collection })),
    ),
  ];
}

const stateKeyOf = ({ id, collection }: Entry) => `drydock/${lessonStateKey(id, collection)}`;

/** Changes a lesson's progress, which is archived unless it is bundled or in the collection `open`. */
function update({ id, collection }: Entry, open: string, change: (own: Progress) => Progress): void {
  if (collection === undefined || collection === open)
    write(progressPrefix + id, change(readProgress(read(progressPrefix + id))));
  else {
    const archive = fieldsOf(read(archivePrefix + collection));
    write(archivePrefix + collection, { ...archive, [id]: change(readProgress(archive[id])) });
  }
}

const storedSettings = (): Record<string, string> =>
  Object.fromEntries(
    [progressPrefix, pathKey, 'drydock/lessons-']
      .flatMap(keysUnder)
      .map((key) => [key, localStorage.getItem(key) ?? '']),
  );

/** Earlier releases ran a lesson in the clusters that were created for it, or else in the first sandbox. */
function splitLegacyRecords(): void {
  const settings = storedSettings();
  const open = openCollection(settings)?.name ?? '';
  for (const entry of lessonsIn(settings).filter(({ stored }) => isLegacyProgress(stored))) {
    const owned = listSandboxes()
      .filter(({ id, owner }) => !id.startsWith(idPrefix) && owner?.startsWith(`${entry.id}@`))
      .sort((a, b) => Number(a.slot === 'fork') - Number(b.slot === 'fork'));
    const [sandbox = firstId, ...forks] = owned.map(({ id }) => id);
    for (const id of [sandbox, ...forks]) write(scopedKey(stateKeyOf(entry), id), readLessonState(entry.stored));
    update(entry, open, (own) => ({ ...own, sandbox }));
  }
}

/** Converts stored progress from formats 1 and 2, which a tab of an earlier release may write at any time. */
export function upgradeProgress(): void {
  try {
    splitLegacyRecords();
  } catch {
    // Storage is full. The remaining records are still readable.
  }
}

/** The settings of the learner that a saved sandbox carries: no name, class membership or display preferences. */
export function progressSettings(): Record<string, string> {
  upgradeProgress();
  return storedSettings();
}

/** Every passed task and answered question. */
const achievements = (settings: Settings): string[] =>
  lessonsIn(settings).flatMap(({ id, collection, stored }) => {
    const { passed, answers } = readProgress(stored);
    return [...passed, ...Object.keys(answers)].map((each) => JSON.stringify([collection, id, each]));
  });

/** Whether this browser has progress of its own, to which the file would add. */
export function needsProgressConsent(kept: Settings): boolean {
  const own = new Set(achievements(storedSettings()));
  return own.size > 0 && achievements(kept).some((each) => !own.has(each));
}

/** Adds the progress and lessons of a file that was opened as the sandbox `sandboxId`. Throws if storage is full. */
export function mergeProgress(kept: Settings, sandboxId: string): void {
  splitLegacyRecords();
  const merge = (entry: Entry, open: string) => {
    const key = stateKeyOf(entry);
    const isLegacy = isLegacyProgress(entry.stored);
    const state = readLessonState(isLegacy ? entry.stored : parse(kept[key]));
    if (isLegacy && read(scopedKey(key, sandboxId)) === undefined) write(scopedKey(key, sandboxId), state);
    const offered = { ...readProgress(entry.stored), sandbox: state.started ? sandboxId : '' };
    update(entry, open, (own) => {
      const merged = combineProgress(own, offered);
      const exists = (id: string) => id === sandboxId || findSandbox(id) !== undefined;
      return { ...merged, sandbox: [merged.sandbox, own.sandbox, offered.sandbox].find(exists) ?? '' };
    });
  };
  const lessons = lessonsIn(kept).filter(({ stored }) => isObject(stored));
  // before the collections, which are large and may not fit
  for (const entry of lessons) if (entry.collection === undefined) merge(entry, '');
  const open = mergeCollections(kept);
  for (const entry of lessons) if (entry.collection !== undefined) merge(entry, open);
  const path = parse(kept[pathKey]);
  if (typeof path === 'string' && read(pathKey) === undefined) write(pathKey, path);
}

/** Stores the file's collections beside the learner's. Returns the name of the one that is open afterwards. */
function mergeCollections(kept: Settings): string {
  const offered = openCollection(kept);
  let open = readCollection(read(collectionKey));
  // archived progress is restored when the learner opens its collection
  if (!open && offered && read(archivePrefix + offered.name) === undefined) {
    write(collectionKey, offered);
    open = offered;
  }
  for (const each of [offered, ...under(kept, collectionsPrefix).map(([, stored]) => readCollection(stored))])
    if (each && JSON.stringify(each) !== JSON.stringify(open) && read(collectionsPrefix + each.name) === undefined)
      write(collectionsPrefix + each.name, each);
  return open?.name ?? '';
}
