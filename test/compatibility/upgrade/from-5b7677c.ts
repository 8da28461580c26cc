// A term's work from 5b7677c is upgraded, backed up, and restored on another origin: the same class on the next port.
// Both origins must show what the old release showed.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { backUp, restore } from './backup.ts';
import { serving } from './processes.ts';
import type { Scenario, Setup } from './scenario.ts';
import {
  checkBuild,
  checkStores,
  click,
  clickAndLoad,
  closeDialog,
  desktop,
  expect,
  log,
  openTab,
  phone,
  renameSandbox,
  setHash,
  shell,
  showSandboxes,
  shows,
  switchTo,
  textsOf,
} from './tab.ts';
import { inventory, programs, titles, writeTerm } from './term.ts';
import { checkWork, markPaper } from './work.ts';

/** What the old release showed and stored. */
interface Written {
  inventories: Record<string, string>;
  settings: Record<string, string>;
}

const writtenFile = ({ profile }: Setup) => join(profile, 'written.json');
const settingsOf = (page: Page): Promise<Record<string, string>> => page.evaluate(() => ({ ...localStorage }));

/** Records whose format is the same in both releases. Their keys may name a sandbox, whose ID a restore changes. */
const recordsIn = (settings: Written['settings']) =>
  new Set(
    Object.entries(settings)
      .filter(([key]) => /^drydock\/(exam-results|class|student-)/.test(key))
      .map(([, value]) => JSON.parse(value)),
  );

export async function writeProfile(
  setup: Setup,
  url: string,
  output: () => string,
  solve?: (page: Page, source: string) => Promise<void>,
): Promise<Page> {
  const page = await openTab(setup.browser, url);
  const inventories = await writeTerm(page, /#class=\w+/.exec(output())![0], setup.profile, solve);
  writeFileSync(writtenFile(setup), JSON.stringify({ inventories, settings: await settingsOf(page) }));
  return page;
}

async function checkList(page: Page, ...others: string[]): Promise<void> {
  await showSandboxes(page);
  const listed = async () => (await textsOf(page, 'dialog[open] li strong')).sort();
  await expect.poll(listed).toEqual([...Object.values(titles), ...others].sort());
  await closeDialog(page);
}

async function checkLearnerData(page: Page, { settings }: Written): Promise<void> {
  await setHash(page, '#lessons');
  for (const text of [
    /You are in a class as Ada/,
    /Controllers and reconciliation 1 of \d+ tasks/,
    /Assignment: a ReplicaSet controller 1 of \d+ tasks/,
    /Week 1 homework 1 of 2 tasks/,
  ])
    await shows(page, text);
  await setHash(page, '#exams');
  await shows(page, /paper marked \(imported tasks\) ?75%, passed/);
  await shows(page, /paper unfinished \(imported tasks\) ?Not marked yet/);
  await click(page, 'Practise one CKAD task');
  await shows(page, /Create a ConfigMap imported, last score 75%/);
  await closeDialog(page);
  expect(await page.evaluate(() => document.documentElement.dataset['theme'])).toBe('dark');
  expect(recordsIn(await settingsOf(page))).toEqual(recordsIn(settings));
  log('progress, imported lessons, results, preferences and class are intact');
}

async function checkPrograms(page: Page): Promise<void> {
  await setHash(page, '#lesson/assignment-replicaset');
  await click(page, '1 other version');
  await shows(page, /Other versions of/);
  expect(await page.$eval('dialog[open] pre', ({ textContent }) => textContent)).toBe(programs.draft);
  await closeDialog(page);
  await shell(page, 'cat replicaset.ts', programs.solution);
}

/** In the order of opening. */
const sandboxChecks: Record<string, (page: Page) => Promise<void>> = {
  async [titles.linux](page) {
    await checkWork(page, 'main');
    await shell(page, 'kubectl exec db -- cat /note', 'built\n');
  },
  // Without its state in this sandbox, a half-finished lesson would ask where to continue.
  async [titles.draft](page) {
    await setHash(page, '#lesson/reconciliation/1');
    await shows(page, /five ready replicas. \(passed\)/);
  },
  async [titles.solution](page) {
    await setHash(page, '#lesson/~homework');
    await shows(page, /Create the first. \(passed\)/);
    await checkPrograms(page);
  },
  [titles.marked]: (page) => shows(page, /75%: passed/),
  [titles.practice]: (page) => shows(page, /Create a ConfigMap: 75%/),
  [titles.unfinished]: (page) => markPaper(page, /100%: passed/),
};

async function checkTerm(page: Page, written: Written): Promise<void> {
  await checkLearnerData(page, written);
  for (const [title, check] of Object.entries(sandboxChecks)) {
    await page.setViewport(title === titles.linux ? desktop : phone);
    await switchTo(page, title);
    await shell(page, inventory, written.inventories[title]);
    await check(page);
    await checkStores(page);
    log(`${title} is intact`);
  }
}

/** Restores `oldBackup`, or else one that the current build writes. */
export async function upgradeTerm(setup: Setup, oldBackup?: string): Promise<void> {
  const written: Written = JSON.parse(readFileSync(writtenFile(setup), 'utf8'));
  const server = { ...setup, build: setup.newBuild, isClass: true };
  const file = await serving(server, async (url) => {
    const page = await openTab(setup.browser, url, phone);
    // First, so that the backup cannot rely on a migration that only opening a lesson or sandbox would run.
    const saved = oldBackup ?? (await backUp(page, setup.profile));
    await checkBuild(page, setup.newBuild);
    await checkTerm(page, written);
    await checkList(page);
    await page.close();
    return saved;
  });
  if (!setup.restores) return;
  await serving({ ...server, port: setup.port + 1 }, async (url) => {
    const page = await openTab(setup.browser, url, phone);
    // This sandbox has the same ID as the first one in the backup.
    await shell(page, 'echo lab > notes.txt');
    await renameSandbox(page, 'My sandbox', 'Lab');
    expect(await restore(page, file)).toMatch(/^Restored 6 sandboxes/);
    await clickAndLoad(page, 'Done');
    expect(await restore(page, file)).toBe('Nothing was added. 6 sandboxes were already here.');
    await closeDialog(page);
    await shell(page, 'cat notes.txt', 'lab\n');
    log('restored twice on another origin');
    await checkTerm(page, written);
    await checkList(page, 'Lab');
  });
}

export const from5b7677c: Scenario = {
  async write(setup) {
    await serving({ ...setup, build: setup.oldBuild, isClass: true }, (url, output) =>
      writeProfile(setup, url, output),
    );
  },
  upgrades: { closed: upgradeTerm },
};
