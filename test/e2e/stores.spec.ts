// The check in fixtures.ts, which every other spec relies on to find unlisted stores.

import { expect } from '@playwright/test';
import { test } from './fixtures.ts';
import { storedNames, unlistedNames } from './stored-names.ts';

test('an unlisted or former name in any storage area fails the test', async ({ page }) => {
  await page.goto('/icon.svg');
  await page.evaluate(async () => {
    localStorage.setItem('drydock/layout', '{}');
    localStorage.setItem('sandbox-1/drydock/config', '');
    sessionStorage.setItem('unlisted', '');
    await new Promise((resolve) =>
      indexedDB.open('drydock-data/sandbox-1/commit').addEventListener('success', resolve),
    );
    await caches.open('drydock unlisted');
    await (await navigator.storage.getDirectory()).getFileHandle('unlisted', { create: true });
  });
  expect(unlistedNames(await page.evaluate(storedNames))).toEqual([
    'localStorage: sandbox-1/drydock/config',
    'sessionStorage: unlisted',
    'indexedDB: drydock-data/sandbox-1/commit',
    'caches: drydock unlisted',
    'opfs: unlisted',
  ]);
  // Only the fixture's teardown is left to fail.
  test.fail();
});
