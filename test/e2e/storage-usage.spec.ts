// The storage that Chromium charges to the site after it is closed and reopened (src/base/env/worker/opfs-repair.ts).

import type { Page } from '@playwright/test';
import { patiently as expect, ok, openPage } from './drydock.ts';
import { test as base, checkStoresOnClose } from './fixtures.ts';
import { withoutLinux } from './options.ts';

type Work = (page: Page) => Promise<unknown>;

/** `visit` starts the browser with this test's profile, and closes it after `work`. */
const test = base.extend<{ visit: (work: Work) => Promise<void> }>({
  visit: async ({ playwright, launchOptions }, use, info) => {
    const visit = async (work: Work) => {
      const context = await playwright.chromium.launchPersistentContext(info.outputPath('profile'), launchOptions);
      checkStoresOnClose(context);
      const page = await context.newPage();
      await page.goto('/icon.svg');
      await work(page).finally(() => context.close());
    };
    // Chromium begins to store its count in the session after the one that created the file system.
    await visit((page) => page.evaluate(async () => void (await navigator.storage.getDirectory())));
    await visit(chargedBytes);
    await use(visit);
  },
});
test.setTimeout(300_000);

const chargedBytes = (page: Page) => page.evaluate(async () => (await navigator.storage.estimate()).usage);
const showSandboxes = (page: Page) => page.getByRole('button', { name: /^Sandbox: / }).click();

const scratchFiles = (page: Page) =>
  page.evaluate(async () => {
    const folder = await (await navigator.storage.getDirectory()).getDirectoryHandle('scratch', { create: true });
    return Array.fromAsync(folder.keys());
  });

/** Runs in the page. Writes a file in a worker and removes it without emptying it, as releases up to 0.7 did. */
async function miscount(): Promise<void> {
  const write = async () => {
    const file = await (await navigator.storage.getDirectory()).getFileHandle('file', { create: true });
    const access = await file.createSyncAccessHandle();
    access.write(new Uint8Array(1e6));
    access.close();
    postMessage('written');
  };
  const worker = new Worker(URL.createObjectURL(new Blob([`(${write})()`], { type: 'text/javascript' })));
  await new Promise((resolve) => worker.addEventListener('message', resolve));
  await (await navigator.storage.getDirectory()).removeEntry('file');
}

test("the removal of a node's scratch file is counted correctly", { tag: '@release' }, async ({ visit }) => {
  await visit(async (page) => {
    await openPage(page);
    await expect.poll(() => scratchFiles(page)).toHaveLength(2);
    const earlier = await scratchFiles(page);
    await openPage(page);
    await expect.poll(() => scratchFiles(page)).not.toContain(earlier[0]);
  });
  await visit(async (page) => expect(await chargedBytes(page)).toBeLessThan(100e6));
});

test("the removal of a sandbox's journals is counted correctly", async ({ visit }) => {
  await visit(async (page) => {
    await withoutLinux(page);
    await openPage(page);
    await ok(page, `create configmap large --from-literal=key=${'x'.repeat(20_000)}`);
    await showSandboxes(page);
    await page.getByRole('button', { name: 'Delete: My sandbox' }).click();
    const confirm = page.getByRole('dialog').getByRole('button', { name: 'Delete', exact: true });
    await Promise.all([page.waitForEvent('load'), confirm.click()]);
    await openPage(page);
  });
  await visit(async (page) => expect(await chargedBytes(page)).toBeLessThan(100e6));
});

test('a wrong count is not shown, and is reset without losing a write', async ({ visit }) => {
  await visit(async (page) => {
    await withoutLinux(page);
    await openPage(page);
    await ok(page, 'create configmap before');
    await page.evaluate(miscount);
  });
  await visit(async (page) => {
    test.skip((await chargedBytes(page))! < 4e9, 'this Chromium counts correctly');
    await withoutLinux(page);
    await openPage(page);
    await ok(page, 'create configmap after');
    await showSandboxes(page);
    await expect(page.getByRole('dialog')).toContainText(/Browser storage: [\d.]+ [kM]B of/);
  });
  await visit(async (page) => {
    expect(await chargedBytes(page)).toBeLessThan(100e6);
    await withoutLinux(page);
    await openPage(page);
    await ok(page, 'get configmaps before after');
  });
});
