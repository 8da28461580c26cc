// Lessons across sandboxes: progress follows the learner, and a lesson's objects stay in their sandbox.

import type { Page } from '@playwright/test';
import { patiently as expect, ok, openPage, openSandbox, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

// on a phone the nodes are hollow, so each sandbox starts quickly
test.use({ viewport: { width: 390, height: 844 } });
test.setTimeout(480_000);

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const openLesson = (page: Page, id: string) => page.evaluate((hash) => location.assign(hash), `#lesson/${id}`);
const andLoad = (page: Page, action: Promise<unknown>) => Promise.all([page.waitForEvent('load'), action]);
const serving = (page: Page) => waitFor(page, 'get namespace default', (text) => text.includes('Active'));

test('a half-finished lesson returns to its sandbox, or continues in another', async ({ page }) => {
  const offer = page.getByRole('region', { name: 'Where to continue' });
  const stepDone = button(page, /^Step 1: .*\(done\)$/);
  await openPage(page);
  await openLesson(page, 'first-deployment');
  await button(page, 'Show me').click();
  await expect(stepDone).toBeVisible();

  await button(page, /^Sandbox: /).click();
  await button(page, 'New sandbox').click();
  await page.getByRole('dialog').getByRole('textbox').first().fill('Second');
  await andLoad(page, page.keyboard.press('Enter'));
  await serving(page);
  await openLesson(page, 'first-deployment');
  await expect(offer).toContainText('in the sandbox My sandbox');
  expect(await seriousProblems(page)).toEqual([]);
  expect(await ok(page, 'get deployments')).toBe('');
  await andLoad(page, button(page, 'Return to that sandbox').click());
  await expect(stepDone).toBeVisible();
  expect(await ok(page, 'get deployments')).toContain('greeter');

  await openSandbox(page, 'Second');
  await button(page, /^Sandbox: /).click();
  await button(page, /^Delete.*: My sandbox/).click();
  await button(page, 'Delete').click();
  // The dialog stays open while it is busy.
  await expect(page.getByText('Deleted “My sandbox”.')).toBeVisible();
  await expect(button(page, 'New sandbox')).toBeEnabled();
  await expect(button(page, 'Open: My sandbox')).toHaveCount(0);
  await page.keyboard.press('Escape');
  await openLesson(page, 'first-deployment');
  await expect(offer).toContainText('has been deleted');
  await button(page, 'Continue here').click();
  await expect(stepDone).toBeVisible();
  await waitFor(page, 'get deployments', (text) => text.includes('greeter'));
});

test('each lesson with its own cluster keeps its sandbox, also after a reset', async ({ page }) => {
  await openPage(page, { readyNodes: 0 });
  for (const id of ['etcd-backup', 'node-troubleshooting']) {
    await openLesson(page, id);
    await andLoad(page, button(page, 'Start in a new cluster').click());
    await expect(button(page, /^Step 1: /)).toBeVisible();
    await page.evaluate((text) => window.drydock.files.write('notes.txt', text), id);
  }
  const notes = () => page.evaluate(() => window.drydock.files.read('notes.txt')).catch(() => 'loading');
  await page.goto('/?cluster=lesson#lesson/etcd-backup/1');
  await expect.poll(notes).toBe('etcd-backup');

  page.once('dialog', (dialog) => void dialog.accept());
  await andLoad(page, button(page, 'Reset').click());
  await expect.poll(notes).toBeUndefined();
  await button(page, /^Sandbox: /).click();
  await expect(button(page, /^Open: /)).toHaveCount(3);
});
