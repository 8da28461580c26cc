// Three clusters and lesson progress from 471e030 survive the upgrade and the opening of links.

import type { Page } from 'puppeteer-core';
import { serving } from './processes.ts';
import type { Scenario, Setup } from './scenario.ts';
import {
  checkStores,
  click,
  clickAndLoad,
  expect,
  log,
  openLink,
  openTab,
  shell,
  shows,
  switchTo,
  visit,
} from './tab.ts';
import { checkWork, passFirstTask, writeWork } from './work.ts';

const legacyKeys = (page: Page) =>
  page.evaluate(() => Object.keys(localStorage).filter((key) => /drydock\/file(-binary)?\//.test(key)));

/** The old release calls the button "Lessons", and shows a summary between a lesson's title and its progress. */
async function checkProgress(page: Page, button = 'Learn'): Promise<void> {
  await click(page, button);
  await shows(page, /Controllers and reconciliation([^·]*·)? 1 of \d+ tasks/);
}

/** In the old release. */
async function writeProfile(page: Page, url: string): Promise<void> {
  await click(page, 'Menu');
  await click(page, 'kubeadm cluster');
  await clickAndLoad(page, 'Open cluster');
  await writeWork(page, 'preset');
  await clickAndLoad(page, 'Back to my sandbox');
  await writeWork(page, 'aside');
  await openLink(page, url, 'main');
  await passFirstTask(page);
  await shell(page, 'kubectl delete replicaset worker --ignore-not-found; echo original > shared.txt');
  await writeWork(page, 'main');
  await checkProgress(page, 'Lessons');
}

/** Both releases edit the same file after the migration. */
async function editInBothTabs(old: Page, page: Page): Promise<void> {
  await shell(page, 'cat shared.txt', 'original\n');
  await shell(page, 'echo new tab >> shared.txt');
  await old.bringToFront();
  await shell(old, 'echo old tab > shared.txt; echo late > late.txt');
  await expect.poll(() => legacyKeys(old)).toContain('drydock/file/late.txt');
  await page.bringToFront();
}

/** In the current release. `old` is a tab of the old one, which stays open until the links have been opened. */
async function checkProfile(page: Page, url: string, old?: Page): Promise<void> {
  for (const name of ['first', 'second', 'third']) await openLink(page, url, name);
  await checkProgress(page);
  log('opened three links; progress is intact');
  if (old) {
    await old.bringToFront();
    await shell(old, 'kubectl exec db -- cat /db/data', 'main\n');
    await old.close();
    await page.bringToFront();
  }
  await visit(page, url);
  await switchTo(page, 'My sandbox');
  await checkWork(page, 'main');
  if (old) await shell(page, 'cat shared.txt shared.recovered.txt late.txt', 'original\nnew tab\nold tab\nlate\n');
  await switchTo(page, 'Previous sandbox');
  await checkWork(page, 'aside');
  await visit(page, `${url}?cluster=kubeadm`);
  await checkWork(page, 'preset');
  expect(await legacyKeys(page)).toEqual([]);
  await checkStores(page);
}

async function upgrade(setup: Setup, keepTab: boolean): Promise<void> {
  const openOld = async (url: string) => {
    const page = await openTab(setup.browser, url);
    await checkWork(page, 'main');
    return page;
  };
  const old = keepTab ? await serving({ ...setup, build: setup.oldBuild }, openOld) : undefined;
  await serving({ ...setup, build: setup.newBuild }, async (url) => {
    const page = await openTab(setup.browser, url);
    if (old) await editInBothTabs(old, page);
    await checkProfile(page, url, old);
  });
}

export const from471e030: Scenario = {
  write: (setup) =>
    serving({ ...setup, build: setup.oldBuild }, async (url) => writeProfile(await openTab(setup.browser, url), url)),
  upgrades: { closed: (setup) => upgrade(setup, false), open: (setup) => upgrade(setup, true) },
};
