// Adds the contents of a backup to this browser.
//
// Invariants: nothing is written before the file is verified, and no sandbox is listed before all are stored. Existing
// sandboxes only get the backup's trash. An interrupted restore can be repeated.

import type { TrashEntry } from '../../../base/files/trash-view.ts';
import { sameBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { TransferOptions } from '../../cluster.ts';
import { invertLessonIds, type LessonIds, localLessonIds, renameLessons } from '../../learner/lesson-ids.ts';
import { mergeLesson } from '../../learner/progress.ts';
import { mergeReviews } from '../../learner/reviews.ts';
import { asOthersWork } from '../../learner/sitting.ts';
import { mergeMaps } from '../../learner/work.ts';
import { sizeOfDisks } from '../../sandbox/disk-index.ts';
import { dockerClusterOf, type Sandbox } from '../../sandbox/kinds.ts';
import { readSandboxData, type SandboxContent, sizeOfData, unpackSandbox } from '../../sandbox/sandbox-file.ts';
import { entriesOf, withEntries } from '../../sandbox/sandbox-files.ts';
import { damagedSandboxError } from '../../sandbox/sandbox-recipe.ts';
import { withSandboxFiles } from '../files/files.ts';
import { listImportedLessons } from '../learner/imported-lessons.ts';
import { addLearnerData, type LearnerData, noLearnerData } from '../learner/learner-data.ts';
import { hasSettingIn, wasImported } from '../legacy/foreign-mark.ts';
import { splitContent } from '../legacy/sandbox-file.ts';
import { addSandbox, type NewEntry, writeContent } from '../sandbox-file/import.ts';
import { importData } from '../sandbox-file/sandbox-data.ts';
import { keepSandbox, listSandboxes, updateSandbox } from '../sandboxes/list.ts';
import { isPrivate, portableSettings } from '../sandboxes/setting-kinds.ts';
import { storeSettings } from '../sandboxes/settings.ts';
import { checkSpace, rethrowNoSpace } from '../sandboxes/space.ts';
import { digestOfBlob, digestOfData } from './digest.ts';
import { type Backup, damagedBackupError, type SavedSandbox } from './file.ts';
import { snapshotOf } from './snapshot.ts';

const labels: Record<keyof LearnerData, string> = {
  importedLessons: 'imported lessons',
  lessons: 'lesson progress',
  reviews: 'review schedule',
  programs: 'assignment programs',
  examResults: 'exam results',
  settings: 'personal settings',
};

export interface Restored {
  added: Sandbox[];
  /** How many of the sandboxes this browser already had. */
  unchanged: number;
  /** How many earlier versions of files were added to their trash. */
  trashed: number;
  /** The labels of the kinds of learner data that grew. */
  merged: string[];
}

interface RestoreOptions extends TransferOptions {
  /** Called when aborting no longer has an effect. */
  onCommit?(): void;
  /** The learner has not said that it is their own work. */
  isOthersWork?: boolean;
  /** Which of the backup's progress to add, by `lessonKey`. By default, all of it. */
  takesLesson?(lesson: string): boolean;
}

type MissingSandbox = SavedSandbox & { foreign: boolean };

/** A map from IDs in the file to IDs in this browser. */
type Ids = Map<string, string>;

async function readSaved({ file }: SavedSandbox) {
  const content = await unpackSandbox(file);
  if (!('kept' in content)) throw damagedSandboxError();
  return splitContent(content);
}

async function dataDigestOf({ version, file }: SavedSandbox, content: SandboxContent): Promise<string> {
  if (version.data) return version.data;
  const parts: BlobPart[] = [];
  await readSandboxData(file, async (take) => {
    const { disks = [], blobs = [] } = content.data ?? {};
    for (const [, length] of disks.flatMap(({ extents }) => extents)) parts.push(new Blob([await take(length)]));
    for (const { size } of blobs) await take(size);
  });
  const asRestored = withEntries({ ...content, kept: portableSettings(content.kept) }, entriesOf(content));
  return digestOfData(asRestored, new Blob(parts));
}

/** All versions of a sandbox have the same creation time, whereas IDs differ between browsers. */
async function findUnchanged(
  saved: SavedSandbox,
  content: SandboxContent,
  ids: Ids,
  lessons: LessonIds,
  { signal }: TransferOptions,
) {
  const { entry, version } = saved;
  for (const sandbox of listSandboxes()) {
    if (sandbox.created !== entry.created || [...ids.values()].includes(sandbox.id)) continue;
    // An earlier restore has renamed the lessons in its copy. One that cannot be compared counts as changed, so the
    // backup's version is added beside it.
    const snapshot = await snapshotOf(sandbox, signal ? { signal } : {}, invertLessonIds(lessons)).catch(
      () => undefined,
    );
    const own = snapshot?.version;
    const hasSameObjects = own && (!version.objects || own.objects === version.objects);
    if (hasSameObjects && own.data === (await dataDigestOf(saved, content))) return sandbox;
  }
  return undefined;
}

/** Resolves with how many versions the sandbox lacked. */
function addTrash(id: string, trash: readonly TrashEntry[]): Promise<number> {
  return withSandboxFiles({ id }, async (tree) => {
    const own = await tree.trash.export();
    const isHere = ({ path, content }: TrashEntry) =>
      own.some((each) => each.path === path && sameBytes(each.content, content));
    const missing = trash.filter((each) => !isHere(each));
    if (missing.length > 0) tree.trash.import(missing);
    // Some may have expired.
    return Math.max(0, tree.trash.list().length - own.length);
  });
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
  const content = renameLessons((await readSaved(saved)).content, lessons);
  await writeContent(sandbox, options.isOthersWork ? asOthersWork(content) : content);
  if (content.data) await importData(saved.file, content.data, sandbox.id, options);
  for (const [key, value] of Object.entries(saved.settings))
    if (isPrivate(key))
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
    updateSandbox(sandbox.id, { previous: ids.get(saved.entry.previous ?? '') });
    added.unshift(sandbox);
  };
  await addFrom(0, 0);
  return added;
}

