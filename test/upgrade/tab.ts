// Drives a tab of either release. Puppeteer, because Playwright cannot drive an installed Firefox.

import { expect as strictExpect } from '@playwright/test';
import type { Browser, Page } from 'puppeteer-core';
import { defaultClusterConfig as config } from '../../src/cluster/config/config.ts';
import { packSandbox } from '../../src/cluster/persistence/sandbox-file.ts';
import { linkTo } from '../../src/ui/share/link.ts';

const timeout = 180_000;
export const expect = strictExpect.configure({ timeout });

const loaded = (page: Page) => page.waitForFunction(() => window.drydock?.cluster !== undefined, { polling: 200 });

export async function visit(page: Page, url: string): Promise<void> {
  // Otherwise a URL that differs only in its fragment would not load the page.
  await page.goto('about:blank');
  await page.goto(url);
  await loaded(page);
}

export async function openTab(browser: Browser, url: string): Promise<Page> {
  const page = await browser.newPage();
  page.setDefaultTimeout(timeout);
  await page.setViewport({ width: 1440, height: 900 });
  await visit(page, url);
  return page;
}

/** Clicks the enabled button or menu item whose label begins with `label`. */
export async function click(page: Page, label: string): Promise<void> {
  const tryClick = () =>
    page.$$eval(
      ':is(button, [role=menuitem]):not(:disabled, [aria-disabled=true])',
      (all, text) => {
        const found = all.find(
          (each) => each.checkVisibility() && (each.ariaLabel ?? each.textContent)?.trim().startsWith(text),
        );
        // After this call has returned, because the click may navigate.
        if (found instanceof HTMLElement) setTimeout(() => found.click());
        return found !== undefined;
      },
      label,
    );
  await expect.poll(tryClick, { message: `the button "${label}"` }).toBe(true);
}

export async function clickAndLoad(page: Page, label: string): Promise<void> {
  const origin = () => page.evaluate(() => performance.timeOrigin);
  const before = await origin();
  await click(page, label);
  await expect.poll(() => origin().catch(() => before), { message: `a page load after "${label}"` }).not.toBe(before);
  await loaded(page);
}

/** Repeats a script until it succeeds and prints `expected`. */
export async function shell(page: Page, script: string, expected?: string): Promise<void> {
  await expect
    .poll(
      () =>
        page
          .evaluate((text) => window.drydock.shell(text), script)
          .then(({ exitCode, stdout, stderr }) => (exitCode === 0 ? { stdout } : { stderr })),
      { message: script },
    )
    .toEqual({ stdout: expected ?? expect.any(String) });
}

export const textOf = (page: Page) => page.evaluate(() => document.body.textContent?.replace(/\s+/g, ' '));

export async function shows(page: Page, text: RegExp): Promise<void> {
  await expect.poll(() => textOf(page)).toMatch(text);
}

/** Opens a link with a ConfigMap and a file of this name. */
export async function openLink(page: Page, url: string, name: string): Promise<void> {
  const manifests = `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: ${name}}`;
  const file = await packSandbox({
    note: '',
    config,
    files: { [name]: name },
    manifests,
    faults: { killed: [], cuts: [] },
  });
  await page.evaluate((link) => location.assign(link), await linkTo(file, url));
  await clickAndLoad(page, 'Open cluster');
  await shell(page, `kubectl get configmap ${name} -o name && ls`, `configmap/${name}\n${name}\n`);
}
