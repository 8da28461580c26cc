// The page under imitations of browsers' translators, which put an accent on every vowel that they translate.

import type { Locator, Page } from '@playwright/test';
import { startTranslator, type Translator, type TranslatorName, untranslated } from '../support/translator.ts';
import { useCourseHost } from './course-host.ts';
import { patiently as expect, ok, seeOnScreen, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { storeLessons } from './learner-database.ts';
import { lessonIsReady } from './lessons.ts';

// A page that loads on a narrow screen gets hollow nodes.
test.use({ viewport: { width: 800, height: 900 } });
test.setTimeout(240_000);

const translated = (text: string) => text.replace(/[aeiou]/g, '$&\u0301').normalize();
const button = (within: Page | Locator, name: string) => within.getByRole('button', { name: translated(name) });
const exactButton = (page: Page, name: string) => page.getByRole('button', { name: translated(name), exact: true });

let errors: string[] = [];
test.beforeEach(({ page }) => {
  errors = [];
  page.on('pageerror', ({ message }) => errors.push(message));
});
test.afterEach(() => expect(errors).toEqual([]));

async function translate(page: Page, name: TranslatorName) {
  await page.setViewportSize({ width: 1440, height: 900 });
  await expect(page.getByText('This page can be translated.')).toBeAttached();
  return page.evaluateHandle<Translator, TranslatorName>(startTranslator, name);
}

/** The letters of a text, without accents and sorted, because translators change both. */
const lettersOf = (text: string) => untranslated(text).match(/\S/g)?.sort().join('');
const lettersIn = async (element: Locator) => lettersOf((await element.textContent()) ?? '');

for (const name of ['chrome', 'edge', 'firefox', 'safari'] as const) {
  const tag = name === 'chrome' ? [] : ['@release'];

  test(`a lesson, a quiz, live values and dialogs work under ${name}`, { tag }, async ({ page }) => {
    await page.goto('/#lesson/first-application');
    await lessonIsReady(page);
    const translator = await translate(page, name);
    const lesson = page.getByRole('region', { name: translated('Lesson text') });
    const heading = lesson.getByRole('heading', { level: 3 });
    const pods = page.locator('button.pod', { hasText: 'welcome' });

    await test.step('a hint opens, commands run as written, and the task passes', async () => {
      await expect(heading).toHaveText(translated('1. Serve a web page'));
      await exactButton(page, 'Hint').click();
      await exactButton(page, 'Another hint').click();
      await expect(lesson).toContainText(translated('Kubernetes itself may need a minute to start.'));
      await expect(lesson.locator('pre')).toContainText('kubectl create deployment welcome --image=nginx:1.22');
      await lesson.locator('[data-run]').first().click();
      await seeOnScreen(page, /deployment.apps\/welcome created/);
      await lesson.locator('[data-run]').last().click();
      await expect(button(page, 'Tasks 1/1')).toBeVisible();
      await expect(lesson).toContainText(translated('(passed)'));
      await expect(lesson).not.toContainText(translated('(open)'));
      await expect(lesson).not.toContainText(translated('may need a minute'));
    });

    await test.step('Next and Back replace the text', async () => {
      const first = await lettersIn(lesson);
      await exactButton(page, 'Next').click();
      await expect(heading).toHaveText(translated('2. Images and containers'));
      await expect(button(page, 'Tasks 0/1')).toBeVisible();
      await exactButton(page, 'Back').click();
      await expect(heading).toHaveText(translated('1. Serve a web page'));
      await expect.poll(() => lettersIn(lesson)).toBe(first);
    });

    await test.step('a quiz changes its verdict', async () => {
      await button(page, 'Step 7:').click();
      const quiz = lesson.getByRole('group');
      await quiz.getByText(translated('A blog with many readers')).click();
      await expect(quiz).toContainText(translated('Incorrect. Try again.'));
      await quiz.getByText(translated('A retailer whose')).click();
      await expect(quiz).toContainText(translated('Correct.'));
      await expect(quiz).not.toContainText(translated('Try again'));
    });

    await test.step('pods and the cluster status stay current, and names are unchanged', async () => {
      await ok(page, 'scale deployment welcome --replicas=3');
      await expect(pods).toHaveText([/Running/, /Running/, /Running/]);
      await ok(page, 'scale deployment welcome --replicas=1');
      await expect(pods).toHaveText([/Running/]);
      const status = page.locator('header p.status');
      await expect(status).toHaveText(translated('2 nodes ready'));
      await page.evaluate(() => window.drydock.cluster?.faults.kill('node-2'));
      await expect.poll(() => lettersIn(status)).toBe(lettersOf('node-2 is down'));
      await expect(status).toContainText('node-2');
      await expect(page.locator('body')).not.toContainText(translated('welcome-'));
    });

    await test.step('a menu opens a dialog, whose text follows its state', async () => {
      await exactButton(page, 'Menu').click();
      await page.getByRole('menu').getByText(translated('Share this cluster'), { exact: true }).click();
      const dialog = page.getByRole('dialog');
      await expect(dialog.getByLabel(translated('Link'), { exact: true })).toHaveValue(/#sandbox=/);
      await page.context().grantPermissions(['clipboard-write']);
      await button(dialog, 'Copy').first().click();
      await expect(dialog.getByRole('button', { name: translated('Copied'), exact: true })).toBeVisible();
      await page.keyboard.press('Escape');
      await expect(dialog).toBeHidden();
    });

    await test.step('the editor is unchanged', async () => {
      await page.evaluate(() => window.drydock.files.write('note.yaml', 'kind: Namespace\n'));
      await page.evaluate(() => window.drydock.shell('code note.yaml'));
      await expect(page.locator('.monaco-editor .view-lines').first()).toContainText('Namespace');
      await translator.evaluate((each) => each.idle());
      await expect(page.locator('.monaco-editor .view-lines').first()).toContainText('Namespace');
      await seeOnScreen(page, /deployment.apps\/welcome created/);
    });

    await test.step('the translated text is what the page shows afterwards', async () => {
      const before = await lettersIn(lesson);
      await translator.evaluate((each) => each.showOriginal());
      const original = page.locator('[data-pane="lesson"] section.body');
      expect(await lettersIn(original)).toBe(before);
      await page.getByRole('button', { name: /^B[aá]ck$/ }).click();
      await expect(original.getByRole('heading', { level: 3 })).toHaveText("6. Read a program's log");
    });
  });
}

const task = `---
title: Create a ConfigMap
summary: One object.
minutes: 2
domains: {ckad: environment}
---
## Task
Create the ConfigMap \`settings\` in \`@{ns}\`.

- [ ] \`exists\` It exists.
  - check: ConfigMap/settings in @{ns}
`;

test("an exam's clock keeps running, and its names are unchanged", async ({ page }) => {
  await storeLessons(page, { 'settings/lesson.md': task });
  await page.goto('/#exam/ckad/week-3/~');
  await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Start in a new cluster' }).click()]);
  const clock = page.getByRole('timer');
  await expect(clock).toHaveText(/0:09:/);
  await translate(page, 'chrome');
  await expect(page.getByText(translated('Create the ConfigMap'))).toBeVisible();
  await expect(page.locator('[data-name]').first()).toHaveText('settings');
  for (let tick = 0; tick < 3; tick++) await expect(clock).not.toHaveText((await clock.textContent()) ?? '');
  await expect(clock).toHaveText(/^0:0\d:\d\d$/);
});

test.describe('a course that declares its language', () => {
  const host = useCourseHost();

  test('marks its own text, and leaves the interface and bundled lessons in English', async ({ page }) => {
    host.write('source', {
      'course.yaml':
        'title: الحوسبة\nlanguage: ar\nsections: [{title: الأسبوع, lessons: [./campus, probes]}]\nassignments: [replicaset]',
      'campus/lesson.md': `---\ntitle: الحرم\nsummary: ملخص.\nminutes: 5\nafter: [probes]\n---\n## البداية
أنشئ النطاق \`campus\` بهذا الأمر:\n\n\`\`\`\nkubectl create namespace campus\n\`\`\`\n\n- أولا\n- ثانيا\n
### Quiz: ما الذي يفعله \`kubectl get ns\`؟\n\n- (x) يسرد النطاقات.\n- ( ) يحذف النطاقات.\n\n> هذا صحيح.\n
- [ ] \`created\` أنشئ النطاق \`campus\` الآن.\n  - check: Namespace/campus\n`,
    });
    host.drydock('export', host.path('www/cloud'), `--course=${host.path('source')}`);
    const languageOf = (text: Locator) =>
      text.evaluate(
        (element) => `${element.closest('[lang]')?.getAttribute('lang')} ${getComputedStyle(element).direction}`,
      );

    await page.goto(host.url('/cloud/'));
    expect(await languageOf(page.getByRole('heading', { name: 'الحوسبة' }))).toBe('ar rtl');
    expect(await languageOf(page.getByRole('heading', { name: 'الأسبوع' }))).toBe('ar rtl');
    expect(await languageOf(page.getByText('Liveness, readiness and startup probes'))).toBe('en ltr');
    expect(await languageOf(page.getByRole('heading', { name: 'Programming assignments' }))).toBe('en ltr');
    expect(await languageOf(page.getByRole('button', { name: 'الحرم' }).getByText('Builds on'))).toBe('en ltr');
    const firstLesson = page.getByRole('region', { name: 'First lesson' });
    for (const text of ['الحرم', 'ملخص']) expect(await languageOf(firstLesson.getByText(text)), text).toBe('ar rtl');

    await Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Start the course' }).click()]);
    await lessonIsReady(page);
    const lesson = page.getByRole('region', { name: 'Lesson text' });
    for (const text of ['البداية', 'بهذا الأمر', 'يسرد النطاقات', 'الآن'])
      expect(await languageOf(lesson.getByText(text)), text).toBe('ar rtl');
    await expect(lesson.locator('pre')).toHaveCSS('direction', 'ltr');
    await expect(page.getByRole('button', { name: /^Sandbox: / }).getByText('الحرم')).toHaveCSS('direction', 'rtl');
    const task = lesson.getByRole('listitem').filter({ hasText: 'الآن' });
    const leftOf = async (part: Locator) => (await part.boundingBox())?.x ?? Number.NaN;
    expect(await leftOf(task.locator('i'))).toBeGreaterThan(await leftOf(task.getByText('الآن')));
    expect(await languageOf(page.getByRole('button', { name: 'Next', exact: true }))).toBe('en ltr');
    await lesson.locator('[data-run]').click();
    await waitFor(page, 'get namespace campus', (stdout) => stdout.includes('Active'));
  });
});
