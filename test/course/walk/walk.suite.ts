// Takes the lessons in Chromium on Linux nodes, one after another in one tab, and saves a screenshot of each step.
// A lesson also fails if too little of what its steps refer to is in view (in-view/shares.ts).
//
//   npm run build && npm run image         prerequisites
//   npm run lessons:walk                   all lessons, entering the solution's commands and answers
//   npm run lessons:walk -- probes etcd    the lessons with these ID prefixes, in this order
//   npm run lessons:walk -- --by=mouse     presses the text's run buttons first, and applies files from the editor
//   npm run lessons:walk -- --quick        only the in-view check: hollow nodes, "Show me" and no screenshots
//   E2E_DIST=/tmp/dist WALK_OUT=/tmp/out   the build to open, and the directory for screenshots and logs

import { join } from 'node:path';
import { expect, type Page, test } from '@playwright/test';
import { lessonFolders, loadFolder, selectLessons } from '../../../scripts/lib/lesson-folders.ts';
import { fullBrowser, withoutLinux } from '../../e2e/options.ts';
import { outputFolder } from '../../support/screenshot.ts';
import { args, words } from '../../support/suite-args.ts';
import { InViewCheck } from './in-view/check.ts';
import { describeShares, type Measurement, shortfalls } from './in-view/shares.ts';
import { firstStepHash, walkLesson } from './walk-lesson.ts';

const byMouse = args.includes('--by=mouse');
const quick = args.includes('--quick');
const out = process.env.WALK_OUT ?? join(outputFolder, 'lessons');
const unknown = words.find((word) => selectLessons([word]).length === 0);
if (unknown) throw new Error(`no lesson's name begins with ${unknown}`);
const ids = words.length === 0 ? lessonFolders() : words.flatMap((word) => selectLessons([word]));

if (!quick) test.use(fullBrowser);
test.use({
  viewport: { width: 1366, height: 680 },
  contextOptions: { reducedMotion: 'reduce' },
  permissions: ['clipboard-read', 'clipboard-write'],
});

let page: Page;
const measurements: Measurement[] = [];

test.beforeEach(async ({ browser }) => {
  if (page?.isClosed() === false) return;
  page = await browser.newPage();
  if (quick) await withoutLinux(page);
  page.on('pageerror', (error) => console.log(`page error: ${error.message}`));
  page.on('dialog', (dialog) => void dialog.accept());
});

// A failure restarts the worker, with a new page and a new total.
test.afterAll(() => console.log(`in view, total: ${describeShares(measurements)}`));

for (const id of new Set(ids))
  test(id, async () => {
    const { lesson } = await loadFolder(id);
    // An assignment has no solution to type. test/e2e/assignments.spec.ts covers its page.
    test.skip(Boolean(lesson.assignment), 'not applicable: an assignment');
    await page.goto(`/${firstStepHash(lesson)}`);
    const inView = new InViewCheck(page, lesson);
    const unsolved = await walkLesson(page, lesson, { out, byMouse, quick, inView });
    measurements.push(...inView.measurements);
    console.log(`in view, ${id}: ${describeShares(inView.measurements)}`);
    expect(shortfalls(id, inView.measurements), 'too little is in view').toEqual([]);
    test.skip(unsolved.length > 0, `measured with unsolved steps: ${unsolved.join(', ')}`);
  });
