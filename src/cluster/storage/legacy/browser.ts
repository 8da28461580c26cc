// Converts everything that releases up to 0.7 stored for this site into the database of its first learner.
//
// Invariants: one transaction adds all records, and the old data is deleted only after it. The conversion only adds, so
// it can be repeated after an interruption. If the disk is full, the page works from the converted records in memory.

import { deleteDB } from 'idb';
import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { deleteIndexedDbDisks } from '../../../base/env/worker/indexeddb-disk.ts';
import { attempt } from '../../../base/lib/errors.ts';
import { coursePrefix, sitePrefix } from '../../browser/site.ts';
import { fieldsOf } from '../../learner/fields.ts';
import { type ImportedLesson, mergeLessons, readRecords as readLessons } from '../../learner/imported-lesson.ts';
import { readRecords as readPrograms } from '../../learner/program.ts';
import { originOf, sittingSetting } from '../../learner/sitting.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { filesInSettings } from '../../sandbox/named-files.ts';
import { isLegacyFileKey } from '../../sandbox/sandbox-files.ts';
import { databaseOfLearner, firstLearner, learnerId } from '../learner/identity.ts';
import { addingLearnerData, type LearnerData } from '../learner/learner-data.ts';
import { withLearner } from '../learner/learners.ts';
import { type Change, type LearnerDatabase, learnerStores, put, records } from '../learner/records.ts';
import { settingNames } from '../learner/settings.ts';
import { asideDisk, firstId, idPrefix } from '../names.ts';
import { listing } from '../sandboxes/list.ts';
import { asSettings, changingSettings, type Settings, settingsOf } from '../sandboxes/settings.ts';
import { getsLearnerProfile } from '../sandboxes/trust.ts';
import { serverKeyNames, serverKeys, storedKey } from '../site/server-keys.ts';
import { isOldDatabase, isOldKey, isSharedKey, localKeys } from './detect.ts';
import { convertFiles } from './files.ts';
import { hasSettingIn, wasImported } from './foreign-mark.ts';
import { convertProgress, giveState, parse, progressIn } from './progress.ts';
import { addProgress, convertSandboxSettings, learnerDataIn } from './settings.ts';
import {
  applyOverflow,
  archiveOf,
  entriesIn,
  type OldSandbox,
  readLearnerStore,
  readLocalStorage,
  readSandboxes,
  settingAt,
} from './stored.ts';

type Sandboxes = Map<string, OldSandbox>;

/** A tab of an earlier release holds the lock of one of these. */
export const oldSandboxIds = (): string[] => [...entriesIn(readLocalStorage()).keys()];

/** Progress formats 1 and 2 ran a lesson in the clusters that were created for it, or else in the first sandbox. */
function sandboxesOfLesson(lesson: string, sandboxes: Sandboxes): string[] {
  const owned = [...sandboxes.values()]
    .flatMap(({ entry }) => entry ?? [])
    .filter(({ id, owner }) => !id.startsWith(idPrefix) && owner?.startsWith(`${lesson}@`))
    .sort((a, b) => Number(a.slot === 'fork') - Number(b.slot === 'fork'));
  return owned.length > 0 ? owned.map(({ id }) => id) : [firstId];
}

/** Some of the learner's settings used to be each sandbox's. Those of the sandbox that was opened last apply. */
function settingsFromSandboxes(sandboxes: Sandboxes): Settings {
  const own = [...sandboxes.values()]
    .filter(({ entry }) => entry && getsLearnerProfile(entry))
    .sort((a, b) => b.entry!.opened - a.entry!.opened);
  const moved = { 'shell-history': 'history', 'stepping-predict': 'predict', 'stepping-every-step': 'every-step' };
  const found: Settings = {};
  for (const [name, former] of Object.entries(moved)) {
    const value = own.map(({ settings }) => settings[`drydock/${former}`]).find(Boolean);
    if (value) found[`drydock/${name}`] = value;
  }
  return found;
}

async function readLearnerData(values: Settings, superseded: Settings, sandboxes: Sandboxes): Promise<LearnerData> {
  const homeId = values['drydock-sandbox'] ?? sandboxes.get(firstId)?.entry?.id;
  const home = asSettings({ 'home-sandbox': homeId });
  const data = learnerDataIn({ ...settingsFromSandboxes(sandboxes), ...values, ...home }, settingNames);
  const lessons = (await readLearnerStore('lessons')).map(fieldsOf);
  lessons.sort((a, b) => Number(a['position']) - Number(b['position']));
  data.importedLessons = [...readLessons(lessons), ...data.importedLessons];
  data.programs = (await readLearnerStore('programs')).flatMap((each) => attempt(() => readPrograms([each])) ?? []);
  for (const entry of [...progressIn(values), ...progressIn(superseded)]) {
    const ids = entry.holdsState ? sandboxesOfLesson(entry.id, sandboxes) : [];
    for (const id of ids) giveState(sandboxes.get(id)?.settings ?? {}, entry);
    addProgress(data, entry.lesson, convertProgress(entry, ids[0]));
  }
  return data;
}

