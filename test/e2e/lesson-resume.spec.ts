// Returning to a lesson whose progress was made in another sandbox, or that chooses its own cluster.

import type { Page } from '@playwright/test';
import { patiently as expect, ok, openSandbox, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { applySolution, enterLesson, goToHash, lessonIsReady, resetLesson } from './lessons.ts';

// On a phone the nodes are hollow, so each sandbox starts quickly.
test.use({ viewport: { width: 390, height: 844 } });
test.setTimeout(480_000);

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });

test('a duplicate of a half-finished lesson leads back to the original, or continues without it', async ({ page }) => {
  const title = 'Your first Deployment: from manifest to process';
  const copy = `${title} (copy)`;
  const offer = page.getByRole('region', { name: 'Where to continue' });
  const stepDone = button(page, /^Step 1: .*\(done\)$/);
  await page.goto('/#lesson/first-deployment');
  await lessonIsReady(page);
  await button(page, /^Sandbox: /).click();
  await button(page, /^Duplicate/).click();
  await expect(button(page, `Open: ${copy}`)).toBeEnabled();
  await page.keyboard.press('Escape');
  await applySolution(page);
  await expect(stepDone).toBeVisible();

  await openSandbox(page, copy);
  await expect(offer).toContainText(`in the sandbox ${title}.`);
  expect(await seriousProblems(page)).toEqual([]);
  expect(await waitFor(page, 'get services,deployments', (stdout) => stdout !== '')).not.toContain('greeter');
  await enterLesson(page, () => button(page, 'Return to that sandbox').click());
  await expect(stepDone).toBeVisible();
  expect(await ok(page, 'get deployments')).toContain('greeter');

  await openSandbox(page, copy);
  await expect(offer).toBeVisible();
  await goToHash(page, '#lessons');
  await button(page, 'Storage used by lessons').click();
  await button(page, `Delete: ${title}`).click();
  await button(page, 'Delete').click();
  await expect(page.getByText(`Deleted “${title}”.`)).toBeVisible();
  await button(page, /^4\. Your first Deployment/).click();
  await expect(offer).toContainText('in another cluster');
  await button(page, 'Continue here').click();
  await expect(stepDone).toBeVisible();
  await waitFor(page, 'get deployments', (stdout) => stdout.includes('greeter'));
});

test('a lesson with its own kind of cluster opens without asking, and keeps its sandbox until a reset', async ({
  page,
}) => {
  const readNotes = () => page.evaluate(() => window.drydock.files.read('notes.txt'));
  await page.goto('/#lesson/etcd-backup');
  await lessonIsReady(page);
  await page.evaluate(() => window.drydock.files.write('notes.txt', 'mine'));
  await enterLesson(page, () => goToHash(page, '#lesson/node-troubleshooting'));
  expect(await readNotes()).toBeUndefined();
  await enterLesson(page, () => goToHash(page, '#lesson/etcd-backup/1'));
  expect(await readNotes()).toBe('mine');

  await resetLesson(page);
  expect(await readNotes()).toBeUndefined();
  await goToHash(page, '#lessons');
  await button(page, 'Storage used by lessons').click();
  await expect(button(page, /^Open: /)).toHaveCount(2);
});
