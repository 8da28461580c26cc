// What the layouts of progress.csv share.

import type { LessonSummary } from '../../render/view.ts';
import { isCorrect } from '../answers.ts';
import type { Cell } from '../csv.ts';
import type { Student } from '../progress-file.ts';

export interface Column {
  header: string;
  /** Undefined leaves the cell empty. */
  cell(student: Student): Cell | undefined;
}

/** The lessons that a teacher's page knows. */
export interface ClassLessons {
  /** The course's lessons in teaching order, then the imported ones. */
  lessons: readonly LessonSummary[];
  /** Whether the course is Drydock's own, whose contents and order change between releases. */
  isBundledCourse: boolean;
}

export type Question = NonNullable<LessonSummary['questions']>[number];

export const isImported = ({ id }: LessonSummary): boolean => id.startsWith('~');

export const studentColumns: Column[] = [
  { header: 'Name', cell: ({ name }) => name },
  { header: 'Saved', cell: ({ saved }) => saved },
];

export const examsColumn: Column = { header: 'Practice exams', cell: ({ exams }) => exams?.join('; ') };

/** "Correct", or "Wrong: " and the choices taken. Undefined if the student has not answered. */
export function describeAnswer({ results }: Student, lessonId: string, { id, choices }: Question): string | undefined {
  const answer = results[lessonId]?.answers?.[id];
  if (answer === undefined) return undefined;
  const taken = choices.filter((_, index) => [answer].flat().includes(index));
  return isCorrect(choices, answer) ? 'Correct' : `Wrong: ${taken.map(({ text }) => text).join(' / ')}`;
}
