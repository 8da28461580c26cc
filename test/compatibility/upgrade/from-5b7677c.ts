// A term's work from 5b7677c is upgraded, backed up, and restored on another origin: the same class on the next port.
// Both origins must show what the old release showed.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { readRecords } from '../../e2e/learner-database.ts';
import { backUp, restore } from './backup.ts';
import { type Coursework, type TermSandbox, writeProgram } from './coursework.ts';
import { inLearnerSandboxes } from './coursework-in-learner-sandboxes.ts';
import type { LearnerRecords } from './old-storage.ts';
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
  openLesson,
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
import { titles, writeTerm } from './term.ts';
import { checkWork, markPaper } from './work.ts';

/** What the old release showed and stored. */
interface Written {
  inventories: Record<string, string>;
  records: LearnerRecords;
}

const writtenFile = ({ profile }: Setup) => join(profile, 'written.json');

export async function writeProfile(
  setup: Setup,
  url: string,
  output: () => string,
  coursework: Coursework,
): Promise<Page> {
  const page = await openTab(setup.browser, url);
  const inventories = await writeTerm(page, /#class=\w+/.exec(output())![0], setup.profile, coursework);
  const written: Written = { inventories, records: await setup.oldStorage.learnerRecords(page) };
  writeFileSync(writtenFile(setup), JSON.stringify(written));
  return page;
}

async function checkLearnerData(page: Page, { records }: Written, { passCount }: Coursework): Promise<void> {
  await setHash(page, '#lessons');
  for (const text of [
    /You are in a class as Ada/,
    new RegExp(`Controllers and reconciliation ${passCount} of \\d+ tasks`),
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
  expect(new Set(Object.values(await readRecords(page, 'examResults')))).toEqual(new Set(records.examResults));
  expect(await readRecords(page, 'settings')).toMatchObject(records.identity);
  log('progress, imported lessons, results, preferences and class are intact');
}

/** In the order of opening. */
const sandboxesOf = (coursework: Coursework): Record<string, TermSandbox> => ({
  [titles.linux]: {
    async check(page) {
      await checkWork(page, 'main');
      await shell(page, 'kubectl exec db -- cat /note', 'built\n');
    },
  },
  ...coursework.sandboxes,
  [titles.marked]: { check: (page) => shows(page, /75%: passed/) },
  [titles.practice]: { check: (page) => shows(page, /Create a ConfigMap: 75%/) },
  [titles.unfinished]: { check: (page) => markPaper(page, /100%: passed/) },
});

const listedTitles = (coursework: Coursework) =>
  Object.entries(sandboxesOf(coursework)).flatMap(([title, { hash }]) => (hash ? [] : title));

async function checkList(page: Page, coursework: Coursework, ...others: string[]): Promise<void> {
  await showSandboxes(page);
  const listed = async () => (await textsOf(page, 'dialog[open] li strong')).sort();
  await expect.poll(listed).toEqual([...listedTitles(coursework), ...others].sort());
  await closeDialog(page);
}

async function checkTerm(page: Page, written: Written, coursework: Coursework): Promise<void> {
  // `shell` accepts any output if an inventory is missing.
  expect(Object.keys(written.inventories)).toEqual(Object.keys(sandboxesOf(coursework)));
  await checkLearnerData(page, written, coursework);
  for (const [title, { hash, check }] of Object.entries(sandboxesOf(coursework))) {
    await page.setViewport(title === titles.linux ? desktop : phone);
    await (hash ? openLesson(page, hash) : switchTo(page, title));
    await shell(page, coursework.inventory, written.inventories[title]);
    await check(page);
    await checkStores(page);
    log(`${title} is intact`);
  }
}

/** Restores `oldBackup`, or else one that the current build writes. */
export async function upgradeTerm(setup: Setup, coursework: Coursework, oldBackup?: string): Promise<void> {
  const written: Written = JSON.parse(readFileSync(writtenFile(setup), 'utf8'));
  const server = { ...setup, build: setup.newBuild, isClass: true };
  const file = await serving(server, async (url) => {
    const page = await openTab(setup.browser, url, phone);
    // First, so that the backup cannot rely on a migration that only opening a lesson or sandbox would run.
    const saved = oldBackup ?? (await backUp(page, setup.profile));
    await checkBuild(page, setup.newBuild);
    await checkTerm(page, written, coursework);
    await checkList(page, coursework);
    await page.close();
    return saved;
  });
  if (!setup.restores) return;
  const listed = listedTitles(coursework).length;
  const lessons = coursework.lessonSandboxCount;
  const restored = `Restored ${listed} sandboxes`.concat(lessons > 0 ? `, ${lessons} lesson clusters` : '');
  await serving({ ...server, port: setup.port + 1 }, async (url) => {
    const page = await openTab(setup.browser, url, phone);
    // This sandbox has the same ID as the first one in the backup.
    await shell(page, 'echo lab > notes.txt');
    await renameSandbox(page, 'My sandbox', 'Lab');
    expect(await restore(page, file)).toMatch(new RegExp(`^${restored}`));
    await clickAndLoad(page, 'Done');
    expect(await restore(page, file)).toBe(`Nothing was added. ${listed + lessons} sandboxes were already here.`);
    await closeDialog(page);
    await shell(page, 'cat notes.txt', 'lab\n');
    log('restored twice on another origin');
    await checkTerm(page, written, coursework);
    await checkList(page, coursework, 'Lab');
  });
}

const courseworkOf04 = inLearnerSandboxes(writeProgram);

export const from5b7677c: Scenario = {
  async write(setup) {
    await serving({ ...setup, build: setup.oldBuild, isClass: true }, (url, output) =>
      writeProfile(setup, url, output, courseworkOf04),
    );
  },
  upgrades: { closed: (setup) => upgradeTerm(setup, courseworkOf04) },
};
