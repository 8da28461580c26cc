// The editor as a project: git clone from a mock of GitHub, the file tree, tabs and search.

import { expect } from '@playwright/test';
import { openFile } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

test('a cloned repository is rearranged, searched and restored', async ({ page }) => {
  const tree = ['api.yaml', 'db.yaml', 'web.yaml'].map((path) => ({ path, type: 'blob', mode: '100644' }));
  const headers = { 'access-control-allow-origin': '*' };
  await page.route('https://api.github.com/**', (route) => route.fulfill({ headers, json: { tree } }));
  await page.route('https://raw.githubusercontent.com/**', (route) => route.fulfill({ headers, body: '\n# needle\n' }));
  page.on('dialog', (dialog) => dialog.accept());
  const tabs = page.getByRole('tablist', { name: 'Files' }).getByRole('tab');
  const row = (name: string) => page.getByRole('tree').getByTitle(name, { exact: true });
  await page.goto('/');
  const { stderr } = await page.evaluate(() => window.drydock.shell('git clone https://github.com/acme/shop'));
  expect(stderr).toContain('no history');
  await expect(tabs).toHaveCount(2);
  await tabs.first().getByTitle('Close the tab').click();
  await expect(tabs).toHaveText(['client.yaml']);

  await page.getByRole('button', { name: 'File tree' }).click();
  await row('web.yaml').dragTo(row('shop'));
  await expect(page.getByText('shop/web.yaml already exists. Nothing was moved.')).toBeVisible();
  await row('client.yaml').dragTo(row('shop'));
  await expect(tabs).toHaveAccessibleName('shop/client.yaml');

  await row('shop').click({ button: 'right' });
  await page.getByRole('menuitem', { name: 'New folder' }).click();
  await page.getByLabel('Folder name').fill('base');
  for (const key of ['Enter', 'ArrowDown', 'Shift+ArrowDown', 'Control+x', 'b', 'Control+v'])
    await page.keyboard.press(key);
  await expect(tabs).toHaveAccessibleName('shop/base/client.yaml');
  for (const key of ['ArrowLeft', 'F2']) await page.keyboard.press(key);
  await page.getByLabel('Folder name').fill('prod');
  for (const key of ['Enter', 'Delete']) await page.keyboard.press(key);
  await expect(tabs).toHaveCount(0);
  await page.getByRole('button', { name: 'Undo' }).click();
  await expect(page.getByText('Restored 2 items.')).toBeVisible();

  await page.keyboard.press('Control+Shift+F');
  await page.getByRole('textbox', { name: 'Search in files' }).fill('needle');
  await expect(page.getByText('3 results in 3 files')).toBeVisible();
  await page.getByRole('button', { name: '2 # needle' }).first().click();
  await expect(page.getByRole('tab', { name: 'shop/db.yaml', selected: true })).toBeVisible();
  await openFile(page, 'web.yaml');
  await expect(tabs).toHaveCount(3);
});

test('keys and the cursor survive the loading of Monaco, a dialog and the side bar', async ({ page }) => {
  const read = () => page.evaluate(() => window.drydock.files.read('web.yaml'));
  let download: Promise<void>;
  let finishDownload = () => {};
  const delayDownload = () => {
    download = new Promise((resolve) => (finishDownload = resolve));
  };
  delayDownload();
  await page.route('**/monaco-*.js', (route) => download.then(() => route.continue()));
  await page.goto('/');
  await page.getByLabel('YAML editor').fill('a: 1\n- name: a');
  finishDownload();
  await expect(page.locator('.monaco-editor.focused')).toBeVisible();
  await expect(page.locator('.view-line span', { hasText: /^name$/ })).toBeVisible();
  await page.keyboard.type('\n#');
  const text = 'a: 1\n- name: a\n  #';
  await expect.poll(read).toBe(text);

  await page.route('**/assets/*.js', (route) => download.then(() => route.continue()));
  for (const [shortcut, keys, result] of [
    ['Control+p', 'clix\b\n', page.getByRole('tab', { name: 'client.yaml', selected: true })],
    ['Control+Shift+F', 'a: 1', page.getByRole('button', { name: '1 a: 1' })],
  ] as const) {
    delayDownload();
    await page.keyboard.press(shortcut);
    for (const key of keys) await page.keyboard.press(key === '\b' ? 'Backspace' : key);
    finishDownload();
    await expect(result).toBeVisible();
  }
  expect(await read()).toBe(text);
});
