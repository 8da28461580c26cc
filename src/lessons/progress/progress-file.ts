// Progress files, which students hand in. They are untrusted: only well-typed values of known lessons are read.

import { baseId, sourceTag } from '../../cluster/storage/learner/imported-id.ts';
import { decodeUnicode } from '../../lib/encoding/unicode.ts';
import { isObject } from '../../lib/is-object.ts';
import { type ExtraTime, extraTimeLabel, readExtraTime } from '../exams/extra-time.ts';
import { paperTitle, parsePaperId } from '../exams/paper-id.ts';
import { type Answer, type LessonSummary, type Progress, readProgress } from '../render/view.ts';
import { storageId } from './former-ids.ts';
import { answerKeys, requiredTasks } from './revisions.ts';

const maxFileBytes = 200_000;
const maxExams = 20;
const maxLengths = { name: 80, student: 16, saved: 40 };

/** The result of a practice exam. `score` is in percent. */
export interface ExamScore {
  paper: string;
  score: number;
  /** Missing for standard time, and in files of earlier releases. */
  extraTime?: ExtraTime;
}

type TitledExamScore = ExamScore & { title: string };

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
   * `answers` holds first attempts. Files of earlier releases lack `answers` and `revision`, and also the `title` and
   * `source` tag of an imported lesson.
   */
  lessons: Record<string, Pick<Progress, 'passed' | 'helped' | 'began' | 'ended' | 'revision' | 'answers'>>;
}

interface Result {
  passed: number;
  tasks: number;
  /** How many of the passed ones "Show me" solved. */
  helped: number;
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
  /** The student's results, by the lesson's id; only lessons that were begun. */
  results: Record<string, Result>;
  /** Practice exams, newest first: "CKAD paper week-3: 71%", or "CKAD paper week-3: 71% (untimed)". */
  exams?: string[];
  /** The same exams, in the same order, as data. */
  examScores?: TitledExamScore[];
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
  const startedLessons: FileContent['lessons'] = {};
  for (const { id, source, title } of lessons) {
    const { started, passed, helped, began, ended, revision, answers: latest, firstAnswers } = progressOf(id, source);
    const answers = { ...latest, ...firstAnswers };
    const hasProgress = started || passed.length > 0 || Object.keys(answers).length > 0;
    if (!hasProgress) continue;
    const origin = source ? { source: sourceTag(source), title } : {};
    startedLessons[storageId(id)] = { passed, helped, began, ended, revision, answers, ...origin };
  }

  const content: FileContent = {
    drydock: 'progress',
    name,
    student,
    saved: saved.toISOString(),
    ...(exams.length > 0 && { exams }),
    lessons: startedLessons,
  };
  // not indented, so that a whole course fits in a row of the live board
  return `${JSON.stringify(content)}\n`;
}

const texts = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((each) => typeof each === 'string') : [];

const string = (value: unknown): string => (typeof value === 'string' ? value : '');

const number = (value: unknown): number =>
  typeof value !== 'object' && Number.isFinite(Number(value)) ? Number(value) : 0;

function answersIn(stored: unknown, { questions = [] }: LessonSummary): Pick<Result, 'answers'> {
  const { answers } = readProgress(stored);
  const valid = new Map<string, Answer>();
  for (const question of questions) {
    const key = answerKeys(answers, question)[0] ?? question.id;
    const answer = answers[key] ?? [];
    const indexes = [answer].flat();
    const isValid = indexes.length > 0 && indexes.every((index) => question.choices[index]);
    if (isValid) valid.set(question.id, answer);
  }
  return valid.size > 0 ? { answers: Object.fromEntries(valid) } : {};
}

/** A lesson, `id`, to which the file's entry `key` may belong. */
interface Candidate {
  key: string;
  id: string;
  score: number;
}

