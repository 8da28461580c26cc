// The learner's assignment programs, which all their sandboxes share. The file in a sandbox is a working copy.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import {
  copyKey,
  digestOf,
  emptyProgram,
  findVersion,
  noLesson,
  type ProgramRecord,
  recordCopy,
  replaceVersion,
} from '../../learner/program.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { currentSandbox, listSandboxes } from '../sandboxes/list.ts';
import { sharesPrograms } from '../sandboxes/trust.ts';
import { type Copy, workingCopies } from './program-copies.ts';
import { put, records, watchStore } from './records.ts';

/** Copies, which the caller may modify. */
const read = (): ProgramRecord[] => records.entries('programs').map(([, program]) => structuredClone(program));

function recordOf(programs: ProgramRecord[], assignment: string): ProgramRecord {
  const record = programs.find((each) => each.assignment === assignment) ?? emptyProgram(assignment);
  if (!programs.includes(record)) programs.push(record);
  return record;
}

/** Stores what `change` modifies, in one transaction. */
function update<T>(change: (programs: ProgramRecord[]) => T | Promise<T>): Promise<T> {
  return records.exclusively(async () => {
    const programs = read();
    const result = await change(programs);
    const isChanged = (program: ProgramRecord) =>
      !deepEqual(program, records.get('programs', program.assignment) ?? emptyProgram(program.assignment));
    await records.commit(programs.filter(isChanged).map((program) => put('programs', program.assignment, program)));
    return result;
  }, ['programs']);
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
    await update((programs) => replaceVersion(recordOf(programs, assignment), key, { ...edit, lesson: noLesson }));
  return result;
}

/** Runs `change` under a lock that all tabs share. Rejects if the modified record cannot be stored. */
export async function updateProgram<T>(
  assignment: string,
  change: (record: ProgramRecord) => T | Promise<T>,
): Promise<T> {
  if (!sharesPrograms(currentSandbox)) return updateOthers(assignment, change);
  return update((programs) => change(recordOf(programs, assignment)));
}

export const watchPrograms = (callback: () => void): (() => void) => watchStore('programs', callback);

async function copiesIn(sandboxes: readonly Sandbox[]): Promise<Copy[]> {
  const copies: Copy[] = [];
  // An unreadable sandbox must not block the others, or its own deletion.
  for (const sandbox of sandboxes) copies.push(...(await workingCopies(sandbox).catch(() => [])));
  return copies;
}

function addCopies(programs: ProgramRecord[], copies: readonly Copy[]): void {
  for (const copy of copies) recordCopy(recordOf(programs, copy.assignment), copy.key, copy);
}

const hasSeen = (record: ProgramRecord, copy: Copy): boolean =>
  findVersion(record, copy) !== undefined || Object.values(record.copies).includes(digestOf(copy.source));

/** Stores the versions that exist only in these sandboxes. Rejects if there are any and storage is full. */
export async function collectPrograms(sandboxes: readonly Sandbox[] = listSandboxes()): Promise<void> {
  const copies = await copiesIn(sandboxes);
  if (copies.length === 0) return;
  try {
    await update((programs) => addCopies(programs, copies));
  } catch (error) {
    // A duplicate has new working copies but no new text, and deleting it must work when storage is full.
    const programs = read();
    if (!copies.every((copy) => hasSeen(recordOf(programs, copy.assignment), copy))) throw error;
  }
}

/** The stored programs, with the versions that are only in sandboxes. Works when storage is full. */
export async function allPrograms(): Promise<ProgramRecord[]> {
  const copies = await copiesIn(listSandboxes());
  const programs = read();
  addCopies(programs, copies);
  return programs;
}
