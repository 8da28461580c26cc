// What can be checked about every lesson without a cluster.

import { expect, test } from 'vitest';
import { lessonFolders, loadFolder } from '../../../scripts/lib/lesson-folders.ts';
import { lessonIds, loadLesson } from '../../../src/lessons/index.ts';
import { planScenarios } from '../../../src/lessons/verify/scenarios.ts';

test('the page bundles every lesson folder', async () => {
  expect(lessonIds()).toEqual(lessonFolders());
  expect(lessonIds()).toContain('first-deployment');
  for (const id of lessonIds()) {
    const { lesson } = await loadLesson(id);
    const { ways: _, wrong: __, ...shown } = (await loadFolder(id)).lesson;
    expect(lesson).toMatchObject(shown);
  }
});

test('editor file names are unique across lessons, which share a sandbox if an earlier release began them', async () => {
  const names = await Promise.all(lessonFolders().map(async (id) => (await loadFolder(id)).lesson.files));
  const all = names.flat().map(({ name }) => name);
  expect(all.filter((name, at) => all.indexOf(name) !== at)).toEqual([]);
});

test.each(lessonFolders())('%s has no errors or warnings', async (id) => {
  const { lesson, checks, warnings } = await loadFolder(id);
  expect([...warnings, ...planScenarios(lesson, checks).errors].map(({ message }) => message)).toEqual([]);
});
