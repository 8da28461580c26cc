// A teacher publishes a second week on a static host that lets browsers cache every file, as GitHub Pages does.

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { cacheControl, only } from '../support/static-host.ts';
import { useCourseHost } from './course-host.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { fullBrowser } from './options.ts';

// A narrow window gets hollow nodes.
test.use({ ...fullBrowser, viewport: { width: 800, height: 900 } });
test.setTimeout(600_000);

const title = 'R&D </title> $& Cloud';
// Only a course's JSON is left to the server and the service worker, so that the tests depend on them.
const host = useCourseHost(only(/\/course\/\w+\.json/, cacheControl('no-store')), cacheControl('max-age=3600'));
let base: string;

function publishWeek(week: number, lesson: string): void {
  appendFileSync(host.path('course/course.yaml'), `- {title: Week ${week}, lessons: [${lesson}]}\n`);
  writeFileSync(host.path('course/shop/Chart.yaml'), `apiVersion: v2\nname: shop\nversion: ${week}.0.0\n`);
  host.drydock('export', 'www/cloud', '--course=course', '--offline');
}

test.beforeEach(() => {
  host.drydock('init', 'course');
  mkdirSync(host.path('course/shop'));
  writeFileSync(host.path('course/course.yaml'), `title: "${title}"\ncharts: [./shop]\nsections:\n`);
  publishWeek(1, './campus-web');
  base = host.url('cloud/');
});

/** Unlike a reload, this lets the browser use its HTTP cache. */
async function visit(page: Page, hash: string): Promise<void> {
  await page.goto('about:blank');
  await page.goto(base + hash);
  await waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
}

const week = (page: Page, number: number) => page.getByRole('heading', { name: `Week ${number}` });
const chart = async (page: Page) =>
  (await page.evaluate(() => window.drydock.shell('helm show chart course/shop'))).stdout;

/** The number of completely cached releases, or 0 while one is being installed. */
const cachedReleases = (page: Page) =>
  page.evaluate(async () => {
    const { active, installing, waiting } = (await navigator.serviceWorker.getRegistration()) ?? {};
    const names = (await caches.keys()).filter((name) => name.startsWith('drydock page '));
    return active?.state === 'activated' && !installing && !waiting ? names.length : 0;
  });

test('week 2 reaches a student who has the site cached, keeps their progress and works offline', {
  tag: '@release',
}, async ({ page }) => {
  await visit(page, '#lesson/course.campus-web');
  expect(await page.title()).toContain(title);
  await expect(page.getByRole('list', { name: 'Tasks' })).toContainText('Apply the manifest');
  await expect.poll(() => page.evaluate(() => window.drydock.files.read('campus-web.yaml'))).toBeTruthy();
  await ok(page, 'apply -f campus-web.yaml');
  await waitFor(page, 'get deployment campus-web', (stdout) => stdout.includes('1/1'));
  expect(await chart(page)).toContain('version: 1.0.0');
  await expect.poll(() => cachedReleases(page)).toBe(1);
  await goToHash(page, '#lessons');
  const card = page.getByRole('button', { name: /^1\. Scaling the campus website/ });
  await expect(card).toContainText('1 of 2 tasks');

  publishWeek(2, 'probes');
  await visit(page, '#lessons');
  await expect(week(page, 2)).toBeVisible();
  await expect.poll(() => cachedReleases(page)).toBe(2);
  await expect(page.getByText('Saved for offline use', { exact: true })).toBeAttached();

  await host.stop();
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache');
  await visit(page, '#lessons');
  await expect(week(page, 2)).toBeVisible();
  await expect(card).toContainText('1 of 2 tasks');
  await enterLesson(page, () => card.click());
  await waitFor(page, 'get deployment campus-web', (stdout) => stdout.includes('campus-web'));
  expect(await chart(page)).toContain('version: 2.0.0');
});

test.describe('without a service worker', () => {
  test.use({ serviceWorkers: 'block' });

  test('an open tab and a stale index.html keep week 1 until a reload', { tag: '@release' }, async ({ page }) => {
    await visit(page, '');
    expect(await chart(page)).toContain('version: 1.0.0');
    publishWeek(2, 'probes');
    expect(await chart(page)).toContain('name: shop');
    await visit(page, '#lessons');
    await expect(week(page, 1)).toBeVisible();
    await expect(week(page, 2)).toBeHidden();
    await page.reload();
    await expect(week(page, 2)).toBeVisible();
  });
});
