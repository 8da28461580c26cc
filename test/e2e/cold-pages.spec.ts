// The unused pages of a node's snapshot stay in a file in browser storage.

import type { Page } from '@playwright/test';
import { patiently as expect, ok, openPage, waitFor } from './drydock.ts';
import { checkStoresOnClose, test } from './fixtures.ts';

const scratchFiles = (page: Page) =>
  page.evaluate(async () => {
    const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle('scratch', { create: true });
    const names: string[] = [];
    for await (const name of folder.keys()) names.push(name);
    return names;
  });

test(
  'each node has one file and runs code from it, even after site data is cleared',
  { tag: '@release' },
  async ({ playwright, launchOptions }, info) => {
    test.setTimeout(300_000);
    const context = await playwright.chromium.launchPersistentContext(info.outputPath('profile'), launchOptions);
    checkStoresOnClose(context);
    const page = await context.newPage();
    await page.goto('/node/manifest.json');
    await page.evaluate(async () => {
      const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle('scratch', { create: true });
      await folder.getFileHandle('of an earlier visit', { create: true });
    });
    await openPage(page, { readyNodes: 2 });
    const own = expect.stringMatching(/^[\da-f-]+$/);
    await expect.poll(() => scratchFiles(page)).toEqual([own, own]);
    await ok(page, 'run web --image=nginx:1.22');
    await ok(page, 'wait --for=condition=Ready pod/web --timeout=90s');

    const devtools = await context.newCDPSession(page);
    await devtools.send('Storage.clearDataForOrigin', {
      origin: new URL(page.url()).origin,
      storageTypes: 'file_systems',
    });
    await waitFor(page, 'exec web -- bash -c "curl -s localhost"', (stdout) => stdout.includes('Welcome to nginx'));
    await context.close();
  },
);
