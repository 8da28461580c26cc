// The layouts of progress.csv in 0.5 and 0.6, for the gradebooks that were built on them. Their columns follow the
// lessons' titles, tasks, questions and order, so lessons-*.json record these as they were released. Never edit them.

import { version } from '../../../lib/version.ts';
import type { LessonSummary } from '../../render/view.ts';
import { versionHeader } from '../csv.ts';
import type { Student } from '../progress-file.ts';
import {
  type ClassLessons,
  type Column,
  describeAnswer,
  examsColumn,
  isImported,
  type Question,
  studentColumns,
} from './column.ts';
import lessonsOf05 from './lessons-0.5.json';
import lessonsOf06 from './lessons-0.6.json';

export type ReleasedLayout = '0.5' | '0.6';

interface RecordedLesson {
  id: string;
  title: string;
  tasks: string[];
  /** The text of each question by its ID. */
  questions: Record<string, string | undefined>;
}

interface Lesson extends Omit<RecordedLesson, 'questions'> {
  questions: readonly Question[];
}

const recordedLessons: Record<ReleasedLayout, RecordedLesson[]> = { '0.5': lessonsOf05, '0.6': lessonsOf06 };

/** Without a record, the lesson is a teacher's, or one that a teacher has added to their course since. */
function asReleased(lesson: LessonSummary, record: RecordedLesson | undefined): Lesson {
  const { id, title, tasks, questions = [] } = lesson;
  if (!record) return { id, title, tasks: tasks.flat(), questions };
  const released = Object.entries(record.questions).flatMap(([key, ask = '']) => {
    const question = questions.find((each) => each.id === key);
    return question ? { ...question, ask } : [];
  });
  return { ...record, questions: released };
}

function releasedLessons(layout: ReleasedLayout, { lessons, isBundledCourse }: ClassLessons): Lesson[] {
  const records = recordedLessons[layout];
  const bundled = records.flatMap(({ id }) => lessons.find((lesson) => lesson.id === id) ?? []);
  const listed = isBundledCourse ? [...bundled, ...lessons.filter(isImported)] : lessons;
  return listed.map((lesson) => {
    const record = records.find(({ id }) => id === lesson.id);
    return asReleased(lesson, record);
  });
}

/** Counts only the tasks that the release had. Undefined if the student has not begun the lesson. */
function countTasks({ results }: Student, { id, tasks }: Lesson) {
  const result = results[id];
  if (!result) return undefined;
  const states = Object.entries(result.states).flatMap(([task, state]) => (tasks.includes(task) ? state : []));
  return {
    required: states.length,
    passed: states.filter((state) => state !== 'open').length,
    shown: states.filter((state) => state === 'shown').length,
  };
}

const taskColumns = (lesson: Lesson): Column[] => [
  { header: `${lesson.title} (of ${lesson.tasks.length})`, cell: (student) => countTasks(student, lesson)?.passed },
  { header: `${lesson.title}: shown`, cell: (student) => countTasks(student, lesson)?.shown },
  { header: `${lesson.title}: minutes`, cell: ({ results }) => results[lesson.id]?.minutes },
];

const questionColumns = ({ id, title, questions }: Lesson): Column[] =>
  questions.map((question) => ({
    header: `${title}: ${question.ask}`,
    cell: (student) => describeAnswer(student, id, question),
  }));

/** The totals in the headers include tasks that were added after a student began. */
function ownTotalsColumn(lessons: readonly Lesson[]): Column {
  function ownTotal(student: Student, lesson: Lesson): string[] {
    const count = countTasks(student, lesson);
    if (!count || count.required === lesson.tasks.length) return [];
    return [`${lesson.title}: ${count.passed} of ${count.required}`];
  }
  return {
    header: 'Begun before tasks were added',
    cell: (student) => lessons.flatMap((lesson) => ownTotal(student, lesson)).join('; '),
  };
}

/** As in those releases, a lesson or question has columns only if a student has begun or answered it. */
export function releasedColumns(layout: ReleasedLayout, lessons: ClassLessons, students: readonly Student[]): Column[] {
  const begun = releasedLessons(layout, lessons).filter(({ id }) => students.some(({ results }) => results[id]));
  const optional = [examsColumn, ...begun.flatMap(questionColumns)];
  if (layout === '0.6') optional.push(ownTotalsColumn(begun));
  return [
    ...studentColumns,
    ...begun.flatMap(taskColumns),
    ...optional.filter((column) => students.some(column.cell)),
    { header: versionHeader, cell: () => version },
  ];
}
