import { expect, test } from 'vitest';
import { bank } from '../../src/lessons/exams/bank.ts';
import { lessonIds, lessonText } from '../../src/lessons/library.ts';
import { buildLessonIndex } from './lesson-index.ts';

test('agrees with the lesson parser', () => {
  expect(buildLessonIndex()).toEqual({
    lessons: lessonIds()
      .toSorted()
      .map((id) => ({ id, after: lessonText(id).after })),
    examTasks: bank.map(({ id, domains }) => ({ id, domains })).sort((a, b) => (a.id < b.id ? -1 : 1)),
  });
});
