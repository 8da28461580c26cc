// Adds the contents of a backup to this browser.
//
// Invariants: nothing is written before the file is verified, and no sandbox is listed before all are stored. Existing
// sandboxes' data is only read. An interrupted restore can be repeated.

import { attempt, messageOf } from '../../../lib/errors.ts';
import type { TransferOptions } from '../../cluster.ts';
import { readRecords } from '../learner/imported-record.ts';
import { type LessonIds, localLessonIds, renameLessons } from '../learner/lesson-ids.ts';
import { asOthersWork } from '../learner/sitting.ts';
import { addSandbox, type NewEntry, writeContent } from '../sandbox-file/import.ts';
import { sizeOfDisks } from '../sandbox-file/process-disks.ts';
import { importData } from '../sandbox-file/sandbox-data.ts';
import { type SandboxContent, sizeOfData, unpackSandbox } from '../sandbox-file/sandbox-file.ts';
import { damagedSandboxError } from '../sandbox-file/sandbox-recipe.ts';
import { hasSettingIn, wasImported } from '../sandboxes/earlier-imports.ts';
import { dockerClusterOf } from '../sandboxes/kinds.ts';
import { keepSandbox, listSandboxes, type Sandbox, writeEntry } from '../sandboxes/list.ts';
import { storeSettings } from '../sandboxes/settings.ts';
import { checkSpace, rethrowNoSpace } from '../sandboxes/space.ts';
import { storeOfSetting } from '../stores.ts';
import { digestOfBlob } from './digest.ts';
import { type Backup, damagedBackupError, type SavedSandbox } from './file.ts';
import { learnerData } from './learner.ts';
import { snapshotOf } from './snapshot.ts';

export interface Restored {
  added: Sandbox[];
  /** How many of the sandboxes this browser already had. */
  unchanged: number;
  /** The labels of the kinds of learner data that grew. */
  merged: string[];
}

interface RestoreOptions extends TransferOptions {
  /** Called when aborting no longer has an effect. */
  onCommit?(): void;
  /** The learner has not said that it is their own work. */
  isOthersWork?: boolean;
}

type MissingSandbox = SavedSandbox & { foreign: boolean };

/** A map from IDs in the file to IDs in this browser. */
type Ids = Map<string, string>;

async function contentOf({ file }: SavedSandbox): Promise<SandboxContent> {
  const content = await unpackSandbox(file);
  if (!('kept' in content)) throw damagedSandboxError();
  return content;
}

/** All versions of a sandbox have the same creation time, whereas IDs differ between browsers. */
async function findUnchanged(
  { entry, version }: SavedSandbox,
  ids: Ids,
  lessons: LessonIds,
  { signal }: TransferOptions,
) {
  // An earlier restore has renamed the lessons in its copy.
  const inFile = new Map([...lessons].map(([from, to]) => [to, from]));
  for (const sandbox of listSandboxes()) {
    if (sandbox.created !== entry.created || [...ids.values()].includes(sandbox.id)) continue;
    // One that cannot be compared counts as changed, so the backup's version is added beside it.
    const snapshot = await snapshotOf(sandbox, signal ? { signal } : {}, inFile).catch(() => undefined);
    const own = snapshot?.version;
    if (own?.data === version.data && (!version.objects || own.objects === version.objects)) return sandbox;
  }
  return undefined;
}

/** A backup's own marks count only if it is the learner's. */
function isForeignHere({ entry }: SavedSandbox, { kept }: SandboxContent, { isOthersWork }: RestoreOptions): boolean {
  if (isOthersWork) return true;
  return entry.foreign ?? wasImported(entry, hasSettingIn(kept));
}

function detailsOf({ entry, version, foreign }: MissingSandbox, { isOthersWork }: RestoreOptions): NewEntry {
  const listed = listSandboxes();
  const isTaken = listed.some(({ title }) => title === entry.title);
  let suffix = '';
  if (!version.objects) suffix = ' (without objects)';
  else if (isTaken) suffix = ' (restored)';
  // A slot means its most recently opened sandbox, so a tie must go to the one that is here.
  const isTie = listed.some(({ opened }) => opened === entry.opened);
  const opened = isTie ? entry.opened - 1 : entry.opened;
  // The URL that `drydock up` prints would open it, and give it the nodes and kubectl.
  const slot = isOthersWork && dockerClusterOf(entry) ? undefined : entry.slot;
  return { ...entry, title: entry.title + suffix, slot, opened, previous: undefined, foreign };
}

