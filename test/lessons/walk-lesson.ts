// Takes one lesson in an open page. It stops at its first failing step, since later steps depend on it.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { loadFolder } from '../../scripts/lib/lesson-folders.ts';
import type { Tally } from '../../scripts/lib/tally.ts';
import { messageOf } from '../../src/lib/errors.ts';
import { eventually } from '../support/eventually.ts';
import { saveScreenshot } from '../support/screenshot.ts';
import { InViewCheck, type InViewShares } from './in-view/check.ts';
import { Learner } from './learner.ts';
import { skimStep, takeStep } from './step.ts';

interface WalkOptions {
  tally: Tally;
  /** The directory for screenshots and logs. */
  out: string;
  byMouse?: boolean;
  /** Uses "Show me", takes no screenshots, and continues after an unsolved step. */
  quick?: boolean;
  /** Enables the in-view check. */
  shares?: InViewShares;
}

export async function walkLesson(page: Page, id: string, options: WalkOptions): Promise<void> {
  try {
    await walk(page, id, options);
  } catch (error) {
    options.tally.record(false, `${id}: ${messageOf(error).split('\n')[0]}`);
    await saveScreenshot(page, id);
  }
}

async function walk(
  page: Page,
  id: string,
  { tally, out, byMouse = false, quick, shares }: WalkOptions,
): Promise<void> {
  const { lesson } = await loadFolder(id);
  // An assignment has no solution to type. test/e2e/assignments.spec.ts covers its page.
  if (lesson.assignment) return tally.skip(id, 'not applicable: an assignment');
  const learner = new Learner(page);
  const inView = shares && new InViewCheck(page, lesson, shares);
  const unsolved: number[] = [];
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
      await inView?.check(step, 'opened');
      if (!quick) await takeStep(learner, lesson, at, byMouse);
      else if (!(await skimStep(learner, step))) unsolved.push(at + 1);
    } catch (error) {
      learner.note(messageOf(error));
      failures.push(`step ${at + 1}: ${messageOf(error).split('\n')[0]}`);
    }
    if (!quick) await screenshot(`${at + 1}`);
    learner.note(`--- step ${at + 1}, ${step.title}: ${Math.round((Date.now() - since) / 1000)} s`);
    writeFileSync(join(folder, `${id}.txt`), `${learner.log.join('\n')}\n`);
    if (failures.length > 0) break;
    await inView?.check(step, 'done');
    if (at < lesson.steps.length - 1)
      await page.locator('[data-pane="lesson"]').getByRole('button', { name: 'Next', exact: true }).click();
  }
  await learner.removeCreatedFiles();
  if (failures.length === 0 && unsolved.length > 0)
    return tally.skip(id, `measured with unsolved steps: ${unsolved.join(', ')}`);
  if (failures.length === 0 && !(await eventually(page, () => page.getByText(/^Lesson completed/).isVisible(), 10)))
    failures.push('the completion message is missing');
  const seconds = Math.round((Date.now() - started) / 1000);
  tally.record(failures.length === 0, [`${id}: ${lesson.steps.length} steps in ${seconds} s`, ...failures].join('; '));
}
