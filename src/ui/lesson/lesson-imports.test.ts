import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { progressKey } from '../../lessons/render/view.ts';
import { readStored, writeStored } from '../state/local-storage.ts';
import type { LessonCatalog } from './catalog.ts';
import { LessonImports } from './lesson-imports.svelte.ts';

const stored = new Map<string, string>();
let hasSpace = true;

beforeEach(() => {
  stored.clear();
  hasSpace = true;
  vi.stubGlobal('localStorage', {
    getItem: (key: string) => stored.get(key) ?? null,
    setItem(key: string, value: string) {
      if (!hasSpace) throw new Error('full');
      stored.set(key, value);
    },
    removeItem: (key: string) => void stored.delete(key),
  });
});
afterEach(() => vi.unstubAllGlobals());

/** Every folder with a lesson.md is a lesson, named after the folder. */
const catalog = {
  read: async (texts: Record<string, string>) => ({
    lessons: Object.keys(texts).map((path) => ({ id: `~${path.split('/').at(-2)}` })),
    errors: [],
  }),
} as unknown as LessonCatalog;

const folder = (name: string) => {
  const text = '---\ntitle: A\nsummary: B\nminutes: 1\n---\n## C\n';
  return [{ name: `${name}/01-pods/lesson.md`, file: new File([text], 'lesson.md') }];
};
const progress = () => readStored(progressKey('~01-pods'), undefined);

test('each collection keeps its progress even if another has the same lesson IDs', async () => {
  let changes = 0;
  const imports = new LessonImports(catalog, () => changes++);
  await imports.openFiles(folder('workshop'));
  expect(imports.problem).toBe('');
  writeStored(progressKey('~01-pods'), { passed: ['ready'] });
  await imports.openFiles(folder('workshop'));
  expect(progress()).toEqual({ passed: ['ready'] });
  expect(changes).toBe(1);

  await imports.openFiles(folder('school'));
  expect(progress()).toBeUndefined();
  writeStored(progressKey('~01-pods'), { passed: [] });
  // after a reload
  const later = new LessonImports(catalog);
  await later.openFiles(folder('workshop'));
  expect(progress()).toEqual({ passed: ['ready'] });
  await later.remove();
  expect(progress()).toBeUndefined();
  await later.openFiles(folder('school'));
  expect(progress()).toEqual({ passed: [] });
});

test('the current collection stays open if its progress cannot be archived', async () => {
  const imports = new LessonImports(catalog);
  await imports.openFiles(folder('workshop'));
  writeStored(progressKey('~01-pods'), { passed: ['ready'] });
  hasSpace = false;
  await imports.openFiles(folder('school'));
  expect(imports.problem).toContain('your progress in workshop could not be saved');
  expect(imports.collection?.name).toBe('workshop');
  expect(progress()).toEqual({ passed: ['ready'] });
});

test('opening a stored collection keeps the open one and its progress', async () => {
  const imports = new LessonImports(catalog);
  await imports.openFiles(folder('mine'));
  writeStored(progressKey('~01-pods'), { passed: ['ready'] });
  writeStored('lessons-stored/theirs', { ...imports.collection, name: 'theirs' });
  await imports.openStored('theirs');
  expect([imports.collection?.name, progress()]).toEqual(['theirs', undefined]);
  await imports.openStored('mine');
  expect([imports.collection?.name, progress()]).toEqual(['mine', { passed: ['ready'] }]);
});

test('two versions of a collection swap places', async () => {
  const imports = new LessonImports(catalog);
  await imports.openFiles(folder('course'));
  const mine = imports.collection;
  const theirs = { ...mine, texts: { 'course/02-jobs/lesson.md': '' } };
  writeStored('lessons-stored/course', theirs);
  for (const version of [theirs, mine, theirs]) {
    await imports.openStored('course');
    expect(imports.collection).toEqual(version);
  }
});