async function write(
  saved: SavedSandbox,
  sandbox: Sandbox,
  lessons: LessonIds,
  options: RestoreOptions,
): Promise<void> {
  const content = renameLessons(await contentOf(saved), lessons);
  await writeContent(sandbox, options.isOthersWork ? asOthersWork(content) : content);
  if (content.data) await importData(saved.file, content.data, sandbox.id, options);
  for (const [key, value] of Object.entries(saved.settings))
    if (storeOfSetting(key).backup === 'private')
      await storeSettings(sandbox.id, { [key.replace(`/${saved.entry.id}/`, `/${sandbox.id}/`)]: value });
}

async function addAll(
  missing: MissingSandbox[],
  ids: Ids,
  lessons: LessonIds,
  options: RestoreOptions,
): Promise<Sandbox[]> {
  const total = missing.reduce((sum, { file }) => sum + file.size, 0);
  const added: Sandbox[] = [];
  // Each sandbox is created inside the previous one's `fill`, so that a failure discards them all.
  const addFrom = async (index: number, done: number): Promise<void> => {
    options.signal?.throwIfAborted();
    const saved = missing[index];
    if (!saved) return options.onCommit?.();
    const { size } = saved.file;
    const onProgress = (part: number, whole: number) => options.onProgress?.(done + (size * part) / whole, total);
    onProgress(0, 1);
    const sandbox = await addSandbox(detailsOf(saved, options), async (created) => {
      ids.set(saved.entry.id, created.id);
      await write(saved, created, lessons, { ...options, onProgress });
      await addFrom(index + 1, done + size);
    });
    attempt(() => writeEntry({ ...sandbox, previous: ids.get(saved.entry.previous ?? '') }));
    added.unshift(sandbox);
  };
  await addFrom(0, 0);
  return added;
}

async function mergeLearnerData(
  { learner }: Backup,
  ids: Ids,
  lessons: LessonIds,
  { onWarning }: TransferOptions,
): Promise<string[]> {
  const merged: string[] = [];
  for (const [kind, { label, data }] of Object.entries(learnerData)) {
    if (learner[kind] === undefined) continue;
    try {
      const addedCount = await data.merge(learner[kind], (id) => ids.get(id), lessons).catch(rethrowNoSpace);
      if (addedCount) merged.push(label);
    } catch (error) {
      onWarning?.(`Your ${label} could not be fully restored: ${messageOf(error)}.`);
    }
  }
  for (const kind of Object.keys(learner))
    if (!Object.hasOwn(learnerData, kind)) onWarning?.(`Only a newer version of Drydock can restore “${kind}”.`);
  return merged;
}

/** To restore only some sandboxes, leave the others out of `backup`. */
export async function restoreBackup(backup: Backup, options: RestoreOptions = {}): Promise<Restored> {
  for (const { entry, file, digest } of backup.sandboxes)
    if ((await digestOfBlob(file, options.signal)) !== digest)
      throw new Error(`${damagedBackupError().message}. Leave out “${entry.title}” to restore the rest`);
  const ids: Ids = new Map();
  const lessons = await localLessonIds(readRecords(backup.learner['importedLessons']));
  const missing: MissingSandbox[] = [];
  let needed = 0;
  for (const saved of backup.sandboxes) {
    const own = await findUnchanged(saved, ids, lessons, options);
    options.signal?.throwIfAborted();
    if (own) {
      ids.set(saved.entry.id, own.id);
      continue;
    }
    try {
      const content = await contentOf(saved);
      const { processDisks, data = {} } = content;
      needed += Math.max(saved.file.size, sizeOfDisks(processDisks) + sizeOfData(data));
      missing.push({ ...saved, foreign: isForeignHere(saved, content, options) });
    } catch (error) {
      options.onWarning?.(`“${saved.entry.title}” was not restored: ${messageOf(error)}.`);
    }
  }
  const unchanged = ids.size;
  await checkSpace(needed);
  const added = await addAll(missing, ids, lessons, options);
  for (const id of ids.values()) keepSandbox(id);
  return { added, unchanged, merged: await mergeLearnerData(backup, ids, lessons, options) };
}
