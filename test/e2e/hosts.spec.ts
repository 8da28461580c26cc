// First visits and updates on static hosts that misbehave. Faults that do not mask each other share a visit.
// The logic is tested without a browser in src/nodes/machine/ and scripts/lib/offline.test.ts.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import {
  atFirst,
  cacheControl,
  compressedRanges,
  contentType,
  decodedGzip,
  errorPage,
  type Fault,
  missing,
  noRanges,
  only,
  overloaded,
  pageForMissingFiles,
  type StaticHost,
  staleCache,
  startStaticHost,
} from '../support/static-host.ts';
import { asRelease, dist } from './as-release.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';

test.use(fullBrowser);
test.setTimeout(400_000);

let host: StaticHost;
test.beforeEach(async () => {
  host = await startStaticHost(dist);
});
test.afterEach(() => host?.stop());

const release = { tag: '@release' };
const alert = (page: Page, hasText: string) => page.getByRole('alert').filter({ hasText });
const nodesAreReady = (page: Page) => waitFor(page, 'get nodes', (stdout) => /\sReady\s/.test(stdout));
const isControlled = (page: Page) => page.evaluate(() => !!navigator.serviceWorker.controller);

const stall: Fault = () => new Promise(() => {});
/** Without this download, a node must request the pages that it needs. */
const stalledBackgroundDownload = only(/deferred-pages\.bin\?\w+$/, stall);
const wrongTypes = [
  only(/\.(json|wasm|bin)(\?|$)/, contentType('text/plain')),
  only(/blobs/, contentType('text/html')),
];

/** The image is not preloaded, and the node has not used the pages of its library. */
async function runPod(page: Page): Promise<void> {
  await nodesAreReady(page);
  await ok(page, 'run demo --image=alpine -- sleep 3600');
  await ok(page, 'run web --image=nginx:1.22');
  await waitFor(page, 'exec demo -- uname -s', (stdout) => stdout === 'Linux\n');
  await waitFor(page, 'exec web -- wc -c /lib/libm.so.6', (stdout) => /^\d+ /.test(stdout));
  await ok(page, 'exec web -- md5sum /lib/libm.so.6');
}

test('pods run on a host that slices the gzip stream, and the work can be backed up after the site is gone', async ({
  page,
}) => {
  host.faults = [stalledBackgroundDownload, compressedRanges()];
  await page.goto(host.url);
  await runPod(page);
  expect(host.requests).toContainEqual(expect.stringContaining('&whole'));
  await page.evaluate(() => window.drydock.shell('echo "my term paper" > notes.txt'));
  await expect.poll(() => isControlled(page)).toBe(true);

  host.faults = [errorPage(404)];
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache');
  await page.reload();
  const banner = alert(page, 'This site is no longer available (HTTP 404)');
  await waitFor(page, 'get pod demo', (stdout) => stdout.includes('demo'));
  const saved = page.waitForEvent('download');
  await banner.getByRole('button', { name: 'Back up everything' }).click();
  const backup = await (await saved).path();
  await expect(page.getByRole('dialog')).toContainText(/Saved drydock-\S+\.backup with 1 sandbox \([^)]+\)\./);
  expect(readFileSync(backup).length).toBeGreaterThan(1000);
  expect(await page.evaluate(() => window.drydock.files.read('notes.txt'))).toBe('my term paper\n');
});

test("the loading screen says why the page's script does not load", async ({ page }) => {
  const script = /assets\/index-.*\.js/;
  const causes: [Fault[], string][] = [
    [[only(script, overloaded(429))], 'HTTP 429'],
    [[only(/assets\/index-shared-.*\.js/, errorPage(502))], 'HTTP 502'],
    [[only(script, contentType('text/plain'))], 'the host sends it with the wrong Content-Type, text/plain'],
    [[pageForMissingFiles, only(script, missing)], 'the host sent a web page instead of the file'],
  ];
  for (const [faults, cause] of causes) {
    host.faults = [cacheControl('no-store'), ...faults];
    await page.goto(host.url);
    await expect(alert(page, cause)).toHaveText([/^index-\S+\.js: /]);
  }
  // The cluster is not needed, so its request stays pending.
  host.faults = [only(/page-cluster-/, stall), only(/assets\/index-.*\.css/, errorPage(503))];
  await page.getByRole('button', { name: 'Reload' }).click();
  await expect(alert(page, 'Part of Drydock could not be loaded')).toContainText(/index-\S+\.css and 1 more: HTTP 503/);
});

