// One visit, in which the learner also saves a second path. Then the server stops, and they take lessons.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Page } from '@playwright/test';
import { loadFolder } from '../../scripts/lib/lesson-folders.ts';
import { freePort } from '../../src/base/lib/testing/free-port.ts';
import { programsOf } from '../course/assignments/programs.ts';
import { walkLesson } from '../course/walk/walk-lesson.ts';
import { dist } from './as-release.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { fullBrowser } from './options.ts';

test.use({ ...fullBrowser, permissions: ['clipboard-read', 'clipboard-write'] });
test.describe.configure({ mode: 'serial', timeout: 900_000 });

let page: Page;
let server: ChildProcess;
let url: string;

async function startServer(): Promise<void> {
  const flags = [`--port=${new URL(url).port}`, `--directory=${dist}`, '--offline'];
  server = spawn(process.execPath, ['scripts/drydock.mjs', ...flags], { stdio: 'ignore' });
  await expect(() => fetch(url)).toPass();
}

/** The HTTP cache must not make up for a file that is not saved. */
async function goOffline(): Promise<void> {
  server.kill();
  await once(server, 'exit');
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache');
  await page.reload();
}

async function take(id: string): Promise<void> {
  const { lesson } = await loadFolder(id);
  await enterLesson(page, () => goToHash(page, `#lesson/${id}`));
  await walkLesson(page, lesson, { out: test.info().outputDir });
}

async function openPaths() {
  await goToHash(page, '#lessons');
  await page.getByRole('button', { name: 'Use offline' }).click();
  const rows = page.getByRole('list', { name: 'Paths' }).getByRole('listitem');
  return (label: string) => rows.filter({ hasText: label });
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(400_000);
  url = `http://127.0.0.1:${await freePort()}/`;
  await startServer();
  page = await browser.newPage();
  await page.goto(url);
  await expect(page.getByText('Saved for offline use', { exact: true })).toBeVisible({ timeout: 300_000 });
  await goOffline();
});

test.afterAll(async () => {
  server.kill();
  await page.close();
});

for (const id of ['first-application', 'cluster-architecture']) test(`${id} works after one visit`, () => take(id));

// These use the core path's other images, and volumes.
for (const id of ['services-and-dns', 'persistent-volumes'])
  test(`${id} works after one visit`, { tag: '@release' }, () => take(id));

test('an image that is not saved is reported as that in the events, the diagnosis and the hint', async () => {
  const cause = /not saved for offline use, and the browser is offline/;
  await enterLesson(page, () => goToHash(page, '#lesson/statefulsets'));
  await ok(page, 'run cache --image=redis');
  await waitFor(page, 'events --for pod/cache', (stdout) => cause.test(stdout));
  const why = () => page.evaluate(async () => (await window.drydock.shell('why pod cache')).stdout);
  await expect.poll(async () => (await why()).replace(/\s+/g, ' ')).toMatch(cause);
  const tasks = page.getByRole('list', { name: 'Tasks' });
  await tasks.getByRole('button', { name: 'Hint', exact: true }).first().click();
  await expect(tasks).toContainText(cause);
  await ok(page, 'delete pod cache');
  await expect(tasks).not.toContainText(cause);

  const row = await openPaths();
  await expect(row('Core path')).toContainText('Saved');
  await expect(row('Distributed systems course')).toContainText('Not saved');
});

test('another path works once it is saved, with its images and the test engine', async () => {
  await startServer();
  await page.goto(url);
  const row = await openPaths();
  const systems = row('Distributed systems course');
  await systems.getByRole('button', { name: /^Save [\d.]+ MB/ }).click();
  await expect(systems.getByRole('button', { name: 'Remove' })).toBeEnabled();
  await goOffline();

  await take('statefulsets');
  await enterLesson(page, () => goToHash(page, '#lesson/assignment-replicaset/1'));
  const { source } = programsOf('replicaset', 'correct')[0]!;
  await page.evaluate((text) => window.drydock.files.write('replicaset.ts', text), source);
  const tasks = page.getByRole('list', { name: 'Tasks' });
  await page.locator('[data-pane=editor]').getByRole('button', { name: 'Test', exact: true }).click();
  await expect(tasks).toContainText('(passed)', { timeout: 240_000 });
});

test('removing a path keeps the core path', async () => {
  const row = await openPaths();
  await row('Distributed systems course').getByRole('button', { name: 'Remove' }).click();
  await expect(row('Distributed systems course').getByRole('button', { name: /^Save / })).toBeVisible();
  await expect(row('Core path')).toContainText('Saved');
});
