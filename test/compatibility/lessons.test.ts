// Links, prerequisites and progress of the released course keep working. released-lessons.json lists, for each step,
// its task IDs and its questions as "block index:choices", with x for a correct choice.

import { expect, test } from 'vitest';
import { lessonCatalog, loadLesson } from '../../src/lessons/index.ts';
import { currentId } from '../../src/lessons/progress/former-ids.ts';
import { readStudent, writeProgress } from '../../src/lessons/progress/progress-file.ts';
import { progressKey, readProgress, viewLesson } from '../../src/lessons/render/view.ts';
import released from './released-lessons.json';

const plain = { block: (text: string) => text, inline: (text: string) => text };
const tasksOf = (step: string) => step.split(' ').filter((word) => word && !word.includes(':'));
const questionsOf = (step: string) =>
  [...step.matchAll(/(\d+):([-x]+)/g)].map(([, block, key = '']) => ({ block, key }));

test.each(Object.entries(released))('stored progress of %s', async (id, steps) => {
  const { lesson } = await loadLesson(id);
  expect(progressKey(lesson.id)).toBe(`lesson/${id}`);
  const answers = Object.fromEntries(
    steps.flatMap((step, at) => questionsOf(step).map(({ block, key }) => [`${at + 1}.${block}`, key.indexOf('x')])),
  );
  const view = viewLesson(lesson, readProgress({ started: true, passed: steps.flatMap(tasksOf), answers }), plain);
  for (const [at, { tasks, blocks }] of view.steps.entries()) {
    const step = steps[at] ?? '';
    expect(tasks.map((task) => [task.id, task.state])).toEqual(tasksOf(step).map((task) => [task, 'passed']));
    const answered = blocks
      .flatMap((block) => ('question' in block && block.question.chosen !== undefined ? [block.question] : []))
      .map(({ choices, chosen }) => [choices.map(({ right }) => (right ? 'x' : '-')).join(''), chosen]);
    expect(answered).toEqual(questionsOf(step).map(({ key }) => [key, key.indexOf('x')]));
  }
  expect(view.steps.length).toBeGreaterThanOrEqual(steps.length);
});

test('progress files are read and written with the released IDs', () => {
  const lessons = Object.fromEntries(
    Object.entries(released).map(([id, steps]) => [
      id,
      { passed: steps.flatMap(tasksOf), helped: [], began: 0, ended: 0 },
    ]),
  );
  const course = lessonCatalog.list();
  const { results } = readStudent(JSON.stringify({ drydock: 'progress', name: 'A', saved: '', lessons }), course);
  const finished = Object.entries(results).filter(([, { passed, tasks }]) => passed === tasks);
  expect(finished.map(([id]) => id).sort()).toEqual(Object.keys(released).map(currentId).sort());

  const written = writeProgress('A', new Date(0), course, (id) => readProgress({ started: id === 'probes' }));
  expect(Object.keys(JSON.parse(written).lessons)).toEqual(['17-are-you-well']);
});

test("a teacher's lesson may name a released lesson and part", () => {
  const text = '---\ntitle: T\nsummary: S\nminutes: 1\npart: Network\nafter: [12-three-stations]\n---\n## Step\n';
  const { lessons } = lessonCatalog.read({ 'own/lesson.md': text });
  expect(lessons).toMatchObject([{ part: 'Networking', after: ['pod-networking'] }]);
});
