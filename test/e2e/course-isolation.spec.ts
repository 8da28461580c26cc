// Two exported courses at one origin, with the same ID and the same lesson folder.

import { mkdirSync, writeFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { useCourseHost } from './course-host.ts';
import { choose, patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson } from './lessons.ts';

// A narrow window gets hollow nodes.
test.use({ viewport: { width: 800, height: 900 } });
test.setTimeout(400_000);

const host = useCourseHost();

const lesson = `---
title: Lab
summary: Create a namespace.
minutes: 5
---
## Create it

- [ ] \`created\` Create the namespace campus.
  - check: Namespace/campus
`;

function publish(name: string, fields = ''): string {
  for (const folder of ['lab', 'starter']) mkdirSync(host.path(name, folder), { recursive: true });
  const course = `title: ${name}\nfiles: ./starter\nsections: [{title: Week 1, lessons: [./lab]}]\n${fields}`;
  const files = { 'course.yaml': course, 'lab/lesson.md': lesson, [`starter/${name}.txt`]: name };
  for (const [path, text] of Object.entries(files)) writeFileSync(host.path(name, path), text);
  host.drydock('export', `www/${name}`, `--course=${name}`, '--offline');
  return host.url(`${name}/`);
}

const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const files = (page: Page) => page.evaluate(async () => (await window.drydock.shell('ls')).stdout);
const prints = (page: Page, line: string, text: string) => waitFor(page, line, (stdout) => stdout.includes(text));
const reloadWith = (page: Page, name: string | RegExp) =>
  Promise.all([page.waitForEvent('load'), button(page, name).click()]);

test('two courses run side by side, and a student copies work from one to the other', { tag: '@release' }, async ({
  page,
  context,
}) => {
  const [cloud, networks] = [publish('cloud'), publish('networks', 'cluster: racks')];
  const first = await context.newPage();
  await first.goto(`${cloud}#lesson/course.lab`);
  await prints(first, 'get nodes', 'node-1');
  await page.goto(networks);
  await prints(page, 'get nodes --show-labels', 'zone-b');
  expect(await ok(first, 'get nodes --show-labels')).not.toContain('zone-b');
  expect([await files(first), await files(page)]).toEqual(['cloud.txt\n', 'networks.txt\n']);

  await ok(first, 'create namespace campus');
  await expect(first.getByRole('list', { name: 'Tasks' })).not.toContainText('(open)');
  await first.goto(`${cloud}#lessons`);
  await expect(button(first, /^1\. Lab/)).toContainText('completed');
  await prints(first, 'get namespaces', 'default');
  await ok(first, 'create namespace library');
  await ok(page, 'create namespace routers');
  expect(await ok(page, 'get namespaces')).not.toMatch(/campus|library/);
  await expect(button(page, /^1\. Lab/)).not.toContainText('completed');
  await first.close();

  await page.keyboard.press('Escape');
  await choose(page, 'Menu', 'Sandboxes');
  await reloadWith(page, 'Course “course” at /cloud/');
  await prints(page, 'get namespaces', 'library');
  expect(await files(page)).toBe('cloud.txt\n');
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Back up').click()]);
  await button(page, 'Done').click();
  await reloadWith(page, 'Return');

  await choose(page, 'Menu', 'Sandboxes');
  await page.getByLabel('Sandbox to open').setInputFiles(await download.path());
  await page.getByLabel('This is my own work').check();
  await expect(page.getByRole('dialog')).toContainText(/from another site: Course “course” at \/cloud\/.*\(lab\)/s);
  await expect(page.getByLabel('They are the same lessons')).not.toBeChecked();
  await page.getByLabel('They are the same lessons').check();
  await button(page, 'Restore').click();
  await reloadWith(page, 'Open “My sandbox (restored)”');
  await prints(page, 'get namespaces', 'library');
  await page.goto(`${networks}#lessons`);
  await expect(button(page, /^1\. Lab/)).toContainText('completed');
  await enterLesson(page, () => button(page, /^1\. Lab/).click());
  await prints(page, 'get namespaces', 'campus');
});

test('after the ID changes, a student is told once where the earlier work is', { tag: '@release' }, async ({
  page,
}) => {
  const url = publish('cloud');
  await page.goto(`${url}#lesson/course.lab`);
  await expect(page.getByRole('list', { name: 'Tasks' })).toContainText('(open)');
  publish('cloud', 'id: spring');
  await page.reload();
  const notice = page.getByRole('region', { name: 'Earlier work' });
  await notice.getByRole('button', { name: 'Show' }).click();
  await reloadWith(page, 'Course “course” at /cloud/');
  await prints(page, 'get nodes', 'node-1');
  await expect(page.getByText('has no lesson')).toHaveCount(0);
  await reloadWith(page, 'Return');
  await prints(page, 'get nodes', 'node-1');
  await expect(notice).toHaveCount(0);
});