/** Early sittings name imported tasks only by IDs, which mean nothing once the sandbox is in a file. */
function addTaskOrigins(settings: Settings, lessons: readonly ImportedLesson[]): void {
  const sitting = fieldsOf(parse(settings[sittingSetting]));
  const { tasks } = sitting;
  if (!Array.isArray(tasks) || sitting['origins']) return;
  const origins = lessons.filter(({ id }) => tasks.includes(id)).map((task) => [task.id, originOf(task)]);
  if (origins.length > 0)
    settings[sittingSetting] = JSON.stringify({ ...sitting, origins: Object.fromEntries(origins) });
}

function addingSandbox(database: LearnerDatabase, entry: Sandbox, settings: Settings): Change[] {
  const own = settingsOf(entry.id, database);
  const missing = Object.entries(settings).filter(([key]) => !isLegacyFileKey(key) && own[key] === undefined);
  const isListed = database.get('sandboxes', entry.id) !== undefined;
  return [...(isListed ? [] : listing(entry)), ...changingSettings(entry.id, Object.fromEntries(missing))];
}

/** Whether a site has work in localStorage, so that an earlier release may still run there. */
const isAnySiteUnconverted = () =>
  localKeys().some((name) => !isSharedKey(name) && isOldKey(name, coursePrefix.exec(name)?.[0] ?? ''));

/** `read`: what localStorage had. `unconverted`: the sandboxes whose files must stay. */
async function deleteOldData(read: Settings, sandboxes: Sandboxes, unconverted: string[]): Promise<void> {
  // The archives go first, because only the keys lead to them.
  for (const id of sandboxes.keys()) if (!unconverted.includes(id)) await deleteIndexedDbDisks(archiveOf(id));
  const hasServerKeys = await serverKeys.flush();
  // Reading every value first also avoids a fault of Firefox 153, which can skip one after a key is removed.
  const current = readLocalStorage();
  for (const key of Object.keys(read).filter((each) => !isSharedKey(each) && current[each] === read[each])) {
    const setting = settingAt(key);
    const isFile = setting && (isLegacyFileKey(setting.key) || setting.key === 'drydock/lesson-files-away');
    const isNeeded = (isFile && unconverted.includes(setting.id)) || key === 'drydock-migrated';
    if (!isNeeded) localStorage.removeItem(sitePrefix + key);
  }
  if (hasServerKeys && !isAnySiteUnconverted())
    for (const name of localKeys()) if (isSharedKey(name) && isOldKey(name, '')) localStorage.removeItem(name);
  for (const name of await databaseNames())
    if (isOldDatabase(name, sitePrefix) && name !== asideDisk) await deleteDB(name);
}

async function convert(database: LearnerDatabase, initialId: string): Promise<void> {
  await database.refresh();
  const read = readLocalStorage();
  const values = { ...read };
  const superseded = await applyOverflow(values);
  const sandboxes = await readSandboxes(values, initialId);
  for (const { entry, settings } of sandboxes.values())
    if (entry) entry.foreign ??= wasImported(entry, hasSettingIn(entry.id === firstId ? values : settings));
  const data = await readLearnerData(values, superseded, sandboxes);

  // Collections may repeat an ID, and a sitting refers to the first.
  const lessons = mergeLessons([], data.importedLessons);
  const changes: Change[] = [];
  const unconverted: string[] = [];
  for (const [id, { entry, settings: old }] of sandboxes) {
    if (!entry) {
      // With a claim and no entry, its data is collected.
      changes.push(put('claims', id, true));
      continue;
    }
    const settings = convertSandboxSettings(old, id, data);
    addTaskOrigins(settings, lessons);
    if (!(await convertFiles(id, filesInSettings(settings)))) unconverted.push(id);
    changes.push(...addingSandbox(database, entry, settings));
  }
  changes.push(...Object.values(addingLearnerData(data, (id) => id, database)).flat());

  // What remains is deleted by the next run.
  const finish = () => deleteOldData(read, sandboxes, unconverted).catch(() => {});
  try {
    await database.commit(changes);
  } catch {
    database.write(...changes);
    await database.flush();
    const stop = database.subscribe((address) => {
      if (address || database.failure) return;
      stop();
      void finish();
    });
    return;
  }
  await finish();
}

async function convertServerKeys(): Promise<void> {
  for (const name of serverKeyNames) {
    const key = attempt(() => localStorage.getItem(`drydock/${name}`));
    if (key && storedKey(name).read() === null) await storedKey(name).write(key);
  }
}

/** `initialId`: the ID of the site's first sandbox. Rejects if the old data cannot be read. */
export async function convertBrowser(initialId: string): Promise<void> {
  const run = async () => {
    await convertServerKeys();
    if (learnerId === firstLearner) {
      await convert(records, initialId);
      // If this fails, the old copy stays for the next run, and a backup reports it.
      await (await import('./set-aside.ts')).convertSetAside().catch(() => {});
    } else {
      const convertThere = () => withLearner(firstLearner, learnerStores, (database) => convert(database, initialId));
      await navigator.locks.request(databaseOfLearner(firstLearner), { mode: 'shared' }, convertThere);
    }
  };
  // An insecure page has no locks.
  await (navigator.locks ? navigator.locks.request(`convert ${databaseOfLearner(firstLearner)}`, run) : run());
}
