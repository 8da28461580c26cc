// Helpers for specs that open lessons. Each lesson has its own sandbox, and entering another sandbox loads the page.

import type { Page } from '@playwright/test';
import { patiently as expect } from './drydock.ts';

/** Waits until the lesson is shown and its cluster has been prepared. */
export async function lessonIsReady(page: Page): Promise<void> {
  await expect(page.getByRole('region', { name: 'Lesson text' })).toBeVisible();
  await expect(page.getByText('The cluster is being prepared')).toBeHidden();
}

/** Changes only the URL's fragment. From a lesson's sandbox, `page.goto('/#lessons')` would load the home sandbox. */
export const goToHash = (page: Page, hash: string): Promise<void> =>
  page.evaluate((fragment) => location.assign(fragment), hash);

/** Runs an action that leads to a lesson in another sandbox, and waits until that lesson is ready. */
export async function enterLesson(page: Page, action: () => Promise<unknown>): Promise<void> {
  await Promise.all([page.waitForEvent('load'), action()]);
  await lessonIsReady(page);
}

/** Presses Reset and confirms. */
export function resetLesson(page: Page): Promise<void> {
  page.once('dialog', (dialog) => void dialog.accept());
  return enterLesson(page, () => page.getByRole('button', { name: 'Reset', exact: true }).click());
}

/** Presses Show me, agrees to see the solution, and applies it to the end. */
export async function applySolution(page: Page): Promise<void> {
  for (const name of ['Show me', 'Show the solution', 'Apply the solution'])
    await page.getByRole('button', { name, exact: true }).click();
  await expect(page.getByText('The solution was applied.')).toBeVisible();
}
