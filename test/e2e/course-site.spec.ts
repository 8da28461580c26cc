// A teacher's course, exported to a static host under a sub-path, as a student sees it over two publications.

import type { Page } from '@playwright/test';
import { useCourseHost } from './course-host.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';

// A narrow screen gets hollow nodes.
test.use({ viewport: { width: 800, height: 900 } });
test.setTimeout(400_000);

const host = useCourseHost();
let base: string;

const lesson = (title: string, field: string) => `---
title: ${title}
summary: Create a namespace.
minutes: 5
${field}
---
## Create it
See also [Reconciliation](#lesson/reconciliation).

- [ ] \`created\` Create the namespace campus.
  - check: Namespace/campus
`;

function publish(yaml: string, more: Record<string, string> = {}): void {
  const files = {
    'course.yaml': `title: Cloud <b>101</b>\ndescription: Autumn term.\nfiles: ./starter\ncharts: [./shop]\n${yaml}`,
    'campus/lesson.md': lesson('Campus', 'after: [first-deployment]'),
    'campus/start/steps.txt': 'sh helm upgrade --install shop course/shop\n',
    'starter/README.md': 'Welcome',
    'starter/draft.txt': 'Draft',
    'shop/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
    'shop/templates/config.yaml': 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\n',
    ...more,
  };
  host.write('source', files);
  host.drydock('export', host.path('www/cloud'), `--course=${host.path('source')}`);
}

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name });
const shell = (page: Page, line: string) =>
  page.evaluate(async (text) => {
    await window.drydock.ready;
    const { stdout, stderr } = await window.drydock.shell(text);
    return stdout + stderr;
  }, line);

test.beforeEach(() => {
  base = host.url('/cloud/');
});

test("a student takes the teacher's lesson, and keeps all work when week 2 is published", async ({ page }) => {
  publish('sections: [{title: Week 1, lessons: [./campus, first-deployment]}]');
  await page.route('**/course/*.json', (route) => route.fulfill({ status: 403 }), { times: 2 });
  await page.goto(base);
  await expect(page.getByRole('alert')).toContainText(['The course could not be downloaded (HTTP 403)']);
  await button(page, 'Try again').click();

  const overview = page.getByRole('dialog', { name: 'Learn' });
  const cards = overview.getByRole('button', { name: /^\d+\. / });
  await expect(overview).toContainText('Cloud <b>101</b> Autumn term.');
  await expect(cards).toHaveText([/^1\. Campus.*Builds on lesson 2/s, /^2\. Your first Deployment/]);
  await expect(overview.getByRole('link')).toHaveText(['Course', 'Teaching']);
  await page.goto(`${base}#exams`);
  await expect(overview).toContainText('This course has no exams.');
  await enterLesson(page, () => button(page, 'Start the course').click());
  await expect(page).toHaveURL(`${base}?cluster=lesson#lesson/course.campus/create-it`);
  await waitFor(page, 'get configmap shop', (stdout) => stdout.includes('shop'));
  await ok(page, 'create namespace campus');
  await expect(button(page, 'Next lesson: Your first Deployment')).toBeVisible();
  expect(await shell(page, 'ls; echo Mine > README.md; rm draft.txt')).toBe('README.md\ndraft.txt\n');

  publish('sections: [{title: Week 2, lessons: [connection-refused]}, {title: Week 1, lessons: [./old/campus]}]', {
    'old/campus/lesson.md': lesson('Campus', ''),
    'starter/README.md': 'Welcome back',
    'starter/lab2.txt': 'Lab 2',
  });
  await page.reload();
  expect(await shell(page, 'cat *')).toBe('Mine\nLab 2');
  await page.getByRole('link', { name: 'Reconciliation' }).click();
  await expect(page.getByRole('region', { name: 'Linked step' })).toContainText('Spec and status');
  await expect(page).toHaveURL(/#lesson\/course\.campus/);
  await enterLesson(page, () => button(page, 'Open this lesson').click());
  await expect(page).toHaveURL(/#lesson\/reconciliation\/\w/);
  await goToHash(page, '#lessons');
  await expect(cards).toHaveText([/^1\. /, /^2\. Campus.*completed/s]);
  await expect(page.getByRole('option', { name: 'Distributed systems' })).toHaveCount(0);
});

test.describe('offline', () => {
  test.use({ serviceWorkers: 'allow' });

  test("has the course's cluster, charts and exam tasks", { tag: '@release' }, async ({ page }) => {
    publish('cluster: racks\nassignments: [replicaset]\nexams: [ckad]\nexamTasks: [./task, add-probes]', {
      'task/lesson.md': lesson('Our own task', 'domains: {ckad: deployment}'),
    });
    await page.goto(base);
    await waitFor(page, 'get nodes --show-labels', (stdout) => stdout.includes('zone-b'));
    await page.waitForFunction(() => navigator.serviceWorker.controller, undefined, { timeout: 0 });
    await host.stop();
    await page.reload();
    expect(await shell(page, 'helm repo update && helm template course/shop')).toContain('kind: ConfigMap');

    await page.getByRole('link', { name: 'Exams' }).click();
    await button(page, 'Practise one CKAD task').click();
    await expect(page.getByRole('region', { name: 'Practice exams' }).getByRole('listitem')).toHaveCount(2);
    await expect(button(page, 'New CKA paper')).toHaveCount(0);
    await button(page, 'Our own task').click();
    await button(page, 'Start in a new cluster').click();
    await expect(page.getByRole('link', { name: 'Reconciliation' })).toBeVisible();
    expect(await shell(page, 'ls')).not.toContain('README.md');
  });
});

test('a figure of the site opens as a sandbox of the course', { tag: '@release' }, async ({ page }) => {
  publish('');
  await page.goto(`${base}?figure&show=objects`);
  await page.goto((await page.getByRole('link', { name: /Open in Drydock/ }).getAttribute('href')) ?? '');
  const reloaded = page.waitForEvent('load');
  await button(page, 'Open cluster').click();
  await reloaded;
  await expect.poll(() => shell(page, 'kubectl get deployment web')).toContain('3/3');
});
