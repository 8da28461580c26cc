// A teacher changes lessons and exam tasks that a student has started, and exports the course again.

import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { lessonStash } from '../../src/base/files/path.ts';
import { recordOfWork } from '../../src/cluster/learner/progress.ts';
import { cacheControl } from '../support/static-host.ts';
import { useCourseHost } from './course-host.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { leavePage, readRecords, readSettings, removeSettings, writeRecords } from './learner-database.ts';
import { enterLesson } from './lessons.ts';

// A narrow window gets hollow nodes.
test.use({ viewport: { width: 800, height: 900 } });
test.setTimeout(600_000);

const host = useCourseHost(cacheControl('no-store'));
const publish = () => `${host.drydock('export', 'www', '--course=course', '--offline')}`;
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const press = (page: Page, name: string) => Promise.all([page.waitForEvent('load'), button(page, name).click()]);
const file = (page: Page, name: string) => page.evaluate((path) => window.drydock.files.read(path), name);
const lessonOpens = (page: Page) => expect(page.getByRole('list', { name: 'Tasks' })).toBeVisible();

function edit(path: string, from: string, to: string): void {
  writeFileSync(host.path('course', path), readFileSync(host.path('course', path), 'utf8').replace(from, to));
}

async function visit(page: Page, url: string): Promise<void> {
  await page.goto('about:blank');
  await page.goto(host.url(url));
}

const readPasses = async (page: Page) =>
  Object.values(await readRecords(page, 'lessons')).flatMap((progress) => recordOfWork(progress).passed);

/** Edits the lesson's file, and passes its first task. */
async function work(page: Page): Promise<void> {
  await lessonOpens(page);
  await expect.poll(() => file(page, 'campus-web.yaml')).toBeTruthy();
  await page.evaluate(() => window.drydock.shell('echo "# mine" >> campus-web.yaml; sync'));
  await ok(page, 'apply -f campus-web.yaml');
  await waitFor(page, 'get deployment campus-web', (stdout) => stdout.includes('1/1'));
  await expect.poll(() => readPasses(page)).toContain('deployed');
}

test.beforeEach(() => void host.drydock('init', 'course'));

test("a student's work stays reachable when a lesson's cluster and images change", { tag: '@release' }, async ({
  page,
}) => {
  const lesson = '#lesson/course.campus-web';
  publish();
  await visit(page, lesson);
  await work(page);

  edit('campus-web/lesson.md', 'minutes: 5', 'minutes: 5\nimages: {acme/shop: nginx}');
  expect(publish()).toContain('cluster or images was added');
  await visit(page, lesson);
  await expect(
    page.getByText('Your earlier objects and files are kept in the sandbox Scaling the campus'),
  ).toBeVisible();
  await press(page, 'Start in a new cluster');
  await expect(page.getByText("The lesson's files were copied here")).toBeVisible();
  await expect(button(page, 'Scaling the campus website')).toBeVisible();
  await expect.poll(() => file(page, 'campus-web.yaml')).toContain('# mine');
  // The lesson belongs to the new sandbox only once it has started there.
  await lessonOpens(page);
  await expect(page.getByText('The cluster is being prepared')).toBeHidden();
  await ok(page, 'create configmap notes');

  edit('campus-web/lesson.md', 'acme/shop: nginx', 'acme/shop: nginx, acme/cart: nginx');
  expect(publish()).toContain('images changed');
  await visit(page, lesson);
  await expect(page.getByText("This lesson's images have changed")).toBeVisible();
  await press(page, 'Continue');
  await lessonOpens(page);
  await ok(page, 'get configmap notes');
  expect(
    await page.evaluate(async () =>
      JSON.stringify(await window.drydock.ready.then((each) => (each as { config?: object }).config)),
    ),
  ).toContain('acme/cart');
});

test('a renamed lesson keeps its work with "renamed", and leads to it without', { tag: '@release' }, async ({
  page,
}) => {
  publish();
  await visit(page, '#lesson/course.campus-web');
  await work(page);

  renameSync(host.path('course/campus-web'), host.path('course/scaling'));
  edit('course.yaml', './campus-web #', './scaling #');
  const advice = 'renamed: {campus-web: ./scaling}';
  expect(publish()).toContain(advice);
  edit('course.yaml', '# assignments', `${advice}\n#`);
  publish();
  await visit(page, '#lessons');
  const card = page.getByRole('button', { name: /Scaling the campus website/ }).last();
  await expect(card).toContainText('1 of 2 tasks');
  await enterLesson(page, () => card.click());
  expect(await file(page, 'campus-web.yaml')).toContain('# mine');

  edit('course.yaml', advice, '');
  publish();
  await visit(page, '#lesson/course.scaling');
  await lessonOpens(page);
  // Earlier releases put a lesson's files aside when another lesson opened in the same sandbox.
  const stash = `${lessonStash}/course.campus-web`;
  await page.evaluate((path) => window.drydock.shell(`mkdir -p ${path}; echo aside > ${path}/notes; sync`), stash);
  await page.reload();
  await button(page, 'Move them to my home directory').click();
  expect(await file(page, 'campus-web/notes')).toBe('aside\n');

  await page.getByRole('navigation', { name: 'Panes' }).getByRole('button', { name: 'Lesson' }).click();
  await expect(page.getByText('Your work in a lesson that was renamed or removed is kept')).toBeVisible();
  await press(page, 'Scaling the campus website');
  expect(await file(page, 'campus-web.yaml')).toContain('# mine');
});

test('a running paper keeps its task, also one that was started in format 2', { tag: '@release' }, async ({ page }) => {
  mkdirSync(host.path('course/scale/start'), { recursive: true });
  writeFileSync(host.path('course/course.yaml'), 'title: Cloud\nexams: [ckad]\nexamTasks: [./scale]');
  writeFileSync(host.path('course/scale/start/steps.txt'), 'kubectl create deployment @{app} -n @{ns} --image=nginx');
  writeFileSync(
    host.path('course/scale/lesson.md'),
    `---\ntitle: Scale\nsummary: S\nminutes: 9\ndomains: {ckad: deployment}\nvary: {app: [orders]}\n---\n## Task\nScale \`@{app}\` in \`@{ns}\`.\n- [ ] \`two\` It has two replicas.\n  - check: Deployment/@{app} in @{ns} spec.replicas = 2\n`,
  );
  publish();
  await visit(page, '#exam/ckad/week-3');
  await press(page, 'Start in a new cluster');
  const names = page.locator('[data-name]');
  await expect(names.first()).toHaveText('orders');
  const namespace = await names.last().textContent();

  edit('scale/lesson.md', '[orders]', '[billing]');
  publish();
  await page.reload();
  await expect(names.first()).toHaveText('orders');

  edit('scale/lesson.md', '[billing]', '[orders]');
  publish();
  const url = page.url();
  await leavePage(page, host.url(''));
  const sittings = () => readSettings<{ format: number }>(page, 'exam-sitting');
  const [key, sitting] = (await sittings())[0]!;
  await removeSettings(page, 'exam-draw');
  await writeRecords(page, 'sandboxSettings', { [key]: JSON.stringify({ ...sitting, format: 2 }) });
  await page.goto(url);
  await expect.poll(sittings).toMatchObject([[key, { format: sitting.format }]]);

  edit('course.yaml', './scale', 'add-probes');
  publish();
  await page.reload();
  await expect(names.first()).toHaveText('orders');
  await ok(page, `scale deployment orders -n ${namespace} --replicas=2`);
  page.once('dialog', (dialog) => void dialog.accept());
  await button(page, 'End exam').click();
  await expect(page.getByText('100%: passed')).toBeVisible();
});
