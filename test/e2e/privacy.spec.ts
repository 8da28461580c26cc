// Records the requests of a visit to a static site, as docs/reference/privacy.md describes them.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Page } from '@playwright/test';
import { type RecordedRequest, type RecordingProxy, startRecordingProxy } from '../support/recording-proxy.ts';
import { type StaticHost, startStaticHost } from '../support/static-host.ts';
import { dist } from './as-release.ts';
import { choose, patiently as expect, ok, waitFor } from './drydock.ts';
import { test as base } from './fixtures.ts';
import { enterLesson } from './lessons.ts';
import { fullBrowser } from './options.ts';

const test = base.extend<{ site: StaticHost; recorder: RecordingProxy }>({
  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern
  site: async ({}, use) => {
    const site = await startStaticHost(dist);
    await use(site);
    await site.stop();
  },
  recorder: async ({ site }, use) => {
    const recorder = await startRecordingProxy(site.url);
    await use(recorder);
    recorder.stop();
  },
  proxy: ({ recorder }, use) => use(recorder.settings),
});

// Keeps the headless shell, so that the requests of a full browser's own services are not taken for the page's.
const { launchOptions: _, ...visitor } = fullBrowser;
test.use(visitor);
test.setTimeout(600_000);

/** The learner types this, so that it can be searched for in the requests. */
const privateText = 'ada-lovelace';
/** The headers that a browser adds by itself. */
const browserHeaders =
  /^(host|(proxy-)?connection|user-agent|accept.*|sec-.+|origin|referer|range|if-.+|cache-control|pragma|upgrade-insecure-requests|service-worker)$/;

const describe = ({ method, url }: RecordedRequest) => `${method} ${url}`;
const button = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true });
const savedOffline = (page: Page) => expect(page.getByText('Saved for offline use', { exact: true })).toBeAttached();

async function type(page: Page, command: string): Promise<void> {
  await page.locator('.xterm').click();
  await page.keyboard.type(`${command}\r`);
}

async function passTask(page: Page, text: string): Promise<void> {
  const task = page.getByRole('list', { name: 'Tasks' }).getByRole('listitem').filter({ hasText: text });
  await expect(task).toContainText('(passed)');
}

async function completeFirstLesson(page: Page): Promise<void> {
  const next = () => button(page, 'Next').click();
  const answer = (name: RegExp) => page.getByRole('radio', { name }).click();

  await button(page, /^Run kubectl create deployment welcome/).click();
  await waitFor(page, 'get deployment welcome', (stdout) => stdout.includes('1/1'));
  await button(page, /^Run kubectl expose deployment welcome/).click();
  await passTask(page, 'Start the web server');
  await button(page, 'Preview').click();
  await expect(page.frameLocator('iframe').getByText('Welcome to nginx!')).toBeVisible();
  await button(page, 'Terminal').click();
  // A hollow node has no such process.
  expect(await ok(page, 'exec deploy/welcome -- cat /proc/1/comm')).toBe('nginx\n');
  await next();

  const pod = await ok(page, 'get pods -l app=welcome -o jsonpath={.items[0].metadata.name}');
  await page.getByLabel('Pod name').fill(pod);
  await button(page, 'Check').click();
  await passTask(page, 'What is the full name');
  await next();

  await expect(page.getByRole('heading', { name: '3. Clusters and nodes' })).toBeVisible();
  await next();

  await answer(/served by a new pod/);
  await type(page, `kubectl delete pod ${pod}`);
  await passTask(page, 'Delete your web server');
  await next();

  await type(page, 'kubectl create deployment apache --image=httpd && kubectl expose deployment apache --port=80');
  await passTask(page, 'Run the image');
  await next();

  await button(page, /^Run kubectl create deployment shop/).click();
  await waitFor(page, 'logs deployment/shop', (stdout) => stdout.includes('must be one of'));
  await page.getByLabel('Accepted value').fill('catalog');
  await button(page, 'Check').click();
  await passTask(page, 'lists the values');
  await next();

  await answer(/^A retailer/);
  await next();
  await button(page, /^(Next|Continue: Recap)$/).click();
  for (const choice of [/updated image/, /^Delete the Deployment/, /^It still crashes/]) await answer(choice);
  await expect(page.getByText(/^Lesson completed/)).toBeVisible();
}

