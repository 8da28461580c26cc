import { expect, onTestFinished, test } from 'vitest';
import { mergeLessons, splitLessons } from '../../cluster/learner/imported-lesson.ts';
import { readStored } from '../../cluster/storage/sandboxes/settings.ts';
import { stubBrowser, unstubBrowser } from '../../cluster/storage/testing/browser.ts';
import { openPage } from '../../cluster/storage/testing/page.ts';
import { parsePaperId } from './paper-id.ts';
import { drawPaper, taskSets, tasksOfSitting } from './task-sets.ts';

function imported(source: string, title: string, text = 'Do it.') {
  const task = `---\ntitle: ${title}\nsummary: S\nminutes: 3\ndomains: {cka: storage}\n---\n\n## Task\n\n${text}\n\n- [ ] \`a\` A\n  - check: ~/a ~ x\n\n### Solution\n\nS.\n`;
  return splitLessons({ 'a/lesson.md': task, 'b/lesson.md': task }, source);
}

const [teacher, other] = [imported('course', 'Volumes'), imported('other', 'Claims')];
const student = mergeLessons(other, [...imported('course (1).zip', 'Volumes'), ...imported('later', 'Classes')]);
const paper = parsePaperId(`exam/cka/s/${taskSets(teacher, 'cka')[0]?.selection}`)!;
const { tasks, origins } = drawPaper([], teacher, paper);
const ids = tasks.map(({ id }) => id);

test("a paper's URL does not depend on other imports or on the source's name", () => {
  expect(drawPaper([], student, paper).tasks).toEqual(tasks);
  expect(() => drawPaper([], other, paper)).toThrow('Import the tasks');
  expect(drawPaper([], mergeLessons(other, teacher), { ...paper, selection: '~' }).tasks).toEqual(tasks);
});

test("a sitting finds its tasks or their revisions, and never another source's", () => {
  const sitting = { tasks: ids, origins };
  expect(tasksOfSitting([], student, sitting)).toEqual(tasks);
  expect(tasksOfSitting([], imported('course', 'Volumes', 'Revised.'), sitting)).toHaveLength(2);
  expect(() => tasksOfSitting([], other, sitting)).toThrow('is missing');
});

test('a sitting without origins keeps its tasks after an import, and in another browser', async () => {
  const later = mergeLessons(teacher, other);
  expect(tasksOfSitting([], later, { tasks: ids })).toEqual(tasks);

  stubBrowser();
  onTestFinished(unstubBrowser);
  const collection = (lessons: typeof teacher) =>
    JSON.stringify({ name: lessons[0]!.source, texts: Object.assign({}, ...lessons.map(({ texts }) => texts)) });
  localStorage.setItem('drydock/lessons-brought', collection(teacher));
  localStorage.setItem('drydock/lessons-stored/other', collection(other));
  localStorage.setItem('drydock/exam-sitting', JSON.stringify({ tasks: ids }));
  await openPage();
  expect(tasksOfSitting([], student, readStored('exam-sitting', { tasks: [] }))).toEqual(tasks);
});
