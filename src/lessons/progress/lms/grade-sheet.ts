// A class's grades as whole percentages, independent of the learning management system (LMS) that will import them.

import type { Entry } from '../../assignment-grading/entries.ts';
import { stagesPassed } from '../../assignment-grading/grading.ts';
import type { LessonSummary } from '../../render/view.ts';
import { type ClassStudent, sharedIdWarning, warningsOf } from '../class-list.ts';

export interface GradeColumn {
  id: string;
  title: string;
}

export interface GradeRow {
  /** Unique in the sheet. Unless it is temporary, it lasts from week to week, and the student's ID is stored under it. */
  key: string;
  /** As the student typed it. */
  name: string;
  /** Tells rows with the same name apart. */
  label: string;
  /** Their paths may show who really handed them in. */
  files?: string[];
  /** What the teacher should know before exporting the row. */
  warnings?: string[];
  /** By column ID. Missing if the student has not begun. */
  grades: Map<string, number>;
}

export interface GradeSheet {
  columns: GradeColumn[];
  rows: GradeRow[];
}

export const maxGrade = 100;

/** The name is part of the key, because two students can share an ID of an earlier release. */
const keyOf = (name: string, studentId: string) => JSON.stringify([name, studentId]);

const temporaryPrefix = 'file:';

/** Such a key stands for a file of the current run. In the next run, the same path may be another student's. */
export const isTemporaryKey = (key: string): boolean => key.startsWith(temporaryPrefix);

/** Clamped, because a student can edit a score, and Moodle rejects a whole file for one grade over the maximum. */
const wholePercent = (percent: number) => Math.max(0, Math.min(maxGrade, Math.round(percent)));

export function keepBest(grades: Map<string, number>, column: string, grade: number): void {
  grades.set(column, Math.max(grade, grades.get(column) ?? 0));
}

/** Returns the row with this key, which is added if it is new. */
function rowIn(rows: Map<string, GradeRow>, identity: Omit<GradeRow, 'grades'>): GradeRow {
  const row = rows.get(identity.key) ?? { ...identity, grades: new Map() };
  rows.set(row.key, row);
  return row;
}

/** Files of early releases have no student ID. The time of the first lesson stands in for it. */
function lastingIdOf({ studentId, startTimes, saved }: ClassStudent): string {
  if (studentId) return studentId;
  return startTimes.length > 0 ? String(Math.min(...startTimes)) : saved;
}

/** A column for each lesson and exam paper that someone has begun. A paper that was repeated gets its best score. */
export function progressSheet(
  students: readonly ClassStudent[],
  lessons: readonly LessonSummary[],
  countShown: boolean,
): GradeSheet {
  const rows = new Map<string, GradeRow>();
  const papers = new Map<string, GradeColumn>();
  for (const student of students) {
    const { typedName: name, name: label, results, examScores = [] } = student;
    const key = keyOf(name, lastingIdOf(student));
    const files = student.files.map(({ path }) => path);
    const { grades } = rowIn(rows, { key, name, label, files, warnings: warningsOf(student) });
    for (const [id, { passed, helped, tasks }] of Object.entries(results)) {
      const counted = countShown ? passed : passed - helped;
      if (tasks > 0) keepBest(grades, id, wholePercent((maxGrade * counted) / tasks));
    }
    for (const { paper, title, score } of examScores) {
      papers.set(paper, { id: paper, title });
      keepBest(grades, paper, wholePercent(score));
    }
  }
  const allRows = [...rows.values()];
  const begun = lessons.filter(({ id }) => allRows.some(({ grades }) => grades.has(id)));
  const paperColumns = [...papers.values()].sort((a, b) => a.id.localeCompare(b.id));
  return { columns: [...begun.map(({ id, title }) => ({ id, title })), ...paperColumns], rows: allRows };
}

/** Without a student ID, a file stands for itself. Files that were opened one by one may have the same path. */
function submissionIdentity(entry: Entry, entries: readonly Entry[]): Omit<GradeRow, 'grades'> {
  const { name, studentId, file, assignment } = entry;
  if (studentId) {
    const warnings = [sharedIdWarning(entry, entries)].filter(Boolean);
    return { key: keyOf(name, studentId), name, label: `${name} (${studentId})`, warnings };
  }
  const samePath = entries.filter(
    (other) => !other.studentId && other.name === name && other.file === file && other.assignment === assignment,
  );
  const number = samePath.indexOf(entry) + 1;
  const label = name || file;
  const key = temporaryPrefix + JSON.stringify([name, file, number]);
  return { key, name: label, label: number > 1 ? `${label} (${number})` : label };
}

/** A column for each assignment, with the share of its stages that passed. */
export function submissionSheet(entries: readonly Entry[]): GradeSheet {
  const rows = new Map<string, GradeRow>();
  const assignments = new Set<string>();
  for (const entry of entries) {
    const { file, assignment, grades } = entry;
    const row = rowIn(rows, submissionIdentity(entry, entries));
    row.files = [...new Set(row.files).add(file)];
    if (!grades?.length) continue;
    assignments.add(assignment);
    keepBest(row.grades, assignment, wholePercent((maxGrade * stagesPassed(grades)) / grades.length));
  }
  const columns = [...assignments].sort().map((id) => ({ id, title: `assignment ${id}` }));
  return { columns, rows: [...rows.values()] };
}