async function readPrivacyPage(page: Page): Promise<void> {
  await choose(page, 'Menu', 'Help');
  const opened = page.context().waitForEvent('page');
  await page.getByRole('link', { name: 'Privacy', exact: true }).click();
  const manual = await opened;
  await expect(manual.getByRole('heading', { name: 'Privacy', level: 1 })).toBeVisible();
  await manual.getByRole('searchbox').fill(privateText);
  await expect(manual.locator('search output')).not.toBeEmpty();
  await manual.evaluate(() => navigator.serviceWorker.ready.then(() => {}));
}

/** Whether the URL names a file of the site. Its query may be a content hash, or select the lesson's sandbox. */
function isSiteFile({ url }: RecordedRequest): boolean {
  const { pathname, search } = new URL(url);
  const isFixedQuery = /^(\?[\da-f]+(&range|&whole=\d+)?|\?cluster=lesson)?$/.test(search);
  return isFixedQuery && existsSync(join(dist, decodeURIComponent(pathname)));
}

test('a whole lesson requests only the files of its site', { tag: '@release' }, async ({ page, site, recorder }) => {
  await page.goto(site.url);
  await savedOffline(page);
  await button(page, 'Learn').click();
  await enterLesson(page, () => button(page, 'Start the course').click());
  await type(page, `kubectl create configmap ${privateText} && echo ${privateText} > notes.txt`);
  await waitFor(page, 'get configmaps', (stdout) => stdout.includes(privateText));
  await completeFirstLesson(page);
  await readPrivacyPage(page);

  const { requests } = recorder;
  console.log(`${requests.length} requests were recorded`);
  const urls = requests.map(({ url }) => url).join('\n');
  for (const file of ['/service-worker.js', '/node/state.bin', '/images/blobs/', '/docs/reference/privacy.md'])
    expect(urls).toContain(file);
  expect(site.requests.length, 'no request bypassed the proxy').toBeLessThanOrEqual(requests.length);

  const where = (isWrong: (request: RecordedRequest) => boolean) => requests.filter(isWrong).map(describe);
  expect(where(({ isForwarded }) => !isForwarded)).toEqual([]);
  expect(where(({ method }) => method !== 'GET' && method !== 'HEAD')).toEqual([]);
  expect(where((request) => !isSiteFile(request))).toEqual([]);
  expect(where((request) => JSON.stringify(request).includes(privateText))).toEqual([]);
  // This also rules out Cookie, Authorization and a body.
  const headerNames = new Set(requests.flatMap(({ headers }) => Object.keys(headers)));
  expect([...headerNames].filter((name) => !browserHeaders.test(name))).toEqual([]);
  expect(await page.context().cookies()).toEqual([]);
});

test('a mistyped image name is not sent to Docker Hub', { tag: '@release' }, async ({ page, site, recorder }) => {
  await page.goto(site.url);
  await waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
  await waitFor(page, 'run typo --image=ngnix', (stdout) => stdout.includes('created'));
  await waitFor(page, 'describe pod typo', (stdout) => stdout.includes('blocks cross-origin requests'));
  expect(recorder.requests.filter(({ isForwarded }) => !isForwarded).map(describe)).toEqual([]);
});

test('the proxy records requests to another origin, and forwards none', async ({ page, context, site, recorder }) => {
  const other = await startStaticHost(test.info().outputPath());
  try {
    // A narrow window gets hollow nodes.
    await page.setViewportSize({ width: 800, height: 900 });
    const started = Promise.all([page.waitForEvent('worker'), context.waitForEvent('serviceworker')]);
    await page.goto(site.url);
    const [worker, serviceWorker] = await started;

    const send = (url: string) => fetch(url, { mode: 'no-cors' }).then(() => {});
    await page.evaluate(send, `${other.url}page`);
    await worker.evaluate(send, `${other.url}worker`);
    await serviceWorker.evaluate(send, `${other.url}service-worker`);
    const { host } = new URL(other.url);
    await worker.evaluate((url) => void new WebSocket(url), `ws://${host}/`);

    await expect
      .poll(() => recorder.requests.filter(({ isForwarded }) => !isForwarded).map(describe))
      .toEqual([`GET ${other.url}page`, `GET ${other.url}worker`, `GET ${other.url}service-worker`, `CONNECT ${host}`]);
    expect(other.requests).toEqual([]);
  } finally {
    await other.stop();
  }
});