function candidatesFor(key: string, entry: unknown, lessons: readonly LessonSummary[]): Candidate[] {
  const { title, source }: Record<string, unknown> = isObject(entry) ? entry : {};
  const named = lessons.filter(({ id }) => baseId(id) === baseId(key));
  if (named.length === 0) return [{ key, id: key, score: 0 }];

  const candidates: Candidate[] = [];
  for (const lesson of named) {
    const sameTitle = title === lesson.title;
    const sameSource = source === sourceTag(lesson.source ?? '');
    const sameId = key === lesson.id;
    const looksDifferent = title !== undefined && !sameTitle && !sameSource;
    const isOnlyMatch = sameId && named.length === 1;
    if (looksDifferent && !isOnlyMatch) continue;

    // Each criterion outweighs the later ones together.
    let score = 0;
    if (sameTitle) score += 4;
    if (sameSource) score += 2;
    if (sameId) score += 1;
    candidates.push({ key, id: lesson.id, score });
  }
  return candidates;
}

/**
 * Renames entries to the reader's IDs. Those of imported lessons with one folder name depend on the order of import.
 */
function byLocalId(entries: Record<string, unknown>, lessons: readonly LessonSummary[]): Map<string, unknown> {
  const candidates = Object.entries(entries).flatMap(([key, entry]) => candidatesFor(key, entry, lessons));
  const unmatched = new Set(Object.keys(entries));
  const byId = new Map<string, unknown>();
  for (const { key, id } of candidates.sort((a, b) => b.score - a.score)) {
    if (byId.has(id) || !unmatched.has(key)) continue;
    unmatched.delete(key);
    byId.set(id, entries[key]);
  }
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
    if (file.size > maxFileBytes) throw new Error('is not a progress file');
    return readStudent(new Uint8Array(await file.arrayBuffer()), lessons);
  } catch (error) {
    const kind = otherKinds.get(name.split('.').at(-1)!.toLowerCase());
    throw kind ? new Error(`is ${kind}, not a progress file from “Hand in my progress”`) : error;
  }
}

function readExams(stored: unknown): TitledExamScore[] {
  const exams: TitledExamScore[] = [];
  for (const entry of [stored].flat().filter(isObject)) {
    const paper = string(entry['paper']);
    const id = parsePaperId(paper);
    const score = Math.round(number(entry['score']));
    const extraTime = readExtraTime(entry['extraTime']);
    if (id) exams.push({ paper, title: paperTitle(id), score, ...(extraTime && { extraTime }) });
  }
  return exams.slice(0, maxExams);
}

function describeExam({ title, score, extraTime }: TitledExamScore): string {
  const timing = extraTime ? ` (${extraTimeLabel(extraTime)})` : '';
  return `${title}: ${score}%${timing}`;
}

/** Reads a student's file. Throws if it is not a progress file. */
export function readStudent(file: string | Uint8Array, lessons: readonly LessonSummary[]): Student {
  const json = typeof file === 'string' ? file : decodeUnicode(file);
  if (json === undefined) throw new Error('is not a progress file: it is not UTF-8');
  let content: unknown;
  try {
    content = JSON.parse(json);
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
    const began = number(own['began']);
    const minutes = Math.round((number(own['ended']) - began) / 60_000);
    results[id] = {
      passed: done.length,
      tasks: tasks.length,
      helped: done.filter((task) => helped.has(task)).length,
      minutes: began ? Math.max(0, minutes) : 0,
      ...answersIn(own, lesson),
    };
  }

  const field = (key: keyof typeof maxLengths) => string(content[key]).trim().normalize().slice(0, maxLengths[key]);
  const startTimes = Object.values(content['lessons'])
    .filter(isObject)
    .filter((own) => texts(own['passed']).length > 0)
    .map((own) => number(own['began']))
    .filter((time) => time > 0);
  const examScores = readExams(content['exams']);
  return {
    ...(examScores.length > 0 && { exams: examScores.map(describeExam), examScores }),
    name: field('name') || 'Unnamed',
    studentId: field('student'),
    startTimes,
    saved: field('saved'),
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
    const suffix = isUnique && student.studentId ? student.studentId : sameName.indexOf(student) + 1;
    return { ...student, name: `${student.name} (${suffix})` };
  });
}
