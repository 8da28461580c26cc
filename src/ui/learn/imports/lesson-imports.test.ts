import { strToU8, zipSync } from 'fflate';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { qualifiedId } from '../../../cluster/learner/imported-id.ts';
import { lessonProgress } from '../../../cluster/storage/learner/progress.ts';
import { stubBrowser, unstubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { openPage } from '../../../cluster/storage/testing/page.ts';
import { lessonCatalog } from '../../../lessons/index.ts';
import { writeProgress } from '../../../lessons/progress/progress-file.ts';
import { readStudent } from '../../../lessons/progress/student.ts';
import { recordIn } from '../../../lessons/sandboxes/stored.ts';
import type { LessonCatalog } from '../session/catalog.ts';
import { LessonImports } from '../session/lesson-imports.svelte.ts';
import { passedOf, workOf } from '../session/progress.ts';
import { Importer } from './importer.svelte.ts';

const catalog: LessonCatalog = {
  list: async () => [],
  read: async (all) => lessonCatalog.read(all),
  summary: lessonCatalog.summary,
  plan: lessonCatalog.plan,
  open: lessonCatalog.open,
};
const confirm = vi.fn();
let faults: ReturnType<typeof stubBrowser>;
let imports: LessonImports;

async function newBrowser() {
  faults = stubBrowser();
  await openPage();
  imports = new LessonImports(catalog);
  vi.stubGlobal('confirm', confirm.mockReset());
}
beforeEach(newBrowser);
afterEach(unstubBrowser);

const lesson = (title: string, summary = 'B') =>
  `---\ntitle: ${title}\nsummary: ${summary}\nminutes: 1\n---\n## C\n\n- [ ] \`ready\` Do it.\n  - check: Pod/web\n`;

/** Resolves with the status message. */
async function open(name: string, files: Record<string, string>) {
  const zip = zipSync(Object.fromEntries(Object.entries(files).map(([path, text]) => [path, strToU8(text)])));
  const importer = new Importer(imports);
  await importer.openFiles([{ name, file: new File([zip.slice()], name) }]);
  return importer.status;
}
const openLab = (name: string, title: string) => open(name, { 'lab/lesson.md': lesson(title) });
const done = { passed: ['ready'] };
const pass = (source: string) => recordIn('drydock', { id: '~lab', source }).pass(['ready']);
const lessons = async () => (await imports.list()).lessons;
const listed = async () => (await lessons()).map((each) => `${each.title} ${passedOf(each)}`);

test('imports add and update, and lessons are removed one by one', async () => {
  await openLab('1.zip', 'Pods');
  await openLab('2.zip', 'Jobs');
  await open('1.zip', { 'extra/lesson.md': lesson('Extra') });
  expect(lessonProgress.all()).toEqual([]);
  pass('1.zip');
  await open('1.zip', { 'v2/lab/lesson.md': lesson('Pods', 'Revised') });
  expect((await lessons())[1]).toMatchObject({ id: '~lab', summary: 'Revised' });
  expect(imports.find(qualifiedId('~lab', '1.zip'))?.id).toBe('~lab');
  expect(imports.find(qualifiedId('~lab', '3.zip'))).toBeUndefined();
  expect(confirm).not.toHaveBeenCalled();

  await new Importer(imports).remove(imports.all.slice(0, 1));
  expect(await listed()).toEqual(['Extra 0', 'Pods 1', 'Jobs 0']);
  confirm.mockReturnValue(true);
  await new Importer(imports).remove(imports.all.slice(0, 1));
  expect([await listed(), lessonProgress.all()]).toEqual([['Jobs 0', 'Extra 0'], []]);
  expect(imports.find('~lab')?.source).toBe('2.zip');
});

test.each([
  [false, ['B 1', 'Revised 0']],
  [true, ['Revised 1']],
])('a renamed file updates a lesson only with consent: %s', async (consent, expected) => {
  await openLab('week1.zip', 'Pods');
  pass('week1.zip');
  confirm.mockReturnValue(consent);
  await open('week1 (1).zip', { 'lab/lesson.md': lesson('Pods', 'Revised') });
  expect((await lessons()).map((each) => `${each.summary} ${passedOf(each)}`)).toEqual(expected);
});

test.each([
  [false, ['Pods 1', 'Jobs 0']],
  [true, ['Jobs 1']],
])('a lesson with another title replaces one only with consent: %s', async (consent, expected) => {
  await openLab('lab.zip', 'Pods');
  pass('lab.zip');
  confirm.mockReturnValue(consent);
  await openLab('lab.zip', 'Jobs');
  await openLab('lab.zip', 'Jobs');
  expect(await listed()).toEqual(expected);
  expect(confirm).toHaveBeenCalledOnce();
});

const task = lesson('Pods').replace('minutes', 'domains:\n  ckad: deployment\nminutes');
const scenario = '{"title":"Pods","details":{"steps":[{"text":"a.md"}]}}';

test.each([
  ['lesson', 'lesson.md', lesson('Pods'), lesson('Pods').replace('minutes: 1\n', ''), 'minutes'],
  ['lesson without a title', 'lesson.md', lesson('Pods'), lesson(''), 'title'],
  ['exam task', 'lesson.md', task, task.replace('minutes: 1\n', ''), 'minutes'],
  ['scenario', 'index.json', scenario, scenario.slice(0, -1), 'index.json'],
])('a broken %s does not replace a working one', async (_, name, working, broken, reason) => {
  const path = `lab/${name}`;
  const openVersion = (text: string) => open('1.zip', { [path]: text, 'lab/a.md': 'Text' });
  await openVersion(working);
  expect(await openVersion(broken)).toBe('');
  expect(imports.problem).toMatch(new RegExp(`^“Pods” was not updated.*${reason}`));
  expect(imports.all.map(({ texts }) => texts[path])).toEqual([working]);
  expect(confirm).not.toHaveBeenCalled();
});

test('a refused update does not stop the rest of an import, and a broken lesson can be replaced', async () => {
  const broken = lesson('Pods').replace('minutes: 1\n', '');
  await open('1.zip', { 'a/lesson.md': lesson('Pods'), 'b/lesson.md': broken });
  const status = await open('1.zip', { 'a/lesson.md': broken, 'b/lesson.md': `${broken}\n`, 'c/lesson.md': broken });
  expect(status).toBe('Added 1 lesson. Updated 1 lesson; your progress is kept.');
  expect(await listed()).toEqual(['Pods 0']);
});

test.each([
  ['lessons-aside/1.zip', { '~lab': done }],
  ['lesson/~lab', done],
])('progress in %s returns with its lost lesson', async (key, value) => {
  localStorage.setItem(`drydock/${key}`, JSON.stringify(value));
  await openPage();
  await openLab('1.zip', 'Pods');
  await openLab('2.zip', 'Jobs');
  expect(await listed()).toEqual(['Pods 1', 'Jobs 0']);
});

test('an import that does not fit can be used, and is stored with the next change', async () => {
  faults.inject({ fault: 'full', at: 0 });
  await openLab('1.zip', 'Pods');
  expect([await listed(), imports.problem]).toEqual([['Pods 0'], expect.stringContaining('storage is full')]);
  faults.inject();
  await openLab('2.zip', 'Jobs');
  expect([await listed(), imports.problem]).toEqual([['Pods 0', 'Jobs 0'], '']);
  await openPage();
  expect(new LessonImports(catalog).all).toHaveLength(2);
});

test('a teacher reads progress correctly after importing in another order', async () => {
  await openLab('2 (1).zip', 'Jobs');
  pass('2 (1).zip');
  const file = writeProgress('Alex', new Date(0), await lessons(), workOf);
  await newBrowser();
  await openLab('1.zip', 'Pods');
  await openLab('2.zip', 'Jobs');
  expect(Object.keys(readStudent(file, await lessons()).results)).toEqual([imports.all[1]?.id]);
});

test('well-known names have any case, unless the file has another purpose', async () => {
  await open('A.ZIP', {
    'Lab/Lesson.md': lesson('Pods'),
    'Lab/Start/Reset.TXT': '',
    'Lab/FILES/Lesson.md': '',
    'both/LESSON.MD': '',
    'both/lesson.md': lesson('Exact'),
    'scenario/Index.json': '{"title":"S","details":{"steps":[{"text":"Lesson.md"},{"text":"../shared/a.md"}]}}',
    'scenario/Lesson.md': 'Text',
    'shared/a.md': '![a](a%20b.svg)',
    'shared/a b.svg': '<svg></svg>',
  });
  expect(await listed()).toEqual(['Pods 0', 'Exact 0', 'S 0']);
  expect(imports.all.map(({ texts }) => Object.keys(texts).sort())).toEqual([
    ['Lab/files/Lesson.md', 'Lab/lesson.md', 'Lab/start/reset.txt'],
    ['both/lesson.md'],
    ['scenario/Lesson.md', 'scenario/index.json', 'shared/a b.svg', 'shared/a.md'],
  ]);
});

test('the status names a file whose encoding is a guess', async () => {
  const file = new File([Buffer.from(lesson('Größe ändern'), 'latin1')], 'lesson.md');
  const importer = new Importer(imports);
  await importer.openFiles([{ name: 'lab/lesson.md', file }]);
  expect(importer.status).toContain('Added 1 lesson. lab/lesson.md is not Unicode and was read as windows-1252.');
  expect(await listed()).toEqual(['Größe ändern 0']);
});