test('pods run despite stale files, wrong types, 429, 503 and no ranges', release, async ({ page }, info) => {
  mkdirSync(info.outputPath('previous/node'), { recursive: true });
  writeFileSync(info.outputPath('previous/node/state.bin.gz'), 'the previous release');
  const data = /\/(node|images)\//;
  const faults = [
    stalledBackgroundDownload,
    only(data, atFirst(1, overloaded(429))),
    only(data, atFirst(1, errorPage(503))),
    cacheControl('max-age=3600'),
    pageForMissingFiles,
    noRanges,
    ...wrongTypes,
  ];
  host.faults = [...faults, staleCache(info.outputPath('previous'), 'cdn')];
  await page.goto(host.url);
  const failure = alert(page, 'node/state.bin.gz: the file is damaged, or from another version of the site');
  await expect(failure).toContainText(/node-1, node-2 failed/);

  // The browser's cache still has the stale file.
  host.faults = [...faults, decodedGzip];
  await failure.getByRole('button', { name: 'Start' }).click();
  await runPod(page);
  expect(host.requests).toContainEqual(expect.stringContaining('&range'));
});

test.describe('on hollow nodes', () => {
  test.use({ viewport: { width: 800, height: 900 } });

  /** Resolves with the state in which the new service worker's installation ends. */
  const update = (page: Page) =>
    page.evaluate(async () => {
      const registration = await navigator.serviceWorker.ready;
      await registration.update();
      const worker = registration.installing;
      while (worker && !/activated|redundant/.test(worker.state))
        await new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
      return worker?.state;
    });
  const entryScript = (page: Page) => page.locator('script[type=module]').getAttribute('src');

  test('an update is cached only when it is whole, and outlasts the site', release, async ({ page }) => {
    const worker = /assets\/etcd-/;
    const lazy = /assets\/utility-/;
    host.faults = [only(/service-worker/, atFirst(1, overloaded(503))), only(worker, errorPage(500)), asRelease(1)];
    await page.goto(host.url);
    const failure = alert(page, 'The worker could not be loaded');
    await expect(failure).toContainText('etcd-1, etcd-2, etcd-3 failed');
    host.faults = host.faults.toSpliced(1, 1);
    await failure.getByRole('button', { name: 'Start' }).click();
    await nodesAreReady(page);
    await ok(page, 'create configmap notes');
    await expect.poll(() => isControlled(page)).toBe(true);

    const [first, second] = [asRelease(1), asRelease(2)];
    for (const faults of [[pageForMissingFiles, only(lazy, missing)], [only(lazy, overloaded(503))]]) {
      host.faults = [cacheControl('max-age=3600'), ...faults, second];
      expect(await update(page)).toBe('redundant');
    }

    // A CDN has the first release's page, whose scripts the host has deleted.
    host.faults = [(request, next) => (request.url === host.url ? first : second)(request, next)];
    await page.reload();
    await waitFor(page, 'get configmap notes', (stdout) => stdout.includes('notes'));
    expect(await entryScript(page)).toMatch(/1\.js$/);

    const third = asRelease(3);
    const busy = only(/assets\/[a-e]/, atFirst(2, overloaded(429)));
    host.faults = [busy, pageForMissingFiles, noRanges, compressedRanges(), ...wrongTypes, third];
    await expect
      .poll(() => update(page).then(() => page.evaluate(() => caches.keys())))
      .toContainEqual(expect.stringContaining('release-3'));

    for (const [status, text] of [
      [410, 'This site is no longer available (HTTP 410)'],
      [403, "This site's host denies access (HTTP 403)"],
      [503, "This site's host is failing (HTTP 503)"],
    ] as const) {
      host.faults = [errorPage(status)];
      await page.goto(host.url);
      await expect(alert(page, text)).toBeVisible();
    }
    expect(await entryScript(page)).toMatch(/3\.js$/);
    await waitFor(page, 'get configmap notes', (stdout) => stdout.includes('notes'));
    const saved = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Back up everything' }).click();
    expect((await saved).suggestedFilename()).toMatch(/\.backup$/);
    await page.goto(`${host.url}?from=host`);
    await expect(page.getByRole('heading')).toHaveText('Error 503');
    // On this computer, another page is that of another program.
    host.faults = [errorPage(200)];
    await page.goto(host.url);
    await expect(page.getByRole('heading')).toHaveText('This domain is for sale');
  });
});
