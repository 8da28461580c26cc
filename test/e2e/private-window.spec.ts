// Playwright's contexts store data as a private window does.

import { setTimeout as sleep } from 'node:timers/promises';
import { patiently as expect, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';

test.use(fullBrowser);

/** Chromium discards a private window's files after ten minutes without access. */
const pauseMs = 11 * 60_000;

test('a long pause loses neither the nodes nor the newest writes', { tag: '@release' }, async ({ page }) => {
  test.setTimeout(pauseMs + 300_000);
  await openPage(page, { readyNodes: 2 });
  const countScratchFiles = () =>
    page.evaluate(async () => {
      const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle('scratch', { create: true });
      return (await Array.fromAsync(folder.keys())).length;
    });
  await expect.poll(countScratchFiles).toBe(2);
  await ok(page, 'create configmap newest');

  await page.getByRole('button', { name: 'Pause the cluster' }).click();
  await sleep(pauseMs);
  expect(await countScratchFiles()).toBe(2);

  await page.reload();
  await page.waitForFunction(() => 'drydock' in window);
  await waitFor(page, 'get configmaps', (stdout) => stdout.includes('newest'));
});
