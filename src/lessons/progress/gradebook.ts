// progress.csv: a class's progress as a table for a spreadsheet. Its columns depend only on the lessons' IDs and order,
// and not on what students have done.

import { version } from '../../base/lib/version.ts';
import type { LessonSummary } from '../render/view.ts';
import { isCorrect } from './answers.ts';
import { type ClassStudent, warningsOf } from './class-list.ts';
import { type Cell, formatCsv, versionHeader } from './csv.ts';
import type { Student } from './student.ts';

interface Column {
  header: string;
  /** Undefined leaves the cell empty. */
  cell(student: ClassStudent): Cell | undefined;
}

const studentColumns: Column[] = [
  { header: 'Name', cell: ({ name }) => name },
  { header: 'Saved', cell: ({ saved }) => saved },
  { header: 'Student ID', cell: ({ studentId }) => studentId },
  { header: versionHeader, cell: () => version },
  { header: 'Practice exams', cell: ({ exams }) => exams?.join('; ') },
];

const lastColumns: Column[] = [
  { header: 'Files', cell: ({ files }) => files.map(({ path }) => path).join(' | ') },
  { header: 'Warnings', cell: (student) => warningsOf(student).join(' ') },
];

/** The questions that the student has answered. Undefined if they have not begun the lesson. */
function answersOf({ results }: Student, { id, questions = [] }: LessonSummary) {
  if (!results[id]) return undefined;
  const { answers = {} } = results[id];
  return questions.flatMap(({ id, ask, choices }) => {
    const answer = answers[id];
    if (answer === undefined) return [];
    const taken = choices.filter((_, index) => [answer].flat().includes(index));
    const isRight = isCorrect(choices, answer);
    const result = isRight ? 'Correct' : `Wrong: ${taken.map(({ text }) => text).join(' / ')}`;
    return { isRight, text: `${ask} ${result}` };
  });
}

function lessonColumns(lesson: LessonSummary): Column[] {
  const { id } = lesson;
  const rightAnswers = (student: Student) => answersOf(student, lesson)?.filter(({ isRight }) => isRight);
  const answerTexts = (student: Student) => answersOf(student, lesson)?.map(({ text }) => text);
  return [
    { header: `${id}: passed`, cell: ({ results }) => results[id]?.passed },
    { header: `${id}: tasks`, cell: ({ results }) => results[id]?.tasks },
    { header: `${id}: shown`, cell: ({ results }) => results[id]?.helped },
    { header: `${id}: minutes`, cell: ({ results }) => results[id]?.minutes },
    { header: `${id}: right answers`, cell: (student) => rightAnswers(student)?.length },
    { header: `${id}: answers`, cell: (student) => answerTexts(student)?.join(' | ') },
  ];
}

/** `lessons` are the course's in teaching order, then the imported ones. */
export function progressCsv(students: readonly ClassStudent[], lessons: readonly LessonSummary[]): string {
  const columns = [...studentColumns, ...lessons.flatMap(lessonColumns), ...lastColumns];
  const rows = students.map((student) => columns.map((column) => column.cell(student) ?? ''));
  return formatCsv([columns.map(({ header }) => header), ...rows]);
}
