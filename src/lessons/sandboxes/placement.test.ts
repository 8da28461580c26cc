import { afterEach, expect, test, vi } from 'vitest';
import { writeEntry } from '../../cluster/storage/sandboxes/list.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { placeLesson } from './placement.ts';

afterEach(() => void vi.unstubAllGlobals());

test('lessons with one folder name and cluster get a sandbox per source', () => {
  stubBrowser();
  const owner = '~lab@digest';
  writeEntry({ id: 'sandbox-1', owner, isolated: true, title: 'Lab', created: 0, opened: 0 });
  localStorage.setItem('sandbox-1/drydock/lesson-state/~lab/a.zip', '{"started":true}');
  const place = (id: string, source: string) =>
    placeLesson({ id, title: 'Lab', tasks: [] }, { owner }, { source, recall: () => undefined, keep() {} });
  expect(place('~lab~tag', 'a.zip')).toEqual({ kind: 'switch', id: 'sandbox-1' });
  expect(place('~lab', 'b.zip')).toEqual({ kind: 'create' });
});
