// What the page shows when code that it loads on demand cannot be downloaded.

import { expect, type Locator, type Page } from '@playwright/test';
import { test } from './fixtures.ts';

test.use({ serviceWorkers: 'block' });

const banner = (parent: Page | Locator) =>
  parent.getByRole('alert').filter({ hasText: 'Part of Drydock could not be loaded' });
const removeAssets = (page: Page) => page.route('**/assets/*', (route) => route.fulfill({ status: 404 }));

async function openHelp(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Help' }).click();
}

test.beforeEach(async ({ page }) => {
  // The cluster is not needed, so its request stays pending.
  await page.route('**/page-cluster-*.js', () => {});
  await page.goto('/', { waitUntil: 'commit' });
  await expect(page.locator('.xterm')).toBeVisible({ timeout: 30_000 });
  await expect(banner(page)).toBeHidden();
});

test('a component that fails to load is reported, and Reload recovers with the files intact', async ({ page }) => {
  await removeAssets(page);
  await openHelp(page);
  await expect(banner(page)).toContainText(/\(\S+\.(js|css)/);
  await page.unroute('**/assets/*');
  await page.evaluate(() => window.drydock.files.write('notes', 'kept'));
  await Promise.all([
    page.waitForEvent('framenavigated'),
    banner(page).getByRole('button', { name: 'Reload' }).click(),
  ]);
  await openHelp(page);
  await expect(page.getByRole('dialog')).toBeVisible();
  await expect(banner(page)).toHaveCount(0);
  expect(await page.evaluate(() => window.drydock.files.read('notes'))).toBe('kept');
});

test('an import that fails in an event handler is reported in the open dialog', async ({ page }) => {
  // The list of kinds may share a chunk that is already loaded, so its import is pointed at a missing file.
  await page.route('**/assets/*.js', async (route) => {
    const script = await (await route.fetch()).text();
    const body = script.replace(/(?<=import\(`)[^`]+(?=`[^`]*\.kindList\()/, './missing.js');
    await route.fulfill({ body, contentType: 'text/javascript' });
  });
  await openHelp(page);
  const dialog = page.getByRole('dialog');
  await expect(dialog).toBeVisible();
  await removeAssets(page);
  await dialog.locator('summary', { hasText: /kinds/i }).click();
  await expect(banner(dialog)).toBeInViewport();
  await banner(dialog).getByRole('button', { name: 'Reload' }).click({ trial: true });
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});
