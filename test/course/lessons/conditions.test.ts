// The bundled conditions name only kinds, fields and values that exist, also in the tasks that no scenario solves.

import { expect, test } from 'vitest';
import { lessonFolders, loadFolder, loadTaskFolder, taskFolders } from '../../../scripts/lib/lesson-folders.ts';
import { conditionErrors, sharedObjects } from '../../../src/cli/check/conditions.ts';
import { variationsOf } from '../../../src/lessons/exams/task.ts';

const shared = await sharedObjects({ source: undefined });

test.each(lessonFolders())('the lesson %s', async (id) => {
  const isExam = false;
  expect([...conditionErrors((await loadFolder(id)).lesson, shared, isExam)]).toEqual([]);
});

test.each(taskFolders())('the exam task %s', async (id) => {
  const isExam = true;
  for (const { lesson } of variationsOf(await loadTaskFolder(id))) {
    expect([...conditionErrors(lesson, shared, isExam)]).toEqual([]);
  }
});
