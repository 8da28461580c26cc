// What one student's progress files amount to in the teacher's course.
//
// Invariants: the order of the files does not matter, and a further file takes nothing away. Whatever the course has no
// place for is listed in `uncounted`.

import { pluralize } from '../../base/lib/pluralize.ts';
import { type Answer, byTime, mergeWork, noWork, type Work } from '../../cluster/learner/work.ts';
import { printable } from '../assignment-grading/outcome.ts';
import { extraTimeLabel } from '../exams/extra-time.ts';
import { paperTitle, parsePaperId } from '../exams/paper-id.ts';
import type { LessonSummary } from '../render/view.ts';
import { currentId } from './former-ids.ts';
import { localLessons } from './local-lessons.ts';
import { type ExamScore, type ProgressFile, parseProgress } from './progress-file.ts';
import { answerKeys, requiredTasks } from './revisions.ts';

const maxLabelLength = 80;

type TitledExamScore = ExamScore & { title: string };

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
  /** '' if no file has one. */
  studentId: string;
  /** See `startTimesOf`. */
  startTimes: number[];
  /** Of the newest file. */
  saved: string;
  /** Newest first. Empty for a row of the class board. */
  files: { path: string; saved: string }[];
  /** The student's results, by the lesson's id; only lessons that were begun. */
  results: Record<string, Result>;
  /** Practice exams, newest first: "CKAD paper week-3: 71%", or "CKAD paper week-3: 71% (untimed)". */
  exams?: string[];
  /** The same exams, in the same order, as data. */
  examScores?: TitledExamScore[];
  /** Such as "unknown lesson course.probes (3 tasks passed)". */
  uncounted: string[];
}

const label = (untrusted: string) => printable(untrusted.slice(0, maxLabelLength));

/** When each lesson with a passed task was begun, which identifies the author of a file without an ID. */
export const startTimesOf = ({ lessons }: ProgressFile): number[] =>
  lessons.flatMap(({ work }) => (work.passed.length > 0 && work.began > 0 ? work.began : []));

/** The first answer to each question of the lesson, unless the question has no such choice. */
function firstAnswers({ answers }: Work, { questions = [] }: LessonSummary): Map<string, Answer> {
  const valid = new Map<string, Answer>();
  for (const question of questions) {
    const given = answerKeys(answers, question).flatMap((key) => answers[key] ?? []);
    const [first] = given.sort(byTime);
    const indexes = [first?.value ?? []].flat();
    if (first && indexes.length > 0 && indexes.every((index) => question.choices[index]))
      valid.set(question.id, first.value);
  }
  return valid;
}

function resultOf(work: Work, lesson: LessonSummary): Result {
  const tasks = requiredTasks(lesson, work);
  const done = tasks.filter((task) => work.passed.includes(task));
  const minutes = Math.round((work.ended - work.began) / 60_000);
  const answers = firstAnswers(work, lesson);
  return {
    passed: done.length,
    tasks: tasks.length,
    helped: done.filter((task) => work.helped.includes(task)).length,
    minutes: work.began ? Math.max(0, minutes) : 0,
    ...(answers.size > 0 && { answers: Object.fromEntries(answers) }),
  };
}

/** The tasks and answers that come from another edition of the lesson. */
function uncountedIn(work: Work, lesson: LessonSummary): string[] {
  const tasks = work.passed.filter((task) => !lesson.tasks.flat().includes(task));
  const valid = firstAnswers(work, lesson);
  const read = (lesson.questions ?? []).filter(({ id }) => valid.has(id));
  const readKeys = read.flatMap((question) => answerKeys(work.answers, question));
  const answers = Object.keys(work.answers).filter((key) => !readKeys.includes(key));
  const parts: string[] = [];
  if (tasks.length > 0) parts.push(pluralize(tasks.length, 'unknown task'));
  if (answers.length > 0) parts.push(pluralize(answers.length, 'unknown answer'));
  return parts.length > 0 ? [`${parts.join(' and ')} of ${lesson.title}`] : [];
}

/** By the teacher's lesson, or by the name of a lesson that the teacher lacks. */
function mergeLessons(files: readonly ProgressFile[], lessons: readonly LessonSummary[]) {
  const known = new Map<LessonSummary, Work>();
  const unknown = new Map<string, Work>();
  const add = <Key>(merged: Map<Key, Work>, key: Key, work: Work) =>
    merged.set(key, mergeWork(merged.get(key) ?? noWork, work));
  for (const file of files) {
    const local = localLessons(file.lessons, lessons);
    for (const entry of file.lessons) {
      const lesson = local.get(entry);
      if (lesson) add(known, lesson, entry.work);
      else add(unknown, entry.title ?? currentId(entry.key), entry.work);
    }
  }
  return { known, unknown };
}

/** Results have no IDs, so equal ones in one file are separate attempts, and equal ones in two files are not. */
function mergeExams(newestFirst: readonly ProgressFile[]): ExamScore[] {
  const merged = new Map<string, ExamScore>();
  for (const { exams } of newestFirst) {
    const attempts = new Map<string, number>();
    for (const exam of exams) {
      const content = JSON.stringify(exam);
      const attempt = (attempts.get(content) ?? 0) + 1;
      attempts.set(content, attempt);
      merged.set(`${content} ${attempt}`, exam);
    }
  }
  return [...merged.values()];
}

function describeExam({ title, score, extraTime }: TitledExamScore): string {
  const timing = extraTime ? ` (${extraTimeLabel(extraTime)})` : '';
  return `${title}: ${score}%${timing}`;
}

const savedAt = ({ saved }: ProgressFile) => Date.parse(saved) || 0;

/** A total order. */
export const newestFirst = (a: ProgressFile, b: ProgressFile): number =>
  savedAt(b) - savedAt(a) || JSON.stringify(a).localeCompare(JSON.stringify(b));

/** Merges the files of one student. There is at least one. */
export function studentOf(ownFiles: readonly ProgressFile[], lessons: readonly LessonSummary[]): Student {
  const files = ownFiles.toSorted(newestFirst);
  const { known, unknown } = mergeLessons(files, lessons);
  const uncounted = [
    ...[...unknown].map(
      ([name, { passed }]) => `unknown lesson ${label(name)} (${pluralize(passed.length, 'task')} passed)`,
    ),
    ...[...known].flatMap(([lesson, work]) => uncountedIn(work, lesson)),
  ];

  const examScores: TitledExamScore[] = [];
  for (const exam of mergeExams(files)) {
    const id = parsePaperId(exam.paper);
    if (id) examScores.push({ ...exam, title: paperTitle(id) });
    else uncounted.push(`unknown paper ${label(exam.paper)} (${exam.score}%)`);
  }
  const damaged = files.reduce((sum, file) => sum + file.damaged, 0);
  if (damaged > 0) uncounted.push(pluralize(damaged, 'damaged entry', 'damaged entries'));

  const { name, saved } = files[0]!;
  return {
    name,
    studentId: files.find(({ studentId }) => studentId)?.studentId ?? '',
    startTimes: [...new Set(files.flatMap(startTimesOf))],
    saved,
    files: files.flatMap(({ path, saved }) => (path ? { path, saved } : [])),
    results: Object.fromEntries([...known].map(([lesson, work]) => [lesson.id, resultOf(work, lesson)])),
    ...(examScores.length > 0 && { exams: examScores.map(describeExam), examScores }),
    uncounted,
  };
}

/** Reads a single file. Throws if it is not a progress file. */
export const readStudent = (file: string | Uint8Array, lessons: readonly LessonSummary[]): Student =>
  studentOf([parseProgress(file)], lessons);
