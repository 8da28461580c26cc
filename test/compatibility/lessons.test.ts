// Stored progress and imported lessons that refer to the bundled course open. Each released-lessons*.json lists, for
// each step of a release, its task IDs and its questions as "block index:choices", with x for a correct choice.

import { expect, test } from 'vitest';
import { readReport } from '../../src/cluster/learner/work-report.ts';
import { oldAttempt } from '../../src/cluster/storage/testing/old-progress.ts';
import { lessonCatalog, loadLesson } from '../../src/lessons/index.ts';
import { currentId } from '../../src/lessons/progress/former-ids.ts';
import { writeProgress } from '../../src/lessons/progress/progress-file.ts';
import { progressKey } from '../../src/lessons/progress/record.ts';
import { requiredTasks } from '../../src/lessons/progress/revisions.ts';
import { readStudent } from '../../src/lessons/progress/student.ts';
import { viewLesson } from '../../src/lessons/render/view.ts';
import released from './released-lessons.json' with { type: 'json' };
import renamed from './released-lessons-2.json' with { type: 'json' };

const course = await lessonCatalog.list();
const plain = { block: (text: string) => text, inline: (text: string) => text };
const tasksOf = (step: string) => step.split(' ').filter((word) => word && !word.includes(':'));
const questionsOf = (step: string) =>
  [...step.matchAll(/(\d+):([-x]+)/g)].map(([, block, key = '']) => ({ block, key }));

test.each([...Object.entries(released), ...Object.entries(renamed)])('stored progress of %s', async (id, steps) => {
  const { lesson } = await loadLesson(id);
  if (id in released) expect(progressKey(lesson.id)).toBe(id);
  const passed = steps.flatMap(tasksOf);
  for (const [at, step] of steps.entries()) {
    const open = (answers = {}) => viewLesson(lesson, oldAttempt({ step: at, passed, answers }), plain);
    const { step: index, steps: shown } = open();
    expect(lesson.steps[index]?.revision).toBeUndefined();
    const tasks = shown[index]?.tasks.filter(({ state }) => state === 'passed');
    expect(tasks?.map((task) => task.id)).toEqual(tasksOf(step));
    for (const [nth, { block, key }] of questionsOf(step).entries()) {
      const blocks = open({ [`${at + 1}.${block}`]: 0 }).steps[index]?.blocks ?? [];
      const questions = blocks.flatMap((each) =>
        'question' in each && !each.question.id.includes('+') ? [each.question] : [],
      );
      expect(questions.flatMap(({ chosen }, i) => (chosen === undefined ? [] : [i]))).toEqual([nth]);
      // wrong choices may be appended
      expect(questions[nth]?.choices.map(({ right }) => (right ? 'x' : '-')).join('')).toMatch(
        new RegExp(`^${key}-*$`),
      );
    }
  }
  const summary = course.filter((each) => each.id === lesson.id);
  expect(summary.flatMap((each) => requiredTasks(each, oldAttempt({ passed })))).toEqual(passed);
});

test('progress files are read and written with the released IDs', () => {
  const lessons = Object.fromEntries(
    Object.entries(released).map(([id, steps]) => [
      id,
      { passed: steps.flatMap(tasksOf), helped: [], began: 0, ended: 0 },
    ]),
  );
  const file = JSON.stringify({ drydock: 'progress', name: 'A', saved: '', lessons });
  const { results, uncounted } = readStudent(file, course);
  expect(uncounted).toEqual([]);
  const finished = Object.entries(results).filter(([, { passed, tasks }]) => passed === tasks);
  expect(finished.map(([id]) => id).sort()).toEqual(Object.keys(released).map(currentId).sort());

  const written = writeProgress('A', new Date(0), course, (id) => readReport({ began: id === 'probes' ? 1 : 0 }));
  expect(Object.keys(JSON.parse(written).lessons)).toEqual(['17-are-you-well']);
});

test("a teacher's lesson may name a released lesson and part", () => {
  const text = '---\ntitle: T\nsummary: S\nminutes: 1\npart: Network\nafter: [12-three-stations]\n---\n## Step\n';
  const { lessons } = lessonCatalog.read({ 'own/lesson.md': text });
  expect(lessons).toMatchObject([{ part: 'Networking', after: ['pod-networking'] }]);
});
