// What the page shows when code that it loads on demand cannot be downloaded.

import { expect, type Locator, type Page } from '@playwright/test';
import { test } from './fixtures.ts';

test.use({ serviceWorkers: 'block' });

const banner = (parent: Page | Locator) =>
  parent.getByRole('alert').filter({ hasText: 'Part of Drydock could not be loaded' });
/** Makes every dynamic import fail until the page is reloaded. */
const breakImports = (page: Page) => page.evaluate(() => Object.assign(globalThis, { missingChunk: './missing.js' }));

async function openHelp(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Help' }).click();
}

test.beforeEach(async ({ page }) => {
  // Any module may share a chunk that is already loaded, so the imports are redirected, not the requests.
  await page.route('**/assets/*.js', async (route) => {
    const response = await route.fetch();
    const body = (await response.text()).replaceAll('import(`', 'import(globalThis.missingChunk ?? `');
    await route.fulfill({ status: response.status(), body, contentType: 'text/javascript' });
  });
  // The cluster is not needed, so its request stays pending.
  await page.route('**/page-cluster-*.js', () => {});
  await page.goto('/', { waitUntil: 'commit' });
  await expect(page.locator('.xterm')).toBeVisible({ timeout: 30_000 });
  await expect(banner(page)).toBeHidden();
});

test.afterEach(({ page }) => page.unrouteAll({ behavior: 'ignoreErrors' }));

test('a component that fails to load is reported, and Reload recovers with the files intact', async ({ page }) => {
  await breakImports(page);
  await openHelp(page);
  await expect(banner(page)).toContainText(/\(\S+\.js/);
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
  await openHelp(page);
  const dialog = page.getByRole('dialog');
  await expect(dialog).toBeVisible();
  await breakImports(page);
  await dialog.locator('summary', { hasText: /kinds/i }).click();
  await expect(banner(dialog)).toBeInViewport();
  await banner(dialog).getByRole('button', { name: 'Reload' }).click({ trial: true });
});
