// The version of window.drydock, and the diagnostics that Help copies.

import { expect } from '@playwright/test';
import manifest from '../../package.json' with { type: 'json' };
import { openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);

test('Help copies diagnostics, with the version and the faults', async ({ page, context }) => {
  await openPage(page, { readyNodes: 1 });
  const fault = { frozen: true, delay: 10, loss: 0.5, skew: 1000, diskFull: true };
  await page.evaluate(`drydock.cluster.faults.setTrouble('etcd-1', ${JSON.stringify(fault)})`);
  expect(await page.evaluate(`drydock.cluster.faults.troubles.get('etcd-1')`)).toEqual(fault);
  expect(await page.evaluate('drydock.version')).toBe(manifest.version);

  await page.getByRole('button', { name: 'Menu', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Help' }).click();
  const help = page.getByRole('dialog');
  const copy = help.getByRole('button', { name: 'Copy diagnostics' });
  const report = help.getByRole('textbox', { name: 'Diagnostics' });
  await expect(help).toContainText(`Drydock ${manifest.version}`);

  await context.grantPermissions([]); // Denies all permissions.
  await copy.click();
  await expect(help).toContainText('The browser blocked the clipboard');
  await expect(report).toBeFocused();
  expect(await page.evaluate('String(getSelection())')).toMatch(/^Drydock: .*2 hollow.*Other faults: 5$/s);

  await context.grantPermissions(['clipboard-read', 'clipboard-write']);
  await copy.click();
  await expect(help).toContainText('Copied.');
  await expect(report).toHaveValue(await page.evaluate(() => navigator.clipboard.readText()));

  await expect(help).toContainText('whoever gave you Drydock');
  const link = help.getByRole('link', { name: 'Report a bug' });
  async function reopenWith(url: string) {
    await page.keyboard.press('Escape');
    await page.evaluate((content) => {
      document.head.prepend(Object.assign(document.createElement('meta'), { name: 'drydock-report-url', content }));
    }, url);
    await page.getByRole('button', { name: 'Menu', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Help' }).click();
    await copy.click();
  }
  await reopenWith('mailto:staff@example.edu');
  await expect(link).toHaveAttribute('href', 'mailto:staff@example.edu');
  await expect(help).toContainText('It goes to staff@example.edu.');
  await reopenWith('javascript:alert(1)');
  await expect(link).toHaveCount(0);
});
