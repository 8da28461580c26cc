// The learner's assignment programs, which all their sandboxes share. The file in a sandbox is a working copy.

import type { DBSchema } from 'idb';
import { currentSandbox, listSandboxes, type Sandbox } from '../sandboxes/list.ts';
import { readSetting } from '../sandboxes/settings.ts';
import { sharesPrograms } from '../sandboxes/trust.ts';
import type { LearnerData } from './learner-data.ts';
import { learnerDatabase } from './learner-database.ts';
import { type Copy, workingCopies } from './program-copies.ts';
import {
  addVersion,
  copyKey,
  currentVersion,
  digestOf,
  findVersion,
  makeCurrent,
  noLesson,
  type ProgramRecord,
  readRecords,
  recordCopy,
  replaceVersion,
} from './program-record.ts';

interface Schema extends DBSchema {
  programs: { key: string; value: ProgramRecord };
}

const programs = learnerDatabase<Schema>('programs', 'assignment');

const read = async (): Promise<ProgramRecord[]> => readRecords(await programs.readAll());

function recordOf(records: ProgramRecord[], assignment: string): ProgramRecord {
  const record = records.find((each) => each.assignment === assignment) ?? {
    format: 1,
    assignment,
    versions: [],
    copies: {},
  };
  if (!records.includes(record)) records.push(record);
  return record;
}

/** Stores what `change` modifies, in one transaction. */
async function update<T>(change: (records: ProgramRecord[]) => T | Promise<T>): Promise<T> {
  return navigator.locks.request(programs.name, async () => {
    const records = await read();
    const before = records.map((record) => JSON.stringify(record));
    const result = await change(records);
    const changed = records.filter((record, index) => JSON.stringify(record) !== before[index]);
    if (changed.length === 0) return result;
    await programs.write((database) => {
      const transaction = database.transaction('programs', 'readwrite', { durability: 'strict' });
      for (const record of changed) transaction.store.put(record).catch(() => {});
      return transaction.done;
    });
    return result;
  });
}

/** The records of a tab that shows someone else's work, whose programs stay in that sandbox's files. */
const othersRecords: ProgramRecord[] = [];

/** The learner's edits there are also stored, as a version of no lesson, so that they outlast the sandbox. */
async function updateOthers<T>(assignment: string, change: (record: ProgramRecord) => T | Promise<T>): Promise<T> {
  const record = recordOf(othersRecords, assignment);
  const before = [...record.versions];
  const result = await change(record);
  const edit = record.versions.find((each) => each.current === 'edited' && !before.includes(each));
  const key = copyKey(currentSandbox.id, noLesson, `${assignment}.ts`);
  if (edit)
    await update((records) => replaceVersion(recordOf(records, assignment), key, { ...edit, lesson: noLesson }));
  return result;
}

/** Runs `change` under a lock that all tabs share. Rejects if the modified record cannot be stored. */
export async function updateProgram<T>(
  assignment: string,
  change: (record: ProgramRecord) => T | Promise<T>,
): Promise<T> {
  if (!sharesPrograms(currentSandbox, readSetting)) return updateOthers(assignment, change);
  return update((records) => change(recordOf(records, assignment)));
}

export const watchPrograms = programs.watch;

async function copiesIn(sandboxes: readonly Sandbox[]): Promise<Copy[]> {
  const copies: Copy[] = [];
  // An unreadable sandbox must not block the others, or its own deletion.
  for (const sandbox of sandboxes) copies.push(...(await workingCopies(sandbox).catch(() => [])));
  return copies;
}

function addCopies(records: ProgramRecord[], copies: readonly Copy[]): void {
  for (const copy of copies) recordCopy(recordOf(records, copy.assignment), copy.key, copy);
}

const hasSeen = (record: ProgramRecord, copy: Copy): boolean =>
  findVersion(record, copy) !== undefined || Object.values(record.copies).includes(digestOf(copy.source));

/** Stores the versions that exist only in these sandboxes. Rejects if there are any and storage is full. */
export async function collectPrograms(sandboxes: readonly Sandbox[] = listSandboxes()): Promise<void> {
  const copies = await copiesIn(sandboxes);
  if (copies.length === 0) return;
  try {
    await update((records) => addCopies(records, copies));
  } catch (error) {
    // A duplicate has new working copies but no new text, and deleting it must work when storage is full.
    const records = await read();
    if (!copies.every((copy) => hasSeen(recordOf(records, copy.assignment), copy))) throw error;
  }
}

export const programsData: LearnerData = {
  async export() {
    const records = await read();
    addCopies(records, await copiesIn(listSandboxes()));
    return records;
  },

  merge: (offered, sandboxIds, lessonIds) =>
    update((records) => {
      const localId = (lesson: string) => lessonIds?.get(lesson) ?? lesson;
      let added = 0;
      for (const { assignment, versions, copies } of readRecords(offered)) {
        const record = recordOf(records, assignment);
        for (const version of versions.map((each) => ({ ...each, lesson: localId(each.lesson) }))) {
          if (!findVersion(record, version)) added++;
          if (version.current && !currentVersion(record, version.lesson)) makeCurrent(record, version, version.current);
          else addVersion(record, version);
        }
        // Without these, each outdated working copy in a restored sandbox would become a version.
        for (const [key, digest] of Object.entries(copies)) {
          const [sandbox = '', lesson = '', ...file] = key.split('/');
          const id = sandboxIds(sandbox);
          if (id) record.copies[copyKey(id, localId(lesson), file.join('/'))] ??= digest;
        }
      }
      return added;
    }),
};
