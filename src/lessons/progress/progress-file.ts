// Progress files, which students hand in. They are untrusted: only well-typed values of known lessons are read.

import { baseId, sourceTag } from '../../cluster/storage/learner/imported-id.ts';
import { decodeText } from '../../lib/encoding/text.ts';
import { isObject } from '../../lib/is-object.ts';
import { paperTitle, parsePaperId } from '../exams/paper-id.ts';
import { type Answer, type LessonSummary, type Progress, readProgress } from '../render/view.ts';
import { storageId } from './former-ids.ts';
import { answerKeys, requiredTasks } from './revisions.ts';

/** The result of a practice exam. `score` is in percent. */
interface ExamScore {
  paper: string;
  score: number;
}

interface FileContent {
  drydock: 'progress';
  name: string;
  /** The ID of the student's browser. Missing in files of earlier releases. */
  student: string;
  /** ISO 8601. */
  saved: string;
  /** Newest first. */
  exams?: readonly ExamScore[];
  /**
   * `answers` are first attempts. It and `revision` are missing in files of earlier releases, as are an imported
   * lesson's `title` and `source` tag.
   */
  lessons: Record<string, Pick<Progress, 'passed' | 'helped' | 'began' | 'ended' | 'revision' | 'answers'>>;
}

/** A task that "Show me" solved is `shown`. */
type TaskState = 'open' | 'passed' | 'shown';

interface Result {
  passed: number;
  tasks: number;
  /** How many of the passed ones "Show me" solved. */
  helped: number;
  /** The tasks that complete the lesson for this student, by ID. */
  states: Record<string, TaskState>;
  /** Whole minutes from the first to the last task; 0 if not known. */
  minutes: number;
  /** First attempts by question ID, if there are any. */
  answers?: Record<string, Answer>;
}

export interface Student {
  name: string;
  /** '' if the file has none. */
  studentId: string;
  /** When each lesson with a passed task was begun, which identifies the author of a file without an ID. */
  startTimes: number[];
  saved: string;
  /** By the lesson's id; only lessons that were begun. */
  results: Record<string, Result>;
  /** Practice exams, newest first: "CKAD paper week-3: 71%". */
  exams?: string[];
}

/** The file's text. `progressOf` returns a lesson's stored progress. */
export function writeProgress(
  name: string,
  saved: Date,
  lessons: readonly LessonSummary[],
  progressOf: (id: string, source?: string) => Progress,
  student = '',
  exams: readonly ExamScore[] = [],
): string {
  const startedLessons = lessons.flatMap(({ id, source, title }) => {
    const { started, passed, helped, began, ended, revision, answers: latest, firstAnswers } = progressOf(id, source);
    const answers = { ...latest, ...firstAnswers };
    return started || passed.length + Object.keys(answers).length > 0
      ? [
          [
            storageId(id),
            { passed, helped, began, ended, revision, answers, ...(source && { source: sourceTag(source), title }) },
          ] as const,
        ]
      : [];
  });
  const content: FileContent = {
    drydock: 'progress',
    name,
    student,
    saved: saved.toISOString(),
    ...(exams.length > 0 && { exams }),
    lessons: Object.fromEntries(startedLessons),
  };
  // not indented, so that a whole course fits in a row of the live board
  return `${JSON.stringify(content)}\n`;
}

const texts = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];

const number = (value: unknown): number =>
  typeof value !== 'object' && Number.isFinite(Number(value)) ? Number(value) : 0;

function answersIn(stored: unknown, { questions = [] }: LessonSummary): Pick<Result, 'answers'> {
  const { answers } = readProgress(stored);
  const valid = questions.flatMap((question) => {
    const answer = answers[answerKeys(answers, question)[0] ?? question.id] ?? [];
    const indexes = [answer].flat();
    const isValid = indexes.length > 0 && indexes.every((index) => question.choices[index]);
    return isValid ? [[question.id, answer] as const] : [];
  });
  return valid.length > 0 ? { answers: Object.fromEntries(valid) } : {};
}

/**
 * Renames entries to the reader's IDs. Those of imported lessons with one folder name depend on the order of import.
 */
function byLocalId(entries: Record<string, unknown>, lessons: readonly LessonSummary[]): Map<string, unknown> {
  const pairs = Object.entries(entries).flatMap(([key, entry]) => {
    const { title, source } = isObject(entry) ? entry : ({} as Record<string, unknown>);
    const named = lessons.filter(({ id }) => baseId(id) === baseId(key));
    if (named.length === 0) return [{ key, id: key, score: 0 }];
    return named.flatMap((lesson) => {
      const likeness = 4 * Number(title === lesson.title) + 2 * Number(source === sourceTag(lesson.source ?? ''));
      const isUnrelated = title !== undefined && likeness === 0 && (named.length > 1 || key !== lesson.id);
      return isUnrelated ? [] : { key, id: lesson.id, score: likeness + Number(key === lesson.id) };
    });
  });
  const unmatched = new Set(Object.keys(entries));
  const byId = new Map<string, unknown>();
  for (const { key, id } of pairs.sort((a, b) => b.score - a.score))
    if (!byId.has(id) && unmatched.delete(key)) byId.set(id, entries[key]);
  return byId;
}

