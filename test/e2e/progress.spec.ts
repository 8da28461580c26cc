// Lesson progress between computers and classmates, and on full storage. merge-laws.test.ts covers the merge itself.

import { readFileSync } from 'node:fs';
import type { Browser, Page } from '@playwright/test';
import { choose, patiently as expect, ok, seriousProblems, waitFor } from './drydock.ts';
import { addLearnerData } from './earlier-file.ts';
import { test } from './fixtures.ts';
import { readProgress, writeProgress, writeRecords } from './learner-database.ts';
import { goToHash, lessonIsReady } from './lessons.ts';
import { withoutLinux } from './options.ts';

test.setTimeout(300_000);

const [right, wrong] = [/in the existing Deployment/, /Apply the same manifest again/];
const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const reloadWith = (page: Page, name: string) => Promise.all([page.waitForEvent('load'), button(page, name).click()]);
const progress = (page: Page) => readProgress(page, '01-from-yaml-to-process');
/** The choices in each question, oldest first. */
const choices = async (page: Page) =>
  Object.values((await progress(page))?.answers ?? {}).map((all) => all.map(({ value }) => value));

const quiz = '#lesson/first-deployment/6';

async function computer(browser: Browser, hash = ''): Promise<Page> {
  const page = await browser.newPage();
  await withoutLinux(page);
  await page.goto(`/${hash}`);
  await waitFor(page, 'get nodes', (stdout) => stdout.includes('node-1'));
  return page;
}

async function showQuiz(page: Page): Promise<void> {
  await goToHash(page, quiz);
  await lessonIsReady(page);
}

async function answer(page: Page, ...names: RegExp[]): Promise<void> {
  await showQuiz(page);
  for (const name of names) await page.getByRole('radio', { name }).click();
}

async function save(page: Page, item: 'Sandboxes' | 'Back up everything'): Promise<string> {
  const downloading = page.waitForEvent('download');
  await choose(page, 'Menu', item);
  if (item === 'Sandboxes') await button(page, /^Back up to a file/).click();
  const download = await downloading;
  const path = test.info().outputPath(`${Date.now()}-${download.suggestedFilename()}`);
  await download.saveAs(path);
  await page.keyboard.press('Escape');
  return path;
}

async function offer(page: Page, path: string): Promise<void> {
  await choose(page, 'Menu', 'Sandboxes');
  await page.getByLabel('Sandbox to open').setInputFiles(path);
}

test("an earlier sandbox file's progress is added only on request, and no answer is lost", async ({ browser }) => {
  const classmate = await computer(browser, quiz);
  await answer(classmate, wrong, right);
  await expect.poll(() => choices(classmate)).toEqual([[0, 1]]);
  const file = await save(classmate, 'Sandboxes');
  await addLearnerData(classmate, file);
  await classmate.close();

  const page = await computer(browser);
  const consent = page.getByLabel('Add its lesson progress to mine');
  await offer(page, file);
  await reloadWith(page, 'Open cluster');
  await waitFor(page, 'get nodes', (stdout) => stdout.includes('node-1'));
  expect.soft(await progress(page)).toBeUndefined();

  await answer(page, right);
  await offer(page, file);
  await consent.check();
  await reloadWith(page, 'Open cluster');
  expect(await choices(page)).toEqual([[0, 1, 1]]);
  await page.close();
});

test("a sandbox's backup continues its lesson only as the learner's own work", async ({ browser }) => {
  const classmate = await computer(browser, quiz);
  await answer(classmate, right);
  const file = await save(classmate, 'Sandboxes');
  await classmate.close();

  const page = await computer(browser);
  await offer(page, file);
  await reloadWith(page, 'Open cluster');
  await waitFor(page, 'get nodes', (stdout) => stdout.includes('node-1'));
  expect(await progress(page)).toBeUndefined();

  await offer(page, file);
  await page.getByLabel('Continue its lesson').check();
  await reloadWith(page, 'Open cluster');
  await lessonIsReady(page);
  await expect(page.getByRole('radio', { checked: true })).toHaveCount(0);
  await page.close();
});

test('a backup brings a correction home, and a finished lesson stays finished', async ({ browser }) => {
  const setPassed = (page: Page, work: object) => writeProgress(page, '03-a-new-version', { started: true, ...work });
  const original = ['rolled', 'stuck-and-open', 'back', 'never-fewer'];
  const lab = await computer(browser, quiz);
  await answer(lab, right);
  await setPassed(lab, { revision: 2, passed: [...original, 'client-running'] });
  const backup = await save(lab, 'Back up everything');
  await lab.close();

  const home = await computer(browser, quiz);
  await answer(home, wrong);
  await setPassed(home, { revision: 1, passed: original });
  await offer(home, backup);
  await home.getByLabel('This is my own work').check();
  await button(home, 'Restore').click();
  await reloadWith(home, 'Done');
  await showQuiz(home);
  await expect.soft(home.getByRole('radio', { name: right })).toBeChecked();
  expect(await choices(home)).toEqual([[1, 0]]);
  await goToHash(home, '#lessons');
  await expect(button(home, /^\d+\. Rolling updates/)).toContainText('completed');
  await home.close();
});

test('on full storage, progress reaches the class and a backup, and is stored once there is space', async ({
  browser,
}) => {
  const page = await computer(browser, '#lesson/first-deployment');
  const reports: string[] = [];
  await page.route('**/class', (route) => {
    reports.push(route.request().postData() ?? '');
    return route.fulfill({ status: 204 });
  });
  await writeRecords(page, 'settings', { name: 'Ada', class: { code: 'c', key: 'k' } });
  await page.reload();
  await lessonIsReady(page);
  const tasks = page.getByRole('list', { name: 'Tasks' });
  await expect(tasks).toContainText('(open)');
  await expect.poll(async () => (await progress(page))?.started).toBe(true);
  // A real quota would also stop etcd, so that no task could pass.
  await page.evaluate(() => {
    const { put } = IDBObjectStore.prototype;
    sessionStorage.setItem('e2e-full', 'yes');
    IDBObjectStore.prototype.put = function (...args) {
      if (sessionStorage.getItem('e2e-full') && this.transaction.db.name.startsWith('drydock-learners/'))
        throw new DOMException('full', 'QuotaExceededError');
      return put.apply(this, args);
    };
  });
  await ok(page, 'apply -f greeter.yaml');
  await expect(tasks).not.toContainText('(open)');
  const banner = page.getByText('Storage is full');
  await expect.soft(banner).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
  await expect.soft.poll(() => reports.at(-1)).toContain('deployment-stored');
  expect.soft(readFileSync(await save(page, 'Back up everything'), 'latin1')).toContain('"passed":["deployment-stored');

  const mayLeave = () => page.evaluate(() => dispatchEvent(new Event('beforeunload', { cancelable: true })));
  expect(await mayLeave()).toBe(false);
  expect((await progress(page))?.passed).toEqual([]);
  await goToHash(page, '#exam/ckad/full');
  await button(page, 'Start in a new cluster').click();
  const exam = page.getByRole('region', { name: 'Exam', exact: true });
  await expect(exam.getByRole('alert')).toContainText(/no space left/i);
  await expect(exam.getByRole('button', { name: /^Back up to a file/ })).toBeInViewport({ ratio: 1 });
  await page.evaluate(() => sessionStorage.removeItem('e2e-full'));
  await expect(banner).toBeHidden();
  expect(await mayLeave()).toBe(true);
  expect((await progress(page))?.passed).toEqual(['deployment-stored']);
  await page.close();
});
