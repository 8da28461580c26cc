// Drives a tab of either release. Puppeteer, because Playwright cannot drive an installed Firefox.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect as strictExpect } from '@playwright/test';
import type { Browser, Page } from 'puppeteer-core';
import { defaultClusterConfig as config } from '../../../src/cluster/config/config.ts';
import { packSandbox } from '../../../src/cluster/sandbox/sandbox-file.ts';
import { linkTo } from '../../../src/ui/share/link.ts';
import { storedNames, unlistedMessage, unlistedNames } from '../../e2e/stored-names.ts';

const timeout = Number(process.env['DRYDOCK_UPGRADE_TIMEOUT'] ?? 180) * 1000;
export const expect = strictExpect.configure({ timeout });

export const desktop = { width: 1440, height: 900 };
/** A page that loads at this size has hollow nodes. */
export const phone = { width: 390, height: 844 };

export const log = (text: string) => console.log(`  ${Math.round(process.uptime())} s: ${text}`);

const loaded = (page: Page) => page.waitForFunction(() => window.drydock?.cluster !== undefined, { polling: 200 });

export async function visit(page: Page, url: string): Promise<void> {
  // Otherwise a URL that differs only in its fragment would not load the page.
  await page.goto('about:blank');
  await page.goto(url);
  await loaded(page);
}

/** The new page must wait until the old release's tabs are closed, and then start by itself. */
async function passGate(page: Page, url: string, oldTabs: Page[]): Promise<void> {
  await page.goto(url);
  for (const old of oldTabs) {
    await shows(page, /Close the other Drydock tab/);
    await old.close();
  }
  await expect.poll(() => page.evaluate(() => !!window.drydock?.cluster).catch(() => false)).toBe(true);
  log("waited for the old release's tabs");
}

/** `oldTabs` are open tabs of the old release, which this closes. */
export async function openTab(browser: Browser, url: string, viewport = desktop, oldTabs: Page[] = []): Promise<Page> {
  const page = await browser.newPage();
  page.setDefaultTimeout(timeout);
  page.on('dialog', (dialog) => void dialog.accept());
  await page.setViewport(viewport);
  await (oldTabs.length > 0 ? passGate(page, url, oldTabs) : visit(page, url));
  return page;
}

/** Clicks the enabled button or menu item whose label begins with `label`. */
export async function click(page: Page, label: string): Promise<void> {
  const tryClick = () =>
    page.$$eval(
      ':is(button, [role=menuitem], label:has([type=radio])):not(:disabled, [aria-disabled=true])',
      (all, text) => {
        const found = all.find(
          (each) =>
            each.checkVisibility() &&
            (each.ariaLabel ?? each.textContent)?.replace(/\s+/g, ' ').trim().startsWith(text),
        );
        // After this call has returned, because the click may navigate.
        if (found instanceof HTMLElement) setTimeout(() => found.click());
        return found !== undefined;
      },
      label,
    );
  await expect.poll(tryClick, { message: `the button "${label}"` }).toBe(true);
}

export async function loadsAfter(page: Page, label: string, action: () => Promise<void>): Promise<void> {
  const origin = () => page.evaluate(() => performance.timeOrigin);
  const before = await origin();
  await action();
  await expect.poll(() => origin().catch(() => before), { message: `a page load after "${label}"` }).not.toBe(before);
  await loaded(page);
}

export const clickAndLoad = (page: Page, label: string) => loadsAfter(page, label, () => click(page, label));

export const setHash = (page: Page, hash: string) => page.evaluate((to) => location.assign(to), hash);

/** Opens a lesson that runs in a different sandbox, which reloads the page. */
export const openLesson = (page: Page, hash: string) => loadsAfter(page, hash, () => setHash(page, hash));

/** Fills in a field of the open dialog and submits its form. */
export async function submit(page: Page, label: string, value: string): Promise<void> {
  const field = await page.waitForSelector(`dialog[open] input[aria-label="${label}"]`);
  await field!.evaluate((input, text) => {
    input.value = text;
    input.dispatchEvent(new Event('input', { bubbles: true }));
    setTimeout(() => input.form?.requestSubmit());
  }, value);
}

/** Clicks a button that opens a file picker. Firefox ESR does not report pickers to Puppeteer. */
export async function chooseFile(page: Page, label: string, path: string): Promise<void> {
  await page.evaluate(() => {
    HTMLInputElement.prototype.click = function () {
      Reflect.deleteProperty(HTMLInputElement.prototype, 'click');
      this.dataset['picker'] = '';
      if (!this.isConnected) document.head.append(this);
    };
  });
  await click(page, label);
  const input = await page.waitForSelector('input[data-picker]');
  await input!.evaluate((element) => delete element.dataset['picker']);
  await input!.uploadFile(path);
}

export const closeDialog = (page: Page) => page.$eval('dialog[open]', (dialog) => dialog.close());

export const textsOf = (page: Page, selector: string) =>
  page.$$eval(selector, (all) => all.map((each) => each.textContent?.replace(/\s+/g, ' ').trim()));

export async function showSandboxes(page: Page): Promise<void> {
  await click(page, 'Menu');
  await click(page, 'Sandboxes');
}

export async function switchTo(page: Page, title: string): Promise<void> {
  await showSandboxes(page);
  await clickAndLoad(page, `Open: ${title}`);
}

export async function createSandbox(page: Page, title: string): Promise<void> {
  await showSandboxes(page);
  await click(page, 'New sandbox');
  await loadsAfter(page, `creating ${title}`, () => submit(page, 'Sandbox name', title));
}

export async function renameSandbox(page: Page, title: string, to: string): Promise<void> {
  await showSandboxes(page);
  await click(page, `Rename: ${title}`);
  await submit(page, 'Sandbox name', to);
  await page.waitForSelector(`[aria-label="Rename: ${to}"]`);
  await closeDialog(page);
}

/** Repeats a script until it succeeds and prints `expected`. Returns its output. */
export async function shell(page: Page, script: string, expected?: string): Promise<string> {
  let output = '';
  async function run() {
    const { exitCode, stdout, stderr } = await page.evaluate((text) => window.drydock.shell(text), script);
    output = stdout;
    return exitCode === 0 ? { stdout } : { stderr };
  }
  await expect.poll(run, { message: script }).toEqual({ stdout: expected ?? expect.any(String) });
  return output;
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

export async function checkStores(page: Page): Promise<void> {
  expect(unlistedNames(await page.evaluate(storedNames)), unlistedMessage).toEqual([]);
}

/** Its name has a hash of the whole build. */
export const entryScriptOf = (build: string): string =>
  /<script type="module"[^>]* src="([^"]+)"/.exec(readFileSync(join(build, 'index.html'), 'utf8'))![1]!;

/** The old release's service worker could have served its own page, which would pass every other check. */
export async function checkBuild(page: Page, build: string): Promise<void> {
  const script = await page.$eval('script[type=module][src]', (element) => element.getAttribute('src'));
  expect(script).toBe(entryScriptOf(build));
  log('upgraded');
}
