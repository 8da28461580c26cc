import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { lessonProgress } from '../../../cluster/storage/learner/progress.ts';
import { currentSandbox } from '../../../cluster/storage/sandboxes/list.ts';
import { stubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { addEntry } from '../../../cluster/storage/testing/entries.ts';
import { oldProgress } from '../../../cluster/storage/testing/old-progress.ts';
import { progressKey } from '../../../lessons/progress/record.ts';
import type { LessonSummary } from '../../../lessons/render/view.ts';
import { resumeLesson } from './resume.ts';

const lessons = ['a', 'b', 'c'].map((id) => ({ id, tasks: [['x'], ['y'], []] }) as unknown as LessonSummary);
const resume = (open = '') => resumeLesson(lessons, open, lessons);
const work = (id: string, progress: object) =>
  lessonProgress.add(progressKey(id), oldProgress({ started: true, sandbox: currentSandbox.id, ...progress }));

beforeEach(() => void stubBrowser());
afterEach(() => void vi.unstubAllGlobals());

test('prefers the open lesson, then the one that was last opened or worked on', () => {
  work('a', { began: 2, sandbox: 'sandbox-a' });
  work('b', { began: 1, ended: 3, step: 1, passed: ['x'] });
  expect(resume()).toMatchObject({ id: 'b', detail: 'Step 2 of 3 · 1 of 2 tasks passed' });
  addEntry('sandbox-a', { title: 'A', owner: 'a@course', created: 2, opened: 4 });
  expect([resume()?.id, resume('c')?.id]).toEqual(['a', 'c']);
  work('c', { began: 5, sandbox: 'other' });
  expect(resume()?.id).toBe('c');
});

test('offers the first lesson, the one after a completed lesson, and then skipped ones', () => {
  const passed = ['x', 'y'];
  expect(resume()).toMatchObject({ kind: 'first', id: 'a' });
  work('b', { ended: 1, passed });
  expect(resume('b')).toMatchObject({ kind: 'next', id: 'c' });
  work('c', { ended: 2, passed });
  expect(resume()).toMatchObject({ kind: 'next', id: 'a' });
  work('a', { ended: 3, passed });
  expect(resume()).toBeUndefined();
});

test('continues a begun lesson after a look at a completed one', () => {
  work('a', { ended: 1, passed: ['x', 'y'] });
  work('b', { began: 2, step: 1, passed: ['x'] });
  expect(resume('a')).toMatchObject({ kind: 'lesson', id: 'b', detail: 'Step 2 of 3 · 1 of 2 tasks passed' });
});

test('offers an introduction only until a later lesson has progress', () => {
  const course = ['first-application', 'yaml-basics', 'a'].map((id) => ({
    ...lessons[0]!,
    id,
    isIntroduction: id !== 'a',
  }));
  const next = () => resumeLesson(course, '', course)?.id;
  expect(next()).toBe('first-application');
  work('yaml-basics', { began: 1, passed: ['x'] });
  work('a', { ended: 2, passed: ['x', 'y'] });
  expect(next()).toBeUndefined();
});

test('a revised lesson stays completed, and its new recap questions are offered beside the next lesson', () => {
  const steps = [0, 2, 1].map((stored) => ({ name: '', stored }));
  const revised = { ...lessons[0], added: { y: 2 }, steps, questions: [{ id: '2+2.0', step: 2 }] };
  const course = [revised as unknown as LessonSummary, lessons[1]!];
  const target = (progress: object) => {
    stubBrowser();
    work('a', { passed: ['x'], ...progress });
    return resumeLesson(course, '', course);
  };
  expect(target({})).toMatchObject({ kind: 'next', id: 'b', recap: revised });
  expect(target({ answers: { '2+2.0': 0 } })).not.toHaveProperty('recap');
  expect(target({ revision: 2, step: 2 })?.detail).toBe('Step 2 of 3 · 1 of 2 tasks passed');
});

test('an imported lesson does not replace an introduction', () => {
  const course = [
    { ...lessons[0]!, id: 'first-application', isIntroduction: true },
    { ...lessons[0]!, id: '~lab' },
  ];
  work('~lab', { passed: ['x', 'y'] });
  expect(resumeLesson(course, '', course)?.id).toBe('first-application');
});

test('a lesson for beginners in a teacher’s course is not skipped', () => {
  const course = ['yaml-basics', 'a'].map((id) => ({ ...lessons[0]!, id }));
  work('a', { passed: ['x', 'y'] });
  expect(resumeLesson(course, '', course)?.id).toBe('yaml-basics');
});
