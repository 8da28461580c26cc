// Lessons on a laptop screen: overview, layout, checks, answer fields, Show me, reset and stored progress.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { loadFolder } from '../../scripts/lib/lesson-folders.ts';
import { patiently as expect, ok, seeOnScreen, seriousProblems } from './drydock.ts';
import { test } from './fixtures.ts';
import { leavePage, writeRecords } from './learner-database.ts';
import { enterLesson } from './lessons.ts';
import { smallCluster, withoutLinux } from './options.ts';
import { isReleaseTier } from './tier.ts';

// The home sandbox only leads to the lessons.
test.use(smallCluster);
test.describe.configure({ mode: 'serial' });
test.setTimeout(600_000);

let page: Page;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  page = await browser.newPage({ viewport: { width: 1366, height: 680 } });
  page.on('dialog', (dialog) => void dialog.accept());
  if (!isReleaseTier) await withoutLinux(page);
  await page.goto('/');
});
test.afterAll(() => page.close());

const button = (name: string | RegExp) => page.getByRole('button', { name, exact: true });
const region = (name: string) => page.getByRole('region', { name, exact: true });
const sizeOf = (name: string) =>
  region(name).evaluate((element) => ({ width: element.clientWidth, height: element.clientHeight }));
const task = (words: string | RegExp) =>
  page.getByRole('list', { name: 'Tasks' }).getByRole('listitem').filter({ hasText: words });

test('a lesson is found by a key term, and opens with its text, files and hints', async () => {
  await button('Learn').click();
  await expect(button('Start the course')).toBeVisible();
  await page.getByRole('searchbox', { name: 'Search the lessons' }).fill('pod template');
  await expect(button(/^1\. /)).toBeHidden();
  const card = button(/^4\. Your first Deployment/);
  await expect(card.locator('mark')).toHaveText(['Pod template', 'pod-template-hash']);
  await enterLesson(page, () => card.click());
  await expect(page.getByRole('heading', { name: '1. Declare the desired state' })).toBeVisible();
  await expect(page.getByRole('tab', { name: 'greeter.yaml' })).toHaveAttribute('aria-selected', 'true');
  await expect(task(/Apply greeter.yaml/)).toContainText('(open)');
  await expect(task(/Apply greeter.yaml/)).toBeInViewport({ ratio: 0.9 });
  await task(/Apply greeter.yaml/)
    .getByRole('button', { name: 'Hint' })
    .click();
  await expect(page.getByText('There is no Deployment named greeter in the namespace default.')).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
});

test('the text has a full-height column, and panes come forward without losing their state', async () => {
  expect(await sizeOf('Lesson')).toEqual({ width: 400, height: 636 });
  expect((await sizeOf('Lesson text')).height).toBeGreaterThan(480);
  expect((await sizeOf('Editor')).height).toBeGreaterThan(440);
  await expect(region('Cluster')).toBeHidden();
  await region('Editor').hover();
  await page.locator('.monaco [role="textbox"]').first().focus();
  await page.keyboard.insertText('#draft');
  await page.locator('.xterm').click();
  await page.keyboard.type('topic=layout\r');
  await button('Cluster').click();
  await button('Timeline').click();
  await expect(region('Editor')).toBeHidden();
  await expect(page.locator('.xterm')).toBeHidden();

  await button(/^Run kubectl get deployment/).click();
  await seeOnScreen(page, /not found[\s\S]*\$$/);
  expect((await sizeOf('Bottom panel')).height).toBeGreaterThan(220);
  await page.keyboard.type('echo still-$topic\r');
  await seeOnScreen(page, /still-layout/);
  await button('greeter.yaml').first().click();
  await expect(page.locator('.view-lines')).toContainText('#draft');
  await page.locator('.monaco [role="textbox"]').first().press('Control+z');
  await expect(page.locator('.view-lines')).not.toContainText('#draft');
});

