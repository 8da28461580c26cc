import { expect, test } from 'vitest';
import { arrange, matches, nextLesson } from './course.ts';
import type { LessonSummary } from './render/view.ts';

const lesson = (id: string, part: string, after: string[] = []): LessonSummary => ({
  id,
  title: `Title of ${id}`,
  summary: 'About Probes.',
  minutes: 10,
  part,
  after,
  goals: ['restart what hangs'],
  paths: [],
  terms: [],
  tasks: [],
});

test('parts are in course order, and lessons follow their predecessors', () => {
  const lessons = [
    lesson('01', 'Workloads', ['07']),
    lesson('02', 'Workloads', ['01']),
    lesson('03', 'Our own'),
    lesson('04', 'Fundamentals', ['05']),
    lesson('05', 'Fundamentals', ['04', '99']),
    lesson('07', 'Workloads'),
  ];
  expect(arrange(lessons).map(({ name, lessons: own }) => [name, own.map(({ id }) => id)])).toEqual([
    ['Fundamentals', ['05', '04']],
    ['Workloads', ['07', '01', '02']],
    ['Our own', ['03']],
  ]);
});

test('a search matches all its words, in any field', () => {
  const one = lesson('01', 'Network');
  expect(matches(one, '')).toBe(true);
  expect(matches(one, 'probes HANGS network')).toBe(true);
  expect(matches(one, 'probes etcd')).toBe(false);
});

test('the next lesson has no unfinished prerequisite', () => {
  const lessons = [lesson('01', 'Workloads'), lesson('09', 'Fundamentals', ['01']), lesson('11', 'Network', ['09'])];
  const after = (...done: string[]) => nextLesson(lessons, ({ id }) => done.includes(id))?.id;
  expect([after(), after('01'), after('01', '09'), after('01', '09', '11')]).toEqual(['01', '09', '11', undefined]);
});
