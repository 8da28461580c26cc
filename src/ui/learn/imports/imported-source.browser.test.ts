import { mount, unmount } from 'svelte';
import { expect, onTestFinished, test } from 'vitest';
import { splitLessons } from '../../../cluster/learner/imported-lesson.ts';
import type { LessonSession } from '../session/session.svelte.ts';
import ImportedSource from './ImportedSource.svelte';

test('a source is named while its lessons load', async () => {
  const records = splitLessons({ 'lab/lesson.md': 'title: Pods' }, 'week1.zip');
  let finish = () => {};
  const parsed = new Promise((resolve) => (finish = () => resolve({ lessons: [], errors: [] })));
  const session = { imports: { from: () => records }, catalog: { read: () => parsed } } as unknown as LessonSession;
  const target = document.createElement('div');
  const component = mount(ImportedSource, { target, props: { session, source: 'week1.zip', onremove: () => {} } });
  onTestFinished(() => unmount(component));
  expect(target.textContent).toContain('Loading 1 lesson from week1.zip…');
  finish();
  await expect.poll(() => target.textContent).toContain('Pods');
  expect(target.textContent).not.toContain('Loading');
});
