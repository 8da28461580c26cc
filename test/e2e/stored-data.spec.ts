// The current page opens data stored by the first release: its cluster, its files and the open file.

import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect } from '@playwright/test';
import { ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { leavePage } from './learner-database.ts';

interface Profile {
  localStorage: Record<string, string>;
  /** Entries by store; bytes in base64. */
  databases: { name: string; version: number; stores: Record<string, [IDBValidKey, unknown][]> }[];
}

/** Runs in the browser. */
async function restore(profile: string): Promise<void> {
  const { localStorage: settings, databases } = JSON.parse(profile) as Profile;
  for (const [key, value] of Object.entries(settings)) localStorage.setItem(key, value);
  for (const { name, version, stores } of databases)
    await new Promise<void>((resolve, reject) => {
      const opening = indexedDB.open(name, version);
      opening.onupgradeneeded = () => {
        for (const [store, entries] of Object.entries(stores)) {
          const made = opening.result.createObjectStore(store);
          for (const [key, value] of entries) {
            const { bytes } = value as { bytes?: string };
            made.put(bytes === undefined ? value : Uint8Array.from(atob(bytes), (each) => each.charCodeAt(0)), key);
          }
        }
      };
      opening.onerror = () => reject(opening.error);
      opening.onsuccess = () => {
        opening.result.close();
        resolve();
      };
    });
}

test('format 1', async ({ page }) => {
  test.setTimeout(300_000);
  const stored = brotliDecompressSync(readFileSync('test/fixtures/format-1/browser-profile.json.br')).toString();
  await leavePage(page);
  await page.evaluate(restore, stored);
  await page.goto('/');
  for (const name of ['web.yaml', 'client.yaml', 'objects.yaml', 'ship.yaml'])
    await expect(page.getByRole('tab', { name })).toBeVisible();
  await expect(page.getByRole('tab', { name: 'ship.yaml' })).toHaveAttribute('aria-selected', 'true');
  const words = await page.evaluate(() => window.drydock.files.read('objects.yaml'));
  expect(words).toContain('满潮 🌊');
  await waitFor(page, 'get ships -A -o jsonpath={.items[*].spec.tons}', (text) => text === '1200');
  expect(await ok(page, 'get deployment cranes -n harbour -o jsonpath={.spec.replicas}')).toBe('3');
  await ok(page, 'delete ship aurora -n harbour');
});