test('panes are maximised, restored and resized with the keyboard', async () => {
  await button('Maximise the terminal').press('Enter');
  expect((await sizeOf('Bottom panel')).height).toBe(636);
  await expect(region('Editor')).toBeHidden();
  await expect(button('Restore the layout')).toBeFocused();
  await page.keyboard.press('Escape');
  await expect(region('Editor')).toBeVisible();
  await button('Maximise the lesson').press('Enter');
  expect((await sizeOf('Lesson')).width).toBe(1366);
  await button('greeter.yaml').first().click();
  await expect(region('Editor')).toBeVisible();
  await page.getByRole('separator', { name: 'Lesson width' }).press('ArrowLeft');
  expect((await sizeOf('Lesson')).width).toBe(384);
});

test('tasks pass when the cluster or the answer is correct', async () => {
  await page.getByRole('button', { name: /^Apply/ }).click();
  await expect(task(/Apply greeter.yaml/)).toContainText('(passed)');
  await page.getByRole('button', { name: 'Next', exact: true }).click();
  await expect(page.getByRole('heading', { name: '2. Deployment, ReplicaSet, Pod' })).toBeVisible();
  const name = await ok(page, 'get replicasets -l app=greeter -o jsonpath={.items[0].metadata.name}');
  await page.getByLabel('ReplicaSet name').fill(name);
  await button('Check').click();
  await expect(task(/Which ReplicaSet/)).toContainText('(passed)');
});

test('a manifest is fixed in the editor', async () => {
  await page.getByRole('button', { name: 'Next', exact: true }).click();
  await page.evaluate(() => {
    const text = window.drydock.files.read('greeter.yaml') as string;
    window.drydock.files.write('greeter.yaml', text.replace('cpu: "64"', 'cpu: 50m'));
  });
  await page.getByRole('button', { name: /^Apply/ }).click();
  await expect(task(/Lower the CPU request/)).toContainText('(passed)');
  await ok(page, 'rollout status deployment/greeter --timeout=90s');
});

test("the lesson's command works on a Linux node", { tag: '@release' }, async () => {
  expect(await ok(page, 'exec deploy/greeter -- cat /proc/1/comm')).toBe('nginx\n');
});

test('progress survives a reload', async () => {
  await page.reload();
  await expect(page.getByRole('heading', { name: '3. Why is the pod Pending?' })).toBeVisible();
  await expect(task(/Lower the CPU request/)).toContainText('(passed)');
  await expect(page.getByRole('button', { name: 'Step 1: Declare the desired state (done)' })).toBeVisible();
  expect((await sizeOf('Lesson')).width).toBe(384);
});

test('a command of the text runs in the terminal; a step has its own URL', async () => {
  // the whole list of events has to fit
  await button('Maximise the terminal').click();
  await page.getByRole('button', { name: 'Run kubectl describe pods --show-events' }).click();
  // the start of the output may have scrolled away
  await seeOnScreen(page, /\nEvents:\n[\s\S]*Successfully assigned default\/greeter[\s\S]*\n\$$/);
  expect(new URL(page.url()).hash).toBe('#lesson/first-deployment/why-is-the-pod-pending');
  await page.evaluate(() => {
    location.hash = '#lesson/first-deployment/1';
  });
  await expect(page.getByRole('heading', { name: '1. Declare the desired state' })).toBeVisible();
});

