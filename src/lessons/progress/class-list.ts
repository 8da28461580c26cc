// Decides which progress files are one student's, and tells the students of a class apart.
//
// Invariant: files with different names or different IDs are never merged. In earlier releases an ID was a browser's,
// so two people can share one.

import { nameKey } from '../../base/lib/person-name.ts';
import type { LessonSummary } from '../render/view.ts';
import type { ProgressFile } from './progress-file.ts';
import { newestFirst, type Student, startTimesOf, studentOf } from './student.ts';

interface Person {
  name: string;
  studentId: string;
}

export interface ClassStudent extends Student {
  /** `name` may be extended, depending on who else is in the class. */
  typedName: string;
  /** See `sharedIdWarning`. */
  idWarning: string;
}

const withoutPath = (file: ProgressFile) => JSON.stringify({ ...file, path: '' });

/** In doubt they are two students, so that nobody is hidden. */
function haveOneAuthor(a: ProgressFile, b: ProgressFile): boolean {
  if (a.studentId && b.studentId) return a.studentId === b.studentId;
  const startTimes = startTimesOf(a);
  return startTimesOf(b).some((time) => startTimes.includes(time)) || withoutPath(a) === withoutPath(b);
}

/** Groups the files that have one name. Those with an ID go first, so that a file without one cannot link two IDs. */
function byAuthor(files: readonly ProgressFile[]): ProgressFile[][] {
  const sorted = files.toSorted((a, b) => Number(!a.studentId) - Number(!b.studentId) || newestFirst(b, a));
  const groups: ProgressFile[][] = [];
  for (const file of sorted) {
    const group = groups.find((each) => each.some((other) => haveOneAuthor(file, other)));
    if (group) group.push(file);
    else groups.push([file]);
  }
  return groups;
}

/** Names the others who have this person's ID. '' if there are none. */
export function sharedIdWarning({ name, studentId }: Person, everyone: readonly Person[]): string {
  if (!studentId) return '';
  const others = everyone.filter((other) => other.studentId === studentId && nameKey(other.name) !== nameKey(name));
  if (others.length === 0) return '';
  const names = [...new Set(others.map((other) => other.name))];
  return `Same Drydock ID as ${names.join(' and ')}: a shared browser, or a changed name.`;
}

/** Sorts by name, and appends the student ID, or else a number, to each name that several students have. */
export function classList<T extends Student>(students: readonly T[]): (T & ClassStudent)[] {
  const sorted = students.toSorted((a, b) => a.name.localeCompare(b.name) || a.studentId.localeCompare(b.studentId));
  const byName = Map.groupBy(sorted, ({ name }) => nameKey(name));
  return sorted.map((student) => {
    const listed = { ...student, typedName: student.name, idWarning: sharedIdWarning(student, sorted) };
    const sameName = byName.get(nameKey(student.name))!;
    if (sameName.length === 1) return listed;
    const isUnique = sameName.every((other) => other === student || other.studentId !== student.studentId);
    const suffix = isUnique && student.studentId ? student.studentId : sameName.indexOf(student) + 1;
    return { ...listed, name: `${student.name} (${suffix})` };
  });
}

/** A row for each student, from all their files. A file that was opened twice counts once. */
export function classOf(files: readonly ProgressFile[], lessons: readonly LessonSummary[]): ClassStudent[] {
  const distinct = new Map(files.map((file) => [JSON.stringify(file), file])).values();
  const byName = Map.groupBy(distinct, ({ name }) => nameKey(name));
  return classList([...byName.values()].flatMap(byAuthor).map((own) => studentOf(own, lessons)));
}

/** What the teacher should know before relying on the student's row. */
export function warningsOf({ idWarning, uncounted }: ClassStudent): string[] {
  const notCounted = uncounted.length > 0 ? `Not counted: ${uncounted.join(', ')}.` : '';
  return [idWarning, notCounted].filter(Boolean);
}
