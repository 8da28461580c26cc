import { afterEach, beforeEach, expect, test } from 'vitest';
import { stubBrowser, unstubBrowser } from '../../../cluster/storage/testing/browser.ts';
import { openPage } from '../../../cluster/storage/testing/page.ts';
import { lessonCatalog } from '../../../lessons/index.ts';
import { writeProgress } from '../../../lessons/progress/progress-file.ts';
import { ensureLessonSandbox } from '../../../lessons/sandboxes/placement.ts';
import { resetLesson } from '../../../lessons/sandboxes/reset.ts';
import { recordIn } from '../../../lessons/sandboxes/stored.ts';
import { isDone, progressOf, workOf } from './progress.ts';

const text = `---\ntitle: Lab\nsummary: S\nminutes: 1\n---
## Step
### Quiz: Why?
- (x) right
- ( ) wrong

- [ ] \`a\` Do it.
  - check: Pod/a
- [ ] \`b\` Do it again.
  - check: Pod/b
`;
const { lessons } = lessonCatalog.read({ 'lab/lesson.md': text });
const lesson = lessons[0]!;
const plan = { title: 'Lab', summary: '', owner: '~lab@course' };
const handIn = () => JSON.parse(writeProgress('Ada', new Date(0), lessons, workOf)).lessons['~lab'];

beforeEach(async () => {
  stubBrowser();
  await openPage();
});
afterEach(unstubBrowser);

test('a reset lowers nothing in the progress file, and the first answer stays', async () => {
  const first = recordIn(await ensureLessonSandbox(lesson, plan), lesson);
  first.enter();
  first.answer('1.0', 1);
  first.markShown(['b']);
  first.pass(['a', 'b']);
  const before = handIn();
  expect(before).toMatchObject({ passed: ['a', 'b'], helped: ['b'], answers: { '1.0': 1 } });

  const sandbox = await resetLesson(lesson, plan);
  await openPage();
  expect([progressOf(lesson.id, lesson.source).passed, isDone(lesson), handIn()]).toEqual([[], true, before]);

  const second = recordIn(sandbox, lesson);
  second.enter();
  second.answer('1.0', 0);
  second.markShown(['a']);
  second.pass(['a']);
  expect(handIn()).toEqual(before);
  second.pass(['b']);
  expect(handIn()).toEqual({ ...before, helped: [] });
});
