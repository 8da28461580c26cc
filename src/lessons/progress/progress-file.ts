// Writes and reads the progress files that students hand in. They are untrusted: only well-typed values are read.

import { decodeUnicode } from '../../base/lib/encoding/unicode.ts';
import { isObject } from '../../base/lib/is-object.ts';
import { fieldsOf } from '../../cluster/learner/fields.ts';
import { sourceTag } from '../../cluster/learner/imported-id.ts';
import type { Work } from '../../cluster/learner/work.ts';
import { readReport, reportOf, type WorkReport } from '../../cluster/learner/work-report.ts';
import { printable } from '../assignment-grading/outcome.ts';
import { type ExtraTime, readExtraTime } from '../exams/extra-time.ts';
import type { LessonSummary } from '../render/view.ts';
import { storageId } from './former-ids.ts';

const maxFileBytes = 1_000_000;
const maxLengths = { name: 80, student: 16, saved: 40 };

/** The result of a practice exam. `score` is in percent. */
export interface ExamScore {
  paper: string;
  score: number;
  /** Missing for standard time, and in files of earlier releases. */
  extraTime?: ExtraTime;
}

interface FileContent {
  drydock: 'progress';
  name: string;
  /** The learner's ID. In files of earlier releases it is the browser's, or missing. */
  student: string;
  /** ISO 8601. */
  saved: string;
  /** Newest first. */
  exams?: readonly ExamScore[];
  lessons: Record<string, WorkReport>;
}

export interface LessonEntry {
  /** The lesson's ID in the student's browser. */
  key: string;
  work: Work;
  /** Of an imported lesson, except in files of earlier releases. `source` is a tag. */
  title: string | undefined;
  source: string | undefined;
}

export interface ProgressFile {
  /** '' for a row of the class board. */
  path: string;
  name: string;
  /** '' if the file has none. */
  studentId: string;
  saved: string;
  lessons: LessonEntry[];
  /** Newest first. */
  exams: ExamScore[];
  /** How many lessons and exam results could not be read. */
  damaged: number;
}

const hasBegun = ({ began, passed, answers }: Work) =>
  began > 0 || passed.length > 0 || Object.keys(answers).length > 0;

/** The file's text. */
export function writeProgress(
  name: string,
  saved: Date,
  lessons: readonly LessonSummary[],
  workOf: (id: string, source?: string) => Work,
  student = '',
  exams: readonly ExamScore[] = [],
): string {
  const begunLessons: FileContent['lessons'] = {};
  for (const { id, source, title } of lessons) {
    const work = workOf(id, source);
    const origin = source ? { source: sourceTag(source), title } : {};
    if (hasBegun(work)) begunLessons[storageId(id)] = { ...reportOf(work), ...origin };
  }

  const content: FileContent = {
    drydock: 'progress',
    name,
    student,
    saved: saved.toISOString(),
    ...(exams.length > 0 && { exams }),
    lessons: begunLessons,
  };
  // not indented, so that a whole course fits in a row of the live board
  return `${JSON.stringify(content)}\n`;
}

const optionalText = (value: unknown) => (typeof value === 'string' ? value : undefined);

function readLesson([key, entry]: [string, unknown]): LessonEntry | undefined {
  if (!isObject(entry) || !Array.isArray(entry['passed'] ?? [])) return undefined;
  return { key, work: readReport(entry), title: optionalText(entry['title']), source: optionalText(entry['source']) };
}

function readExam(entry: unknown): ExamScore | undefined {
  const { paper, score, extraTime: storedExtraTime } = fieldsOf(entry);
  if (typeof paper !== 'string' || typeof score !== 'number') return undefined;
  const extraTime = readExtraTime(storedExtraTime);
  return { paper, score: Math.round(score), ...(extraTime && { extraTime }) };
}

/** Throws if it is not a progress file. The error's message continues a sentence that begins with the file's name. */
export function parseProgress(file: string | Uint8Array, path = ''): ProgressFile {
  const json = typeof file === 'string' ? file : decodeUnicode(file);
  if (json === undefined) throw new Error('is not a progress file: it is not UTF-8');
  let parsed: unknown;
  try {
    parsed = JSON.parse(json);
  } catch {
    throw new Error('is not a progress file: it is not valid JSON');
  }
  const content = fieldsOf(parsed);
  if (content['drydock'] === 'submission') throw new Error('is a submission. Open it under “Grade submissions”');
  if (content['drydock'] !== 'progress' || !isObject(content['lessons'])) throw new Error('is not a progress file');

  const field = (key: keyof typeof maxLengths) =>
    printable(optionalText(content[key]) ?? '')
      .trim()
      .normalize()
      .slice(0, maxLengths[key]);
  const lessons = Object.entries(content['lessons']).map(readLesson);
  const exams = [content['exams'] ?? []].flat().map(readExam);
  return {
    path: printable(path),
    name: field('name') || 'Unnamed',
    studentId: field('student'),
    saved: field('saved'),
    lessons: lessons.filter((each) => each !== undefined),
    exams: exams.filter((each) => each !== undefined),
    damaged: [...lessons, ...exams].filter((each) => each === undefined).length,
  };
}

const otherKinds = new Map([
  ['sandbox', 'a sandbox file'],
  ['backup', 'a backup'],
  ['zip', 'a ZIP archive'],
]);

/** Like `parseProgress`, but the error names the kind of file that was handed in instead. */
export async function readProgressFile(path: string, file: Blob): Promise<ProgressFile> {
  try {
    if (file.size > maxFileBytes)
      throw new Error(`was not read: a progress file has at most ${maxFileBytes / 1_000_000} MB`);
    return parseProgress(new Uint8Array(await file.arrayBuffer()), path);
  } catch (error) {
    const kind = otherKinds.get(path.split('.').at(-1)!.toLowerCase());
    throw kind ? new Error(`is ${kind}, not a progress file from “Hand in my progress”`) : error;
  }
}