test('Reset starts without the progress; Show me asks, shows differences, solves steps and fills in answers', async () => {
  await expect(page.getByText('2 nodes ready', { exact: true })).toBeVisible();
  // The preparation of the new sandbox can be brief, so both of its signs are awaited together, on every frame.
  const isPreparing = () =>
    [...document.querySelectorAll('[role=status]')].some(
      (status) => status.checkVisibility() && status.textContent === 'The cluster is being prepared for this lesson.',
    ) && [...document.querySelectorAll('button:disabled')].some(({ textContent }) => textContent === 'Show me');
  await Promise.all([page.waitForFunction(isPreparing), page.getByRole('button', { name: 'Reset' }).click()]);
  await expect(task(/Apply greeter.yaml/)).toContainText('(open)');
  await expect.poll(() => page.evaluate(() => window.drydock.files.read('greeter.yaml'))).toContain('cpu: "64"');
  // A reset ends by opening step 1.
  await expect(button('Show me')).toBeEnabled();
  await page.getByRole('button', { name: /^Step 3/ }).click();
  const manifest = () => page.evaluate(() => window.drydock.files.read('greeter.yaml'));
  const own = `# my notes\n${await manifest()}`;
  await page.evaluate((text) => window.drydock.files.write('greeter.yaml', text), own);
  const solution = region('Solution');
  await button('Show me').click();
  await expect(solution.getByRole('listitem')).toHaveText([/^Step 1: /, /^Step 2: /, /^Step 3: /]);
  await expect(solution).not.toContainText('kubectl');
  await button('Show the solution').click();
  await expect(solution.getByRole('deletion')).toHaveText(['# my notes', /cpu: "64"/]);
  await expect(solution).toContainText('changes greeter.yaml');
  expect(await seriousProblems(page)).toEqual([]);
  expect(await manifest()).toBe(own);
  expect(await ok(page, 'get deployments')).not.toContain('greeter');

  await button('Apply the solution').click();
  await expect(task(/Lower the CPU request/)).toContainText('(passed)');
  await expect(solution).toContainText('The solution was applied.');
  await expect(button('Hide the solution')).toBeFocused();
  expect(await manifest()).not.toContain('cpu: "64"');
  await expect(page.getByRole('button', { name: /^Step 1.*done/ })).toBeVisible();
  await expect(page.getByRole('button', { name: /^Step 4: [^(]*$/ })).toBeVisible();
  await button(/^Step 2/).click();
  await expect(page.getByLabel('ReplicaSet name')).toHaveValue(/^replicaset\.apps\/greeter-\w+$/);
});

const importedLesson = (title: string, condition: string) => `---
title: ${title}
summary: Enable a feature.
minutes: 5
part: Troubleshooting
---
## Enable the cache
- [ ] \`enabled\` Set the flag.
  - check: ConfigMap/flags ${condition}
- [ ] \`owner\` Which team owns it?
  - answer: Team
  - check: ConfigMap/flags data.team = $answer

~~~sh
kubectl create configmap flags --from-literal=cache=off --from-literal=team=payments --from-literal=id=${'0'.repeat(80)}
~~~

## Recap
The cache was disabled.
`;

test('a Markdown-only lesson is imported from a folder, wraps its commands and checks its tasks', async () => {
  const folder = test.info().outputPath('course');
  const lessons = {
    '01-flags': importedLesson('Feature flags', 'data.cache = on'),
    '02-invalid': importedLesson('Invalid', 'data.cache ='),
    '03-more': importedLesson('More flags', 'data.cache = auto'),
  };
  for (const [name, text] of Object.entries(lessons)) {
    mkdirSync(join(folder, name), { recursive: true });
    writeFileSync(join(folder, name, 'lesson.md'), text);
  }
  await button('Learn').click();
  await button('Open lessons from a teacher').click();
  const chooser = page.waitForEvent('filechooser');
  await page.getByRole('button', { name: 'Open a folder' }).click();
  await (await chooser).setFiles(folder);
  await expect(page.getByText(/course\/02-invalid\/lesson.md:9: .*=/)).toBeVisible();
  await enterLesson(page, () => button(/Feature flags/).click());
  await expect(task('Set the flag')).toContainText('(open)');
  expect(
    await region('Lesson text')
      .locator('pre')
      .evaluate((pre) => pre.scrollWidth - pre.clientWidth),
  ).toBe(0);
  await button(/^Run kubectl create/).click();
  await task('Set the flag').getByRole('button', { name: 'Hint' }).click();
  await expect(page.getByText('ConfigMap flags has data.cache off, not on.')).toBeVisible();
  await page.getByRole('textbox', { name: 'Team' }).fill('unsent');
  await ok(page, `patch configmap flags -p '{"data":{"cache":"on"}}'`);
  await expect(task('Set the flag')).toContainText('(passed)');
  await expect(page.getByRole('textbox', { name: 'Team' })).toHaveValue('unsent');
});

test('a troubleshooting recap is hidden while tasks are open', async () => {
  await button('Step 2: Recap').click();
  await expect(page.getByText('The cache was disabled.')).toBeHidden();
  await button('Show the recap anyway').click();
  await expect(page.getByText('The cache was disabled.')).toBeVisible();
  await button('Go to step 1').click();
});

test('an answer gets a verdict and survives a reload; completion leads through the recap', async () => {
  const field = page.getByRole('textbox', { name: 'Team' });
  await field.fill('<b>search</b>');
  await field.press('Enter');
  await expect(page.getByText('"<b>search</b>" is not correct.')).toBeInViewport({ ratio: 1 });
  expect(await seriousProblems(page)).toEqual([]);
  await field.fill(' payments ');
  await field.press('Enter');
  await expect(task('Which team')).toContainText('(passed)');
  await page.reload();
  await expect(field).toHaveValue('payments');
  await expect(task('Set the flag')).toContainText('(passed)');
  await expect(button('Step 2: Recap (done)')).toBeVisible();
  await button('Continue: Recap').click();
  await expect(page.getByText('The cache was disabled.')).toBeVisible();
  await expect(page.getByText(/^Lesson completed/)).toBeVisible();
  await enterLesson(page, () => button('Next lesson: More flags').click());
  await expect(page.getByRole('heading', { name: 'More flags' })).toBeVisible();
});

test('a second import adds a lesson with the same ID, which is removed separately', async () => {
  const folder = test.info().outputPath('week-2');
  mkdirSync(join(folder, '01-flags'), { recursive: true });
  writeFileSync(join(folder, '01-flags', 'Lesson.md'), importedLesson('Week 2', 'data.cache = off'));
  await button('Learn').click();
  await button('Open lessons from a teacher').click();
  const chooser = page.waitForEvent('filechooser');
  await button('Open a folder').click();
  await (await chooser).setFiles(folder);
  await expect(button(/^Week 2/)).not.toContainText('completed');
  await page.getByRole('list', { name: 'From week-2' }).getByRole('button', { name: 'Remove' }).click();
  await expect(button(/^Week 2/)).toBeHidden();
  await expect(button(/^Feature flags/)).toContainText('completed');
});

test('a former URL opens the renamed lesson, with the progress and layout that an earlier release stored', async () => {
  const { lesson } = await loadFolder('etcd-and-raft');
  await leavePage(page);
  // An earlier release has no database, so the layout is only in localStorage.
  await writeRecords(page, 'settings', { layout: null });
  await page.evaluate(
    (passed) => {
      localStorage.setItem('drydock/lesson/06-the-majority', JSON.stringify({ started: true, step: 0, passed }));
      localStorage.setItem('drydock/layout', JSON.stringify({ left: 0.5, bench: 0.5, lesson: 0.56, lessonOpen: true }));
    },
    lesson.steps[0]?.tasks.map(({ id }) => id),
  );
  await page.goto('/#lesson/06-the-majority/2');
  await expect(page).toHaveURL(/#lesson\/etcd-and-raft\/losing-quorum$/);
  await expect(button(/^Step 1: .*\(done\)$/)).toBeVisible();
  await expect(button(/^Step 2: [^(]*$/)).toHaveAttribute('aria-current', 'step');
  await expect(button('Show me')).toBeEnabled();
  expect((await sizeOf('Lesson')).width).toBe(400);
  await button('Close the lesson').click();
  expect((await sizeOf('Editor')).width).toBe(683);
});

test('outside a lesson, a maximised pane fills the window', async () => {
  await button(/^More views/).click();
  await page.getByRole('menuitemradio', { name: /^Cluster/ }).click();
  await button(/^etcd-1/).click();
  for (const name of ['editor', 'cluster view', 'terminal', 'inspector']) {
    await button(`Maximise the ${name}`).click();
    await expect(page.locator('[data-pane]:visible')).toHaveCount(1);
    await expect(page.locator('[data-pane]:visible')).toHaveJSProperty('clientWidth', 1366);
    await button('Restore the layout').click();
    await expect(page.locator('[data-pane]:visible')).toHaveCount(4);
  }
});
