// A practice exam from its link to its result.

import type { Page } from '@playwright/test';
import { exposeAnnouncements } from './announcements.ts';
import { patiently as expect, ok, seriousProblems } from './drydock.ts';
import { addLearnerData } from './earlier-file.ts';
import { test } from './fixtures.ts';
import { leavePage, readRecords, readSettings, storeLessons, writeRecords } from './learner-database.ts';

// on a phone the nodes are hollow, so the sandbox starts quickly
test.use({ viewport: { width: 390, height: 844 } });
test.setTimeout(300_000);

const task = `---
title: Create a ConfigMap
summary: One object.
minutes: 2
domains: {ckad: environment}
revisit: first-deployment
---

## Task

Create the ConfigMap \`settings\` in \`@{ns}\`, with \`mode\` set to \`fast\`.

- [ ] \`exists\` It exists.
  - check: ConfigMap/settings in @{ns}
  - points: 3
- [ ] \`mode\` It has the mode.
  - check: ConfigMap/settings in @{ns} data.mode = fast
`;

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const andLoad = (page: Page, action: Promise<unknown>) => Promise.all([page.waitForEvent('load'), action]);
const why = (page: Page) => page.evaluate(() => window.drydock.shell('why namespace/default'));

async function save(page: Page): Promise<string> {
  await button(page, /^Sandbox: /).click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    button(page, /^Back up to a file: /)
      .first()
      .click(),
  ]);
  await page.keyboard.press('Escape');
  return download.path();
}

async function offer(page: Page, file: string): Promise<void> {
  await button(page, /^Sandbox: /).click();
  await page.getByLabel('Sandbox to open').setInputFiles(file);
}

/** Moves the start of the open tab's paper into the past, as if the tab had been closed for that long. */
async function returnAfter(page: Page, minutes: number): Promise<void> {
  const url = page.url();
  await leavePage(page);
  const sittings = await readSettings<{ began: number; isMarked: boolean }>(page, 'exam-sitting');
  const [key, sitting] = sittings.find(([, { isMarked }]) => !isMarked)!;
  const began = sitting.began - minutes * 60_000;
  await writeRecords(page, 'sandboxSettings', { [key]: JSON.stringify({ ...sitting, began }) });
  await page.goto(url);
}

