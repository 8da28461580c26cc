// Several learners share one browser profile, and join one class.

import { readFileSync } from 'node:fs';
import type { BrowserContext, Page } from '@playwright/test';
import { classServer } from './class-server.ts';
import { patiently as expect, ok, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash, resetLesson } from './lessons.ts';
import { withoutLinux } from './options.ts';

const { serve } = classServer();
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const shownLearner = (page: Page) => page.getByRole('region', { name: 'Learner', exact: true }).last();
const databases = (page: Page) =>
  page.evaluate(async () => (await indexedDB.databases()).map(({ name = '' }) => name).sort());

async function visit(context: BrowserContext, url: string): Promise<Page> {
  for (const page of context.pages()) await page.close();
  const page = await context.newPage();
  await page.goto(url);
  return page;
}

async function passFirstTask(page: Page): Promise<void> {
  await enterLesson(page, () => page.getByRole('button', { name: /^4\. Your first Deployment/ }).click());
  await ok(page, 'apply -f greeter.yaml');
}

async function handIn(page: Page, name: string) {
  await goToHash(page, '#lessons');
  await page.getByRole('button', { name: 'Hand in my progress' }).click();
  await button(page, 'Save my progress').click();
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, `I am ${name}`).click()]);
  return JSON.parse(readFileSync(await download.path(), 'utf8'));
}

test('each learner has their own row and work, a guest leaves nothing, and erasing spares the others', async ({
  browser,
}) => {
  test.setTimeout(600_000);
  const [link = '', board = ''] = await serve();
  const site = new URL('./', link).href;
  const teacher = await browser.newPage();
  await teacher.goto(board);
  const rowOf = (name: string) => teacher.getByRole('row', { name: new RegExp(`^${name}`) });
  const context = await browser.newContext();
  await withoutLinux(context);

  let page = await visit(context, site);
  await expect(button(page, 'Learn')).toBeVisible();
  await expect(page.getByText('Not you?')).toHaveCount(0);

  await test.step('Ada joins, and a reset takes nothing from her row', async () => {
    await page.goto(link);
    await page.getByRole('textbox', { name: 'Your name' }).fill('Ada');
    await button(page, 'Join').click();
    await expect(shownLearner(page)).toHaveText('Ada Not you?');
    await passFirstTask(page);
    await expect(rowOf('Ada').getByRole('cell')).toHaveText(/^1\//);
    await resetLesson(page);
    const { lessons } = await handIn(page, 'Ada');
    expect(lessons['01-from-yaml-to-process'].passed).toHaveLength(1);
  });

  await test.step('Bob is asked, and starts with nothing of hers', async () => {
    page = await visit(context, link);
    await expect(button(page, 'I am Ada')).toBeVisible();
    await page.reload();
    await expect(button(page, 'I am Ada')).toBeVisible();
    expect(await seriousProblems(page)).toEqual([]);
    await page.getByRole('textbox', { name: 'Your name' }).fill('ADA.');
    await button(page, 'Join').click();
    await expect(page.getByText('“Ada” is listed above')).toBeVisible();
    await page.getByRole('textbox', { name: 'Your name' }).fill('Bob');
    await button(page, 'Join').click();
    await expect(teacher.getByRole('rowheader')).toHaveText(['Ada', 'Bob']);
    await expect(shownLearner(page)).toHaveText('Bob Not you?');
    expect(await handIn(page, 'Bob')).toMatchObject({ name: 'Bob', lessons: {} });
  });

  await test.step('a guest works, closes the tab, and leaves nothing', async () => {
    await page.evaluate(() => window.drydock.ready.then(() => window.drydock.kubectl('get nodes')));
    const before = await databases(page);
    await shownLearner(page).getByRole('button').click();
    await Promise.all([page.waitForEvent('load'), button(page, 'Continue as a guest').click()]);
    await button(page, 'Learn').click();
    await passFirstTask(page);
    await expect(shownLearner(page)).toHaveText('Guest End session');
    page = await visit(context, site);
    await expect(page.getByRole('heading', { name: 'Who are you?' })).toBeVisible();
    expect(await seriousProblems(page)).toEqual([]);
    expect(await databases(page)).toEqual(before);
  });

  await test.step('Ada backs up and erases her data', async () => {
    await button(page, 'I am Ada').click();
    await shownLearner(page).getByRole('button').click();
    await button(page, 'Erase my data…').click();
    const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Back up first').click()]);
    await button(page, 'Done').click();
    await button(page, 'Erase everything').click();
    await expect(page.getByRole('button', { name: /^I am/ })).toHaveText(['I am Bob']);
    expect((await databases(page)).filter((name) => /first|drydock\/drydock\//.test(name))).toEqual([]);

    async function offerBackup(): Promise<void> {
      await button(page, 'Menu').click();
      await page.getByText('Restore a backup…').click();
      await page.getByLabel('Backup to restore').setInputFiles(await download.path());
    }
    await button(page, 'I am Bob').click();
    await offerBackup();
    await expect(page.getByRole('radio', { name: /my own work/ })).toBeDisabled();
    await page.getByRole('button', { name: /^change the learner/ }).click();
    await page.getByRole('textbox', { name: 'Your name' }).fill('Ada');
    await Promise.all([page.waitForEvent('load'), button(page, 'Continue').click()]);
    await offerBackup();
    await page.getByRole('radio', { name: /my own work/ }).check();
    await button(page, 'Restore').click();
    await Promise.all([page.waitForEvent('load'), button(page, 'Done').click()]);
    await expect(page.getByRole('button', { name: 'Sandbox: My sandbox (restored)' })).toBeVisible();
    const { lessons } = await handIn(page, 'Ada');
    expect(lessons['01-from-yaml-to-process'].passed).toHaveLength(1);
    await expect(teacher.getByRole('rowheader')).toHaveText(['Ada', 'Bob']);
  });
  await context.close();
  await teacher.close();
});

test('the page says that erasing is blocked, and continues when it has finished', async ({ context, page }) => {
  await withoutLinux(context);
  await page.goto('/');
  await ok(page, 'create configmap erased');
  const holder = await context.newPage();
  await holder.goto('/icon.svg');
  await holder.evaluate(() => void Object.assign(window, { held: indexedDB.open('drydock/drydock/etcd-1') }));
  await page.bringToFront();
  await button(page, 'Menu').click();
  await page.getByText('Erase my data').click();
  await button(page, 'Erase everything').click();
  await expect(page.getByRole('heading', { name: 'Some data is not erased yet' })).toBeFocused();
  expect(await seriousProblems(page)).toEqual([]);
  const left = (await databases(page)).filter((name) => /first|\/drydock\//.test(name));
  expect(left).toEqual(['drydock-learners/first', 'drydock/drydock/etcd-1']);
  await holder.close();
  await expect(button(page, 'Menu')).toBeVisible();
  await ok(page, 'create configmap erased');
  // The ID is used again only after its database has been deleted.
  expect((await databases(page)).filter((name) => name.startsWith('drydock-learners/'))).toEqual([
    'drydock-learners/first',
  ]);
});
