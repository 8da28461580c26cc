import { expect, test } from 'vitest';
import { assignments } from '../../../src/experiments/assignments/registry.ts';
import { lessonCatalog } from '../../../src/lessons/index.ts';

test('each assignment has a lesson whose tasks are its stages, at most one to a step', async () => {
  const lessons = (await lessonCatalog.list()).filter(({ assignment }) => assignment);
  const tasks = lessons.map(({ assignment, tasks }) => [assignment, tasks.filter((step) => step.length > 0)]);
  const stages = [...assignments].map(([id, { stages }]) => [id, stages.map((stage) => [stage.id])]);
  expect(Object.fromEntries(tasks)).toEqual(Object.fromEntries(stages));
});
