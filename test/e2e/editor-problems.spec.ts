// The editor's problem list, quick fixes and size limits.

import { openPage, patiently } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

test('a mistake is listed once and can be fixed, and an oversized file gets a note', async ({ page }) => {
  const valid = 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\nimmutable: true\n';
  const invalid = valid.replace('immutable', 'imutable');
  const write = (text: string) => page.evaluate((each) => window.drydock.files.write('a.yaml', each), text);
  const count = page.getByRole('button', { name: /^Problems: / });
  await openPage(page, { readyNodes: 0 });
  await write(invalid);
  await page.getByRole('button', { name: /^Apply/ }).click();
  await patiently(page.getByText('kubectl output')).toBeVisible();
  await patiently(count).toHaveAccessibleName('Problems: 1 error');
  await page.locator('.view-line', { hasText: 'settings' }).click();
  await page.keyboard.press('F8');
  await patiently(page.locator('.monaco-hover:visible')).toContainText('imutable');
  await page.keyboard.press('Escape');
  await count.click();
  await page.getByRole('list', { name: 'Problems' }).getByRole('button').nth(1).click();
  await patiently.poll(() => page.evaluate(() => window.drydock.files.read('a.yaml'))).toBe(valid);
  await patiently(count).toBeHidden();

  const note = page.getByRole('note').filter({ hasText: 'more than 500 documents' });
  await write(`${invalid}---\n`.repeat(501));
  await patiently(note).toBeVisible();
  await write(invalid);
  await patiently(count).toBeVisible();
  await patiently(note).toBeHidden();
});
