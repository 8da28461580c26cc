import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { learnerSettings } from '../../../cluster/storage/learner/settings.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import type { PathName } from '../../../lessons/format/format.ts';
import { lessonsOn, withExamPaths } from '../../../lessons/paths.ts';
import type { LessonSummary } from '../../../lessons/render/view.ts';
import { recordIn } from '../../../lessons/sandboxes/stored.ts';
import { currentPath, keepCorePath, storePath, whatFollows } from './learning-path.ts';

const lesson = (id: string, ...paths: PathName[]) =>
  ({ id, paths: withExamPaths(paths), tasks: [['task']] }) as unknown as LessonSummary;
const course = [lesson('a', 'core'), lesson('b', 'cka'), lesson('c', 'core', 'ckad'), lesson('d', 'exam')];
const complete = (id: string) => recordIn('drydock', { id }).pass(['task']);

beforeEach(() => void stubBrowser());
afterEach(() => void vi.unstubAllGlobals());

test('a learner is on the core path until they work on another lesson or choose', () => {
  complete('a');
  expect(currentPath(course)).toBe('core');
  complete('b');
  expect(currentPath(course)).toBeUndefined();
  storePath('core');
  expect(currentPath(course)).toBe('core');
  storePath(undefined);
  expect(currentPath(course)).toBeUndefined();
});

test('a learner who has completed a core lesson stays on the path after trying another', () => {
  complete('a');
  keepCorePath(course);
  complete('b');
  expect(currentPath(course)).toBe('core');
});

test('a course without the chosen path is shown whole', () => {
  expect(currentPath([lesson('b', 'cka')])).toBeUndefined();
  storePath('lab');
  expect(currentPath(course)).toBeUndefined();
});

test('the path exam stands for both exams, in stored choices and in front matter', () => {
  learnerSettings.set('lesson-path', 'exam');
  const ids = (path: PathName | undefined) => lessonsOn(path, course).map(({ id }) => id);
  expect(ids(currentPath(course))).toEqual(['b', 'c', 'd']);
  expect(ids('cka')).toEqual(['b', 'd']);
});

test('a short path leads to its next lesson, then to one that was skipped, and then ends', () => {
  expect(whatFollows('a', course).next?.id).toBe('c');
  complete('c');
  expect(whatFollows('c', course).next?.id).toBe('a');
  complete('a');
  expect(whatFollows('c', course)).toEqual({ endOf: 'core' });
});

test('after a lesson that is on no chosen path, the next one of the course follows', () => {
  storePath('core');
  complete('c');
  expect(whatFollows('b', course).next?.id).toBe('d');
});
