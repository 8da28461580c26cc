import { expect, test } from 'vitest';
import { bank } from '../../src/lessons/exams/bank.ts';
import { lessonIds, lessonText } from '../../src/lessons/library.ts';
import { buildLessonIndex } from './lesson-index.ts';

test('agrees with the lesson parser', () => {
  expect(buildLessonIndex()).toEqual({
    lessons: Object.fromEntries(lessonIds().map((id) => [id, lessonText(id).after])),
    examTasks: Object.fromEntries(bank.map(({ id, domains }) => [id, Object.keys(domains)])),
  });
});