test('a paper ends when its time ran out, and files take it and an earlier release’s result to another browser', async ({
  page,
  browser,
}) => {
  await storeLessons(page, { 'settings/lesson.md': task });
  await page.goto('/#exam/ckad/week-3/~');
  await andLoad(page, button(page, 'Start in a new cluster').click());
  await expect(page.getByRole('timer')).toHaveText(/^0:(09|10):/);
  await button(page, 'Flag').click();
  await expect(button(page, 'Task 1 weight 100% flagged')).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
  expect((await why(page)).stderr).toContain('off during an exam');
  const namespace = await page.locator('[data-name]').nth(1).textContent();
  await ok(page, `create configmap settings -n ${namespace} --from-literal=mode=slow`);
  await expect(button(page, 'Keep')).toBeHidden();
  const unfinished = await save(page);

  // The timer does not count the time in which the cluster restarts.
  await page.route('**/kube-apiserver-*.js', async (route) => {
    await expect(page.getByText('Timer stopped')).toBeVisible();
    await page.waitForTimeout(1000);
    const timeLeft = await page.getByRole('timer').textContent();
    await page.waitForTimeout(6000);
    expect.soft(await page.getByRole('timer').textContent()).toBe(timeLeft);
    await route.continue();
  });
  await page.reload();
  await ok(page, `get configmap settings -n ${namespace}`);
  await expect(page.getByText('Timer stopped')).toBeHidden();
  await page.unrouteAll({ behavior: 'wait' });

  await returnAfter(page, 60);
  await expect(page.getByText('75%: passed')).toBeVisible();
  await page.getByText('1. Create a ConfigMap').click();
  await expect(page.getByText('has data.mode slow, not fast')).toBeVisible();
  expect((await why(page)).stderr).not.toContain('exam');
  const marked = await save(page);
  await addLearnerData(page, marked);

  await andLoad(page, button(page, 'Back to my sandbox').click());
  await page.evaluate(() => location.assign('#exams'));
  await expect(page.getByRole('dialog').getByRole('region', { name: 'Practice exams' })).toContainText('75%, passed');
  await page.close();

  const other = await browser.newPage();
  await other.goto('/?cluster=sandbox-0123456789ab');
  await expect(other.getByRole('dialog')).toContainText('stored in another browser');
  await button(other, 'Continue').click();
  await other.setViewportSize({ width: 390, height: 400 });
  await offer(other, unfinished);
  await expect(button(other, 'Open cluster')).toBeInViewport({ ratio: 1 });
  await other.setViewportSize({ width: 390, height: 844 });
  await other.getByLabel('Count its unfinished exam as mine').check();
  await andLoad(other, button(other, 'Open cluster').click());
  await expect(button(other, 'Task 1 weight 100% flagged')).toBeVisible();
  await expect(other).toHaveURL(/\?cluster=lesson#exam\/ckad\/week-3\/~$/);
  await ok(other, `patch configmap settings -n ${namespace} -p '{"data":{"mode":"fast"}}'`);
  other.once('dialog', (dialog) => void dialog.accept());
  await button(other, 'End exam').click();
  await expect(other.getByText('100%: passed')).toBeVisible();

  await offer(other, marked);
  await other.getByLabel('Add 1 exam result').check();
  await andLoad(other, button(other, 'Open cluster').click());
  await expect(other.getByText('75%: passed')).toBeVisible();
  await button(other, 'All exams').click();
  await expect(other.getByText(/%, passed/)).toHaveText(['100%, passed', '75%, passed']);
  other.once('dialog', (dialog) => void dialog.accept());
  await button(other, /^Remove the result/)
    .first()
    .click();
  await expect(other.getByRole('listitem').filter({ hasText: '75%, passed' }).locator(':focus')).toBeVisible();
  await other.close();

  const classmate = await browser.newPage();
  const stored = async () => Object.keys(await readRecords(classmate, 'examResults'));
  await classmate.goto('/');
  await offer(classmate, unfinished);
  await andLoad(classmate, button(classmate, 'Open cluster').click());
  await ok(classmate, `get configmap settings -n ${namespace}`);
  classmate.once('dialog', (dialog) => void dialog.accept());
  await button(classmate, 'End exam').click();
  await expect(classmate.getByText('75%: passed')).toBeVisible();
  expect(await stored()).toEqual([]);
  await button(classmate, 'It is my own work: add the result').click();
  await expect.poll(stored).toHaveLength(1);
  await classmate.close();
});

test('extra time moves the deadline, an untimed paper has none, and the results record both', {
  tag: '@release',
}, async ({ page }) => {
  await storeLessons(page, { 'a/lesson.md': task, 'b/lesson.md': task });
  const announcements = await exposeAnnouncements(page);
  const heading = (name: string) => page.getByRole('heading', { name, exact: true });
  await page.goto('/#exam/ckad/week-3/~');
  await expect(heading('2 tasks in 15 minutes')).toBeFocused();
  await page.getByLabel('100% extra time').check();
  await expect(heading('2 tasks in 30 minutes')).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
  await andLoad(page, button(page, 'Start in a new cluster').click());
  await expect(page.getByRole('timer')).toHaveText(/^0:(29|30):/);
  await button(page, 'Next').click();
  await expect(heading('Task 2')).toBeFocused();

  await returnAfter(page, 21);
  await expect(announcements.filter({ hasText: 'left in the exam' })).toHaveText([/^[89] minutes/]);
  await expect(page.getByRole('timer')).toHaveText(/^0:0[78]:/);
  await returnAfter(page, 60);
  await expect(heading('0%: not passed')).toBeFocused();
  await expect(page.getByText(/You took 3[01] minutes \(100% extra time\)/)).toBeVisible();

  await button(page, 'New paper').click();
  await expect(page.getByLabel('100% extra time')).toBeChecked();
  await page.getByLabel('Untimed').check();
  await andLoad(page, button(page, 'Start in a new cluster').click());
  await expect(heading('Task 1')).toBeVisible();
  await returnAfter(page, 48 * 60);
  await ok(page, 'get namespaces');
  await expect(page.getByText('Untimed')).toBeVisible();
  await expect(page.getByRole('timer')).toBeHidden();
  page.once('dialog', (dialog) => void dialog.accept());
  await button(page, 'End exam').click();
  await expect(page.getByText('You took 48 hours (untimed).')).toBeVisible();
  await button(page, 'All exams').click();
  await expect(page.getByRole('listitem').filter({ hasText: '0%, not passed' })).toHaveText([
    /untimed/,
    /100% extra time/,
  ]);
});

test('giving up the fault of a CKA paper repairs the cluster and keeps its marks', { tag: '@release' }, async ({
  page,
}) => {
  test.setTimeout(900_000);
  const slowly = { timeout: 300_000 };
  // In this paper, the API server is down.
  await page.goto('/#exam/cka/4');
  await andLoad(page, button(page, 'Start in a new cluster').click());
  const notice = page.getByRole('region', { name: 'Fault', exact: true });
  await expect(notice).toContainText('affects the whole cluster', slowly);
  expect(await seriousProblems(page)).toEqual([]);
  await page.reload();
  const file = await page.locator('[data-name$="component.txt"]').textContent();
  await page.evaluate((path) => window.drydock.shell(`echo kube-apiserver > ${path}`), file);

  page.on('dialog', (dialog) => void dialog.accept());
  await button(page, 'Give up and repair').click();
  await expect(notice).toContainText('its fault is repaired', slowly);
  await page.reload();
  await expect(notice).toContainText('its fault is repaired');
  await ok(page, 'get node node03');
  await page.evaluate((path) => window.drydock.shell(`rm ${path}`), file);

  await button(page, 'End exam').click();
  await expect(page.getByText('Task 1 was marked first')).toBeVisible(slowly);
  await page.getByText('1. Repair the control plane').click();
  // Other components may still have been starting after the reload.
  await expect(page.getByText(/Not running: .*kube-apiserver/)).toBeVisible();
  await expect(page.getByText('component.txt is missing')).toBeHidden();
});
