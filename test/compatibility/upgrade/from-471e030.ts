// Three clusters and lesson progress from 471e030 survive the upgrade and the opening of links.

import type { Page } from 'puppeteer-core';
import { serving } from './processes.ts';
import type { Scenario, Setup } from './scenario.ts';
import {
  checkStores,
  click,
  clickAndLoad,
  desktop,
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
  await shell(page, 'kubectl delete replicaset worker --ignore-not-found');
  await writeWork(page, 'main');
  await checkProgress(page, 'Lessons');
}

/** In the current release. */
async function checkProfile(page: Page, url: string): Promise<void> {
  for (const name of ['first', 'second', 'third']) await openLink(page, url, name);
  await checkProgress(page);
  log('opened three links; progress is intact');
  await visit(page, url);
  await switchTo(page, 'My sandbox');
  await checkWork(page, 'main');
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
    await shell(page, 'echo late > late.txt');
    return [page];
  };
  const oldTabs = keepTab ? await serving({ ...setup, build: setup.oldBuild }, openOld) : [];
  await serving({ ...setup, build: setup.newBuild }, async (url) => {
    const page = await openTab(setup.browser, url, desktop, oldTabs);
    if (keepTab) await shell(page, 'cat late.txt && rm late.txt', 'late\n');
    await checkProfile(page, url);
  });
}

export const from471e030: Scenario = {
  write: (setup) =>
    serving({ ...setup, build: setup.oldBuild }, async (url) => writeProfile(await openTab(setup.browser, url), url)),
  upgrades: { closed: (setup) => upgrade(setup, false), open: (setup) => upgrade(setup, true) },
};