const otherKinds = new Map([
  ['sandbox', 'a sandbox file'],
  ['backup', 'a backup'],
  ['zip', 'a ZIP archive'],
]);

/** Like `readStudent`, but the error names the kind of file that was handed in instead. */
export async function readStudentFile(name: string, file: Blob, lessons: readonly LessonSummary[]): Promise<Student> {
  try {
    if (file.size > 200_000) throw new Error('is not a progress file');
    return readStudent(new Uint8Array(await file.arrayBuffer()), lessons);
  } catch (error) {
    const kind = otherKinds.get(name.split('.').at(-1)!.toLowerCase());
    throw kind ? new Error(`is ${kind}, not a progress file from “Hand in my progress”`) : error;
  }
}

/** Reads a student's file. Throws if it is not a progress file. */
export function readStudent(file: string | Uint8Array, lessons: readonly LessonSummary[]): Student {
  let content: unknown;
  try {
    content = JSON.parse(typeof file === 'string' ? file : decodeText(file).text);
  } catch {
    throw new Error('is not a progress file: it is not valid JSON');
  }
  if (!isObject(content) || content['drydock'] !== 'progress' || !isObject(content['lessons']))
    throw new Error('is not a progress file');
  const byId = byLocalId(content['lessons'], lessons);
  const results: Record<string, Result> = {};
  for (const lesson of lessons) {
    const { id } = lesson;
    const own = byId.get(storageId(id)) ?? byId.get(id);
    if (!isObject(own)) continue;
    const passed = new Set(texts(own['passed']));
    const helped = new Set(texts(own['helped']));
    const tasks = requiredTasks(lesson, { passed: [...passed], revision: number(own['revision']) || 1 });
    const done = tasks.filter((task) => passed.has(task));
    const stateOf = (task: string): TaskState => {
      if (!passed.has(task)) return 'open';
      return helped.has(task) ? 'shown' : 'passed';
    };
    const [began, ended] = [number(own['began']), number(own['ended'])];
    results[id] = {
      passed: done.length,
      tasks: tasks.length,
      helped: done.filter((task) => helped.has(task)).length,
      states: Object.fromEntries(tasks.map((task) => [task, stateOf(task)])),
      minutes: began && Math.max(0, Math.round((ended - began) / 60_000)),
      ...answersIn(own, lesson),
    };
  }
  const field = (key: string, length: number) => texts([content[key]])[0]?.trim().normalize().slice(0, length) ?? '';
  const startTimes = Object.values(content['lessons'])
    .map((own) => (isObject(own) && texts(own['passed']).length > 0 ? number(own['began']) : 0))
    .filter((time) => time > 0);
  const exams = [content['exams']].flat().flatMap((each) => {
    const paper = isObject(each) && parsePaperId(texts([each['paper']])[0] ?? '');
    return paper ? [`${paperTitle(paper)}: ${Math.round(number(each['score']))}%`] : [];
  });
  return {
    ...(exams.length > 0 && { exams: exams.slice(0, 20) }),
    name: field('name', 80) || 'Unnamed',
    studentId: field('student', 16),
    startTimes,
    saved: field('saved', 40),
    results,
  };
}

/** Whether one student saved both files. In doubt they are two students, so that nobody is hidden. */
function supersedes(newer: Student, older: Student): boolean {
  if (newer.name !== older.name) return false;
  if (newer.studentId && older.studentId) return newer.studentId === older.studentId;
  if (older.startTimes.length === 0) return JSON.stringify(newer) === JSON.stringify(older);
  return older.startTimes.every((time) => newer.startTimes.includes(time));
}

/** The newest file of each student. */
export function newestOf(students: readonly Student[]): Student[] {
  const byAge = students.toSorted((a, b) => number(Date.parse(a.saved)) - number(Date.parse(b.saved)));
  return byAge.filter((older, i) => !byAge.slice(i + 1).some((newer) => supersedes(newer, older)));
}

/** Sorts by name, and appends the student ID, or else a number, to each name that several students have. */
export function withDistinctNames<T extends Student>(students: readonly T[]): T[] {
  const sorted = students.toSorted((a, b) => a.name.localeCompare(b.name) || a.studentId.localeCompare(b.studentId));
  const names = sorted.map(({ name }) => name.toLowerCase().replace(/\s+/g, ' '));
  return sorted.map((student, at) => {
    const sameName = sorted.filter((_, i) => names[i] === names[at]);
    if (sameName.length === 1) return student;
    const isUnique = sameName.every((other) => other === student || other.studentId !== student.studentId);
    return {
      ...student,
      name: `${student.name} (${(isUnique && student.studentId) || sameName.indexOf(student) + 1})`,
    };
  });
}