/** Someone else's backup gives only the imported lessons, which its sandboxes need. */
function selectData(data: LearnerData, { isOthersWork, takesLesson = () => true }: RestoreOptions): LearnerData {
  if (isOthersWork) return { ...noLearnerData, importedLessons: data.importedLessons };
  const taken = <T>(byLesson: Record<string, T>) =>
    Object.fromEntries(Object.entries(byLesson).filter(([lesson]) => takesLesson(lesson)));
  return { ...data, lessons: taken(data.lessons), reviews: taken(data.reviews) };
}

/** To restore only some sandboxes, leave the others out of `backup`. */
export async function restoreBackup(backup: Backup, options: RestoreOptions = {}): Promise<Restored> {
  for (const { entry, file, digest } of backup.sandboxes)
    if ((await digestOfBlob(file, options.signal)) !== digest)
      throw new Error(`${damagedBackupError().message}. Leave out “${entry.title}” to restore the rest`);
  const ids: Ids = new Map();
  const lessons = localLessonIds(backup.learner.importedLessons, listImportedLessons());
  const learner = { ...backup.learner };
  const missing: MissingSandbox[] = [];
  const trashes = new Map<string, TrashEntry[]>();
  let needed = 0;
  for (const saved of backup.sandboxes) {
    try {
      const { content, learner: archived } = await readSaved(saved);
      // Up to 0.7, the attempts that a reset had replaced were in their sandboxes.
      learner.lessons = mergeMaps(learner.lessons, archived.lessons, mergeLesson);
      learner.reviews = mergeMaps(learner.reviews, archived.reviews, mergeReviews);
      const own = await findUnchanged(saved, content, ids, lessons, options);
      if (own) {
        ids.set(saved.entry.id, own.id);
        if (content.trash && !options.isOthersWork) trashes.set(own.id, content.trash);
      } else {
        needed += Math.max(saved.file.size, sizeOfDisks(content.processDisks) + sizeOfData(content.data ?? {}));
        missing.push({ ...saved, foreign: isForeignHere(saved, content, options) });
      }
    } catch (error) {
      options.onWarning?.(`“${saved.entry.title}” was not restored: ${messageOf(error)}.`);
    }
    options.signal?.throwIfAborted();
  }
  const unchanged = ids.size;
  await checkSpace(needed);
  const added = await addAll(missing, ids, lessons, options);
  for (const id of ids.values()) keepSandbox(id);

  const orWarn = async <T>(what: string, work: Promise<T>) =>
    work.catch(rethrowNoSpace).catch((error) => options.onWarning?.(`${what} not restored: ${messageOf(error)}.`));
  let trashed = 0;
  for (const [id, trash] of trashes)
    trashed += (await orWarn('Earlier versions of files were', addTrash(id, trash))) ?? 0;
  const adding = addLearnerData(selectData(learner, options), (id) => ids.get(id));
  const kinds = (await orWarn('Your progress, programs and settings were', adding)) ?? [];
  return { added, unchanged, trashed, merged: kinds.map((kind) => labels[kind]) };
}
