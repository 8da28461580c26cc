// Prometheus's own interface in the preview.

import { choose, patiently as expect, openPage } from './drydock.ts';
import { test } from './fixtures.ts';

test('Prometheus opens from the add-ons dialog, draws a graph and keeps its query on reload', async ({ page }) => {
  test.setTimeout(500_000);
  await openPage(page);
  await choose(page, 'Menu', 'Add-ons');
  await page.getByRole('button', { name: 'Enable prometheus' }).click();
  await page.getByRole('button', { name: 'Open its web interface' }).click({ timeout: 300_000 });

  const frame = page.frameLocator('iframe');
  const query = frame.locator('textarea[name=expr]');
  const address = page.getByRole('textbox', { name: 'Path or URL' });
  await query.fill('up{job="prometheus"}');
  await frame.getByRole('button', { name: 'Execute' }).click();
  await expect(address).toHaveValue(/g0\.expr=up/);
  await frame.getByText('Graph', { exact: true }).last().click();
  await expect(async () => {
    await frame.getByRole('button', { name: 'Execute' }).click();
    await expect(frame.locator('.legend')).toContainText('job="prometheus"', { timeout: 5000 });
  }).toPass({ timeout: 180_000 });

  await query.fill('unsent');
  await page.getByRole('button', { name: 'Reload', exact: true }).click();
  await expect(query).toHaveValue('up{job="prometheus"}');

  await address.fill('/targets');
  await address.press('Enter');
  await expect(frame.getByRole('heading', { name: 'Targets' })).toBeVisible();
});
