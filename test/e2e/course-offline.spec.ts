// What "Saved for offline use" means on a teacher's site, whose course has no core path.

import type { Page } from '@playwright/test';
import { useCourseHost } from './course-host.ts';
import { patiently as expect, ok } from './drydock.ts';
import { test } from './fixtures.ts';
import { enterLesson, goToHash } from './lessons.ts';
import { fullBrowser } from './options.ts';

test.use(fullBrowser);
test.setTimeout(600_000);

const host = useCourseHost();
const firstVisit = { timeout: 300_000 };

const lesson = (image: string, path: string) => `---
title: Run ${image}
summary: Run a pod.
minutes: 5
paths: [${path}]
---
## Run it
Start a pod named app with the image \`${image}\`.

- [ ] \`running\` Start the pod.
  - check: Pod/app status.phase = Running
`;

function publish(lessons: Record<string, string>): void {
  const folders = Object.keys(lessons).map((name) => `./${name}`);
  host.write('source', {
    'course.yaml': `title: Cloud\nimageMap: {acme/cache: memcached}\nsections: [{title: Labs, lessons: [${folders}]}]`,
    ...Object.fromEntries(Object.entries(lessons).map(([name, text]) => [`${name}/lesson.md`, text])),
  });
  host.drydock('export', host.path('www/cloud'), `--course=${host.path('source')}`, '--offline');
}

async function takeOffline(page: Page, name: string, image: string): Promise<void> {
  await host.stop();
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache');
  await enterLesson(page, () => goToHash(page, `#lesson/course.${name}`));
  await ok(page, `run app --image=${image}`);
  await expect(page.getByText(/^Lesson completed/)).toBeVisible();
}

test('a first visit saves a small course whole', async ({ page }) => {
  publish({ cache: lesson('acme/cache', 'ckad') });
  await page.goto(host.url('/cloud/'));
  await expect(page.getByText('Saved for offline use', { exact: true })).toBeAttached(firstVisit);
  await takeOffline(page, 'cache', 'acme/cache');
});

test('a large course is only partly saved, and offers each path', { tag: '@release' }, async ({ page }) => {
  publish({ cache: lesson('redis', 'ckad'), script: lesson('python', 'cka') });
  await page.goto(host.url('/cloud/'));
  await expect(page.getByText(/^Partly saved/)).toBeAttached(firstVisit);
  await goToHash(page, '#lessons');
  await page.getByRole('button', { name: 'Use offline' }).click();
  await page.getByRole('button', { name: /^Save [\d.]+ MB: CKAD/ }).click();
  await expect(page.getByRole('button', { name: 'Remove CKAD' })).toBeEnabled();
  await expect(page.getByRole('button', { name: /^Save \d+ MB: Whole course/ })).toBeVisible();
  await takeOffline(page, 'cache', 'redis');
});
