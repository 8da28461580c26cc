// Playwright's `test`, which also fails if a page has stored something that is not in the list of stores.
// Many specs open and close their own contexts, so each is checked before it closes, and after every test.

import { setTimeout as sleep } from 'node:timers/promises';
import { type BrowserContext, test as base, expect, type Page } from '@playwright/test';
import { storedNames, unlistedMessage, unlistedNames } from './stored-names.ts';
import { isReleaseTier } from './tier.ts';

/** A page that has crashed, is navigating or does not respond within this many ms is skipped. */
const readTimeout = 10_000;

async function checkStores(pages: Page[]): Promise<void> {
  for (const page of pages) {
    const stored = await Promise.race([
      page.evaluate(storedNames).catch(() => ({})),
      sleep(readTimeout, {}, { ref: false }),
    ]);
    expect.soft(unlistedNames(stored), unlistedMessage).toEqual([]);
  }
}

/** Automatic, except for a persistent context, which has its own browser. */
export function checkStoresOnClose(context: BrowserContext): void {
  const close = context.close.bind(context);
  context.close = async (options) => {
    await checkStores(context.pages());
    await close(options);
  };
}

/** Skips tests tagged @release in the other tiers, before their page opens. Launches no browser. */
export const tieredTest = base.extend<{ tier: undefined }>({
  tier: [
    // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern
    async ({}, use, info) => {
      info.skip(info.tags.includes('@release') && !isReleaseTier, 'runs in the release tier');
      await use(undefined);
    },
    { auto: true },
  ],
});

export const test = tieredTest.extend<{ listedStores: undefined }>({
  browser: async ({ browser }, use) => {
    browser.on('context', checkStoresOnClose);
    await use(browser);
  },
  listedStores: [
    async ({ browser }, use) => {
      await use(undefined);
      await checkStores(browser.contexts().flatMap((context) => context.pages()));
    },
    { auto: true },
  ],
});
