// The columns of progress.csv keep their names and positions, whatever happens to the bundled lessons.

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { lessonCatalog } from '../../src/lessons/index.ts';
import { type Layout, progressCsv } from '../../src/lessons/progress/gradebook/gradebook.ts';
import { readStudent } from '../../src/lessons/progress/progress-file.ts';
import type { LessonSummary } from '../../src/lessons/render/view.ts';
import columnOrder from './released-column-order.txt?raw';

const course = await lessonCatalog.list();
const lessonNamed = (id: string) => course.find((lesson) => lesson.id === id)!;
const { lessons: imported } = lessonCatalog.read({
  'own/lesson.md': '---\ntitle: Own\nsummary: S\nminutes: 1\n---\n## Step\n- [ ] `a` A\n  - check: Pod/a\n',
});

/** Has passed every task and answered every question of the lessons. */
function finisher(lessons: readonly LessonSummary[]) {
  const entries = lessons.map(({ id, tasks, questions = [] }) => {
    const answers = Object.fromEntries(questions.map((question) => [question.id, 0]));
    return [id, { passed: tasks.flat(), revision: 1000, answers }];
  });
  const exams = [{ paper: 'exam/ckad/week-3', score: 71 }];
  const file = { drydock: 'progress', name: 'Ada', exams, lessons: Object.fromEntries(entries) };
  return readStudent(JSON.stringify(file), lessons);
}

function linesOf(layout: Layout, lessons: readonly LessonSummary[], finished = lessons, isBundledCourse = true) {
  const [header = '', row = ''] = progressCsv([finisher(finished)], { lessons, isBundledCourse }, layout).split('\r\n');
  return { header, row };
}

const fixedHeader = (ids: string[]) =>
  [
    '\ufeffName,Saved,Student ID,Drydock version,Practice exams',
    ...ids.map((id) => `${id}: passed,${id}: tasks,${id}: shown,${id}: minutes,${id}: right answers,${id}: answers`),
  ].join(',');

/** What a later release might do: reword and extend every lesson, reverse the course, and add a lesson at its start. */
const revised: LessonSummary[] = [
  { ...lessonNamed('probes'), id: 'a-new-lesson' },
  ...course.toReversed().map(({ questions = [], ...lesson }) => ({
    ...lesson,
    title: `New ${lesson.title}`,
    tasks: [['new-task'], ...lesson.tasks],
    questions: questions.flatMap((each) => [
      { ...each, id: `9+9.${each.id}` },
      { ...each, ask: 'Reworded?' },
    ]),
  })),
];

test('the fixed columns are the released ones, whatever students have done', () => {
  const advice =
    'Append a new lesson to laterLessons in fixed-columns.ts and to released-column-order.txt. Change nothing else';
  const released = fixedHeader(columnOrder.trim().split(/\s+/));
  expect(linesOf('fixed', course).header.split(','), advice).toEqual(released.split(','));
  expect(linesOf('fixed', course, []).header).toBe(released);
  // Otherwise the new lesson would have its position only until the course is reordered.
  expect(linesOf('fixed', course.toReversed()).header, advice).toBe(released);
});

test('a later release only appends fixed columns, also after imported lessons', () => {
  const { header } = linesOf('fixed', [...course, ...imported]);
  expect(header).toContain('~own: passed');
  expect(linesOf('fixed', [...revised, ...imported]).header.slice(0, header.length)).toBe(header);
});

// The hashes are those of the header rows that the releases themselves wrote, with their line ends.
test.each([
  ['0.5', '7fe096fc322e397c8eafe56fa0a2245b60a04b6ca811d63765dd105cab7aa5a1'],
  ['0.6', '455a711fa58c8ba8eac5c8ebbe72cfaf5d4694510d3f11a5c3678afbe8a07e88'],
] as const)('the columns of %s are those that it wrote', (layout, hash) => {
  for (const lessons of [course, revised]) {
    const { header } = linesOf(layout, lessons);
    expect(createHash('sha256').update(`${header}\r\n`).digest('hex')).toBe(hash);
  }
});

test.each([
  ['0.5', 7],
  ['0.6', 9],
] as const)('the columns of %s count the %i tasks that first-deployment had', (layout, tasks) => {
  const { header, row } = linesOf(layout, course, [lessonNamed('first-deployment')]);
  expect(header).toMatch(new RegExp(`^\ufeffName,Saved,[^(]+\\(of ${tasks}\\)`));
  expect(row).toMatch(new RegExp(`^Ada,,${tasks},0,0,`));
});

test("a teacher's course keeps its own order, and the lessons that the release lacked", () => {
  const ids = ['rbac', 'kustomize', 'helm'];
  const lessons = ids.map((id) => ({ ...lessonNamed(id), questions: [] }));
  expect(linesOf('fixed', lessons, lessons, false).header).toBe(fixedHeader(ids));
  const totals = linesOf('0.5', lessons, lessons, false).header.match(/(?<=\(of )\d+/g);
  expect(totals).toEqual(['8', String(lessonNamed('kustomize').tasks.flat().length), '7']);
});
