import { expect, test } from 'vitest';
import { matches } from './course.ts';
import type { LessonSummary } from './render/view.ts';

const lesson = (id: string, part: string): LessonSummary => ({
  id,
  title: `Title of ${id}`,
  summary: 'About Probes.',
  minutes: 10,
  part,
  after: [],
  goals: ['restart what hangs'],
  paths: [],
  terms: [],
  tasks: [],
});

test('a search matches all its words, in any field', () => {
  const one = lesson('01', 'Network');
  expect(matches(one, '')).toBe(true);
  expect(matches(one, 'probes HANGS network')).toBe(true);
  expect(matches(one, 'probes etcd')).toBe(false);
});
