// User code: written in the editor, run in the page, and stopped if it never returns.

import { expect } from '@playwright/test';
import { ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { smallCluster } from './options.ts';

test.use(smallCluster);
test.setTimeout(240_000);

test('a controller from the editor runs, and one that never returns is reported', async ({ page }) => {
  await openPage(page, { readyNodes: 0 });
  // Run is pressed while TypeScript support is still downloading. Chunks are merged, so it is found by its content.
  let finishDownload: (() => void) | undefined;
  await page.route(/assets\/(?!ts\.worker).*\.js$/, async (route) => {
    const response = await route.fetch();
    if ((await response.text()).includes('getNavigationTree'))
      await new Promise<void>((resolve) => (finishDownload = resolve));
    await route.fulfill({ response });
  });
  await page.getByRole('button', { name: 'Files', exact: true }).click();
  await page.getByRole('menuitem', { name: /New controller/ }).click();
  const run = page.getByRole('button', { name: 'Run', exact: true });
  await expect.poll(() => finishDownload, { timeout: 60_000 }).toBeDefined();
  await run.click({ timeout: 60_000 });
  finishDownload?.();
  await expect(page.locator('footer').getByRole('status')).toHaveText('Running.', { timeout: 60_000 });
  await ok(page, 'create namespace team-a');
  await waitFor(
    page,
    'get configmap welcome -n team-a -o jsonpath={.data.greeting}',
    (text) => text === 'Welcome to team-a',
  );
  await ok(page, 'delete configmap welcome -n team-a');
  await waitFor(page, 'get configmap welcome -n team-a', (text) => text.includes('welcome'));
  await page.getByRole('button', { name: 'Stop' }).click();
  await expect(page.getByText('Stopped.')).toBeVisible();

  const write = (text: string) => page.evaluate((content) => window.drydock.files.write('mine.ts', content), text);
  await write(
    "import { controller } from 'drydock';\ncontroller({ name: 'x', watches: 'Node', reconcile() { for (;;); } });",
  );
  await run.click();
  await expect(page.getByText(/Check for an infinite loop/)).toBeVisible({ timeout: 60_000 });
  await write('import { controller } from "drydock";\n\nconst = 3;');
  await page.getByRole('button', { name: 'Run again' }).click();
  await expect(page.getByText(/^Failed to run: line 3: /)).toBeVisible({ timeout: 60_000 });
  await write('fetch("./").catch(() => {});');
  await page.getByRole('button', { name: 'Run again' }).click();
  await expect(page.getByText(/^Failed to run: .*fetch is not a function/)).toBeVisible({ timeout: 60_000 });
});
