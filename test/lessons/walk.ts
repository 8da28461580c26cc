// Takes the lessons in Chromium on Linux nodes, one after another in one cluster, and saves a screenshot of each step.
//
//   npm run build && npm run image         prerequisites
//   npm run lessons:walk                   all lessons, entering the solution's commands and answers
//   npm run lessons:walk -- probes etcd    the lessons with these ID prefixes, in this order
//   npm run lessons:walk -- --by=mouse     presses the text's run buttons first, and applies files from the editor
//   WALK_DIST=/tmp/dist WALK_OUT=/tmp/out  the build to open, and the directory for screenshots and logs
//
// A lesson stops at its first failing step, since later steps depend on it.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chromium, type Page } from '@playwright/test';
import { preview } from 'vite';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { lessonFolders, loadFolder, selectLessons } from '../../scripts/lib/lesson-folders.ts';
import { Tally } from '../../scripts/lib/tally.ts';
import { messageOf } from '../../src/lib/errors.ts';
import { outputFolder, saveScreenshot } from '../support/screenshot.ts';
import { eventually, Learner } from './learner.ts';
import { takeStep } from './step.ts';

const words = process.argv.slice(2).filter((arg) => !arg.startsWith('--'));
const byMouse = process.argv.includes('--by=mouse');
const out = process.env.WALK_OUT ?? join(outputFolder, 'lessons');
const unknown = words.find((word) => selectLessons([word]).length === 0);
if (unknown) throw new Error(`no lesson's name begins with ${unknown}`);
const ids = words.length === 0 ? lessonFolders() : words.flatMap((word) => selectLessons([word]));

const tally = new Tally();

async function walk(page: Page, id: string): Promise<void> {
  const { lesson } = await loadFolder(id);
  // An assignment has no solution to type. test/e2e/assignments.spec.ts covers its page.
  if (lesson.assignment) return tally.skip(id, 'not applicable: an assignment');
  const learner = new Learner(page);
  const failures: string[] = [];
  const folder = join(out, byMouse ? 'mouse' : 'kubectl');
  mkdirSync(folder, { recursive: true });
  const screenshot = (name: string) => page.screenshot({ path: join(folder, `${id}-${name}.png`), timeout: 180_000 });
  const started = Date.now();
  if (new URL(page.url()).searchParams.has('cluster')) {
    await page.getByRole('button', { name: 'Back to my sandbox' }).click();
    await page.waitForURL((url) => !url.searchParams.has('cluster'));
    await page.getByText('2 nodes ready', { exact: true }).waitFor({ timeout: 300_000 });
  }
  await page.evaluate((hash) => {
    location.hash = hash;
  }, `#lesson/${id}/1`);
  if (lesson.cluster) {
    await page.getByRole('button', { name: 'Start in a new cluster' }).click();
    await page.waitForURL(/cluster=/);
  }
  await page.getByRole('heading', { name: lesson.title, exact: true }).waitFor();
  for (const [at, step] of lesson.steps.entries()) {
    const title = page.getByRole('heading', { name: `${at + 1}. `, exact: false }).first();
    await title.waitFor({ timeout: 120_000 });
    const since = Date.now();
    if (at === 0) {
      await eventually(page, async () => (await page.getByText(/is being prepared/).count()) === 0, 300);
      const kinds = 'all,configmaps,secrets,pvc,pv,ingresses,networkpolicies';
      const objects = await page.evaluate((all) => window.drydock.kubectl(`get ${all} -o name`), kinds);
      learner.note(`Objects at the start: ${objects.stdout.trim().split('\n').join(' ')}`);
    }
    try {
      await takeStep(learner, lesson, at, byMouse);
    } catch (error) {
      learner.note(messageOf(error));
      failures.push(`step ${at + 1}: ${messageOf(error).split('\n')[0]}`);
    }
    await screenshot(`${at + 1}`);
    learner.note(`--- step ${at + 1}, ${step.title}: ${Math.round((Date.now() - since) / 1000)} s`);
    writeFileSync(join(folder, `${id}.txt`), `${learner.log.join('\n')}\n`);
    if (failures.length > 0) break;
    if (at < lesson.steps.length - 1) await page.getByRole('button', { name: 'Next', exact: true }).click();
  }
  await learner.removeCreatedFiles();
  if (failures.length === 0 && !(await eventually(page, () => page.getByText(/^Lesson completed/).isVisible(), 10)))
    failures.push('the completion message is missing');
  const seconds = Math.round((Date.now() - started) / 1000);
  tally.record(failures.length === 0, [`${id}: ${lesson.steps.length} steps in ${seconds} s`, ...failures].join('; '));
}

const server = await preview({
  logLevel: 'error',
  build: { outDir: process.env.WALK_DIST ?? 'dist' },
  preview: { port: Number(process.env.WALK_PORT ?? 0), host: '127.0.0.1' },
});
const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
try {
  const context = await browser.newContext({
    viewport: { width: 1366, height: 680 },
    reducedMotion: 'reduce',
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  context.setDefaultTimeout(60_000);
  const page = await context.newPage();
  page.on('pageerror', (error) => console.log(`       page error: ${error.message}`));
  page.on('dialog', (dialog) => void dialog.accept());
  await page.goto(server.resolvedUrls?.local[0] as string);
  await eventually(page, () => page.getByText('2 nodes ready', { exact: true }).isVisible(), 300);
  for (const id of ids)
    try {
      await walk(page, id);
    } catch (error) {
      tally.record(false, `${id}: ${messageOf(error).split('\n')[0]}`);
      await saveScreenshot(page, id);
    }
} finally {
  await browser.close();
  await server.close();
}
process.exitCode = tally.finish();
