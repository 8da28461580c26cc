// Takes one lesson in an open page. It stops at its first failing step, since later steps depend on it.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { messageOf } from '../../../src/base/lib/errors.ts';
import type { Lesson } from '../../../src/lessons/format/format.ts';
import { stepLinks } from '../../../src/lessons/render/step-links.ts';
import { eventually } from '../../support/eventually.ts';
import type { InViewCheck } from './in-view/check.ts';
import { Learner } from './learner.ts';
import { skimStep, takeStep } from './step.ts';

interface WalkOptions {
  /** The directory for screenshots and logs. */
  out: string;
  byMouse?: boolean;
  /** Uses "Show me", takes no screenshots, and continues after an unsolved step. */
  quick?: boolean;
  inView?: InViewCheck;
}

/** By name, because the number 1 stays with its step when another is inserted before it. */
export const firstStepHash = (lesson: Lesson): string => `#lesson/${lesson.id}/${stepLinks(lesson)[0]?.name}`;

/** Rejects if a step fails. Resolves with the numbers of the steps that a quick walk left unsolved. */
export async function walkLesson(page: Page, lesson: Lesson, options: WalkOptions): Promise<number[]> {
  const { out, byMouse = false, quick, inView } = options;
  const { id } = lesson;
  const learner = new Learner(page);
  const unsolved: number[] = [];
  let failure: Error | undefined;
  const folder = join(out, byMouse ? 'mouse' : 'kubectl');
  mkdirSync(folder, { recursive: true });
  const screenshot = (name: string) => page.screenshot({ path: join(folder, `${id}-${name}.png`), timeout: 180_000 });
  await page.evaluate((hash) => {
    location.hash = hash;
  }, firstStepHash(lesson));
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
      failure = new Error(`step ${at + 1}: ${messageOf(error).split('\n')[0]}`, { cause: error });
    }
    if (!quick) await screenshot(`${at + 1}`);
    learner.note(`--- step ${at + 1}, ${step.title}: ${Math.round((Date.now() - since) / 1000)} s`);
    writeFileSync(join(folder, `${id}.txt`), `${learner.log.join('\n')}\n`);
    if (failure) break;
    await inView?.check(step, 'done');
    if (at < lesson.steps.length - 1)
      await page.locator('[data-pane="lesson"]').getByRole('button', { name: 'Next', exact: true }).click();
  }
  if (failure) throw failure;
  if (unsolved.length === 0 && !(await eventually(page, () => page.getByText(/^Lesson completed/).isVisible(), 10)))
    throw new Error('the completion message is missing');
  return unsolved;
}
