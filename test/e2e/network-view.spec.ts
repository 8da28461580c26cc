// The Network view on Linux nodes in two racks: a trace from its form, and one from the terminal.

import { readFileSync } from 'node:fs';
import { runAcrossRacks } from './across-racks.ts';
import { choose, patiently as expect, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';

test('traces a Service across racks, steps by keyboard and links to the object behind a rule', async ({ page }) => {
  test.setTimeout(400_000);
  await page.goto('/?cluster=racks');
  await runAcrossRacks(page);

  await choose(page, 'More views', 'Network');
  const view = page.getByRole('region', { name: 'Network', exact: true });
  const current = view.getByRole('region', { name: 'Current hop' });
  await view.getByRole('combobox', { name: 'Source pod' }).selectOption('default/client');
  await view.getByRole('combobox', { name: 'Destination' }).fill('http://web');
  // On a busy machine, the traced request can time out.
  await expect(async () => {
    await view.getByRole('button', { name: 'Trace', exact: true }).click();
    await expect(view.getByRole('status')).not.toContainText('Tracing');
    await expect(view.getByRole('status')).toHaveText('200 OK from pod web on node-3.', { timeout: 1000 });
  }).toPass({ timeout: 180_000 });

  await view.getByRole('button', { name: /Router/ }).click();
  await expect(current).toContainText(/Outer packet.*172\.18\.2\.2:8472.*Inner packet/s);
  await page.keyboard.press('Home');
  await expect(view.getByRole('button', { name: /web\s?\.default\.svc\.cluster\.local/ })).toBeFocused();
  // The pod, its veth pair, the bridge and the Service rule.
  for (let i = 0; i < 4; i++) await page.keyboard.press('ArrowRight');
  await expect(current.getByRole('deletion')).toHaveText(/^10\.96\..*:80$/);
  await expect(current.getByRole('insertion')).toHaveText(/^10\.244\..*:80$/);
  expect(await seriousProblems(page)).toEqual([]);
  await current.getByRole('button', { name: 'Service web' }).click();
  await expect(page.getByRole('tab', { name: 'Rules' })).toBeVisible();

  const [download] = await Promise.all([
    page.waitForEvent('download'),
    view.getByRole('button', { name: 'Download pcap' }).click(),
  ]);
  expect(readFileSync(await download.path()).includes('GET / HTTP/1.1')).toBe(true);

  await page.getByRole('button', { name: 'Cluster', exact: true }).first().click();
  await page.evaluate(() => window.drydock.shell('trace client web:81'));
  await expect(view.getByRole('button', { name: /Refused: No such port/ })).toHaveAttribute('aria-current', 'step');
  await expect(view.getByRole('combobox', { name: 'Destination' })).toHaveValue('web:81');
});
