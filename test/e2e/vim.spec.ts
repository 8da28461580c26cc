import { patiently as expect, ok, openPage, seeOnScreen } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);

test('vi and kubectl edit use Vim keys, on a buffer that survives a reload', async ({ page }) => {
  const status = page.getByRole('status', { name: 'Editor status' });
  const terminal = page.locator('section.terminal:not(.hidden) .xterm');
  const read = (name: string) => page.evaluate((file) => window.drydock.files.read(file), name);
  async function type(keys: string) {
    for (const part of keys.split(/(<Esc>)/))
      await (part === '<Esc>' ? page.keyboard.press('Escape') : page.keyboard.type(part));
  }
  await openPage(page);
  await terminal.click();

  // Typed without waiting for the editor.
  await type('vi a.yaml\riports:\rport: 1\r Port: 2<Esc>:q\r');
  await expect(status).toContainText('E37');
  expect(await read('a.yaml')).toBeUndefined();
  await type(':set nu sw=4\rVk>:%s/port/x/\rGddggPdGu:wq\recho $?\r');
  await seeOnScreen(page, /\n0\n\$$/);
  expect(await read('a.yaml')).toBe('       Port: 2\nxs:\n      x: 1\n');

  await ok(page, 'create configmap c --from-literal=colour=red');
  await type('kubectl edit cm c\r/: red\rwcwblue<Esc>ZZ');
  await seeOnScreen(page, /configmap\/c edited\n\$$/);

  await type('vi b.yaml\ri- name: a<Esc>oimage: b<Esc>:w\r');
  await expect.poll(() => read('b.yaml')).toBe('- name: a\n  image: b\n');
  // Vim must not attach to the file that Monaco showed before a buffer that is too large for it.
  await page.evaluate(() => window.drydock.files.write('edit-b.yaml', 'x'.repeat(2_000_001)));
  for (const name of ['web.yaml', 'edit-b.yaml']) await page.getByRole('tab', { name }).click();
  await expect(page.getByText('too large to edit')).toBeVisible();
  await expect(status).not.toContainText(/NORMAL|Loading/);
  await page.getByRole('button', { name: 'Cancel', exact: true }).click();
  await expect(terminal.locator('textarea')).toBeFocused();

  await type('vi +2 a.yaml\rdk');
  await expect(status).toContainText('[+]');
  await page.getByLabel('Vim keys').uncheck();
  await openPage(page);
  await terminal.click();
  await type('vi a.yaml\r');
  await expect(page.getByLabel('Vim keys')).not.toBeChecked();
  await page.getByRole('button', { name: 'Recover', exact: true }).click();
  await page.getByRole('button', { name: 'Save and close' }).click();
  await expect.poll(() => read('a.yaml')).toBe('      x: 1\n');
  await expect(terminal.locator('textarea')).toBeFocused();
});

test('a search that passes through a long line leaves the first columns in view', async ({ page }) => {
  const text = page.locator('.monaco-editor .lines-content').first();
  await openPage(page);
  await ok(page, `create configmap c --from-literal=a=${'x'.repeat(200)}needle --from-literal=second-key=needle`);
  await page.locator('section.terminal:not(.hidden) .xterm').click();
  await page.keyboard.type('kubectl edit cm c\r');
  await expect(page.getByRole('status', { name: 'Editor status' })).toContainText('NORMAL');
  await page.keyboard.type('/needle\r');
  await expect(text.locator('.findMatch').first()).toBeInViewport();
  await expect(text).toHaveCSS('left', '0px');

  await page.keyboard.type(':set nowrap\r');
  for (const keys of [['Escape'], ['Enter', 'n']]) {
    await page.keyboard.type('gg/needle');
    await expect(text).not.toHaveCSS('left', '0px');
    for (const key of keys) await page.keyboard.press(key, { delay: 100 });
    await expect(text).toHaveCSS('left', '0px');
  }
});
