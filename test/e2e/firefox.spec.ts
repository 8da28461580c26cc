// The main flows in stock Firefox, over WebDriver BiDi. Playwright otherwise drives only its patched build.

import { test } from '@playwright/test';
import { type Browser, launch, type Page } from 'puppeteer-core';
import { firefoxPath } from '../../scripts/lib/browsers.ts';
import { patiently as expect, webManifest } from './drydock.ts';
import { type BrowserTab, testStorage } from './storage-flows.ts';

test.describe.configure({ mode: 'serial' });
test.skip(!firefoxPath, 'Firefox is not installed');
test.setTimeout(400_000);

let browser: Browser;
let page: Page;

test.beforeAll(async () => {
  browser = await launch({ browser: 'firefox', executablePath: firefoxPath, headless: true });
  page = await browser.newPage();
  page.setDefaultTimeout(180_000);
});
test.afterAll(() => browser?.close());

testStorage(async () => {
  const tab = await browser.newPage();
  tab.setDefaultTimeout(180_000);
  await tab.setViewport({ width: 1440, height: 900 });
  return tab as BrowserTab;
});

const kubectl = (line: string) => page.evaluate((text) => window.drydock.kubectl(text), line);
const sees = (line: string, pattern: RegExp) =>
  expect
    .poll(async () => (await kubectl(line)).stdout, { timeout: 180_000, message: `kubectl ${line}` })
    .toMatch(pattern);

test("the cluster starts, and the editor's manifest is applied", async ({ baseURL }) => {
  await page.setViewport({ width: 1440, height: 900 });
  await page.goto(baseURL ?? '');
  await page.waitForFunction(() => 'drydock' in window);
  await sees('get nodes', /\sReady\s.*\n.*\sReady\s/);
  await page.evaluate((text) => window.drydock.files.write('web.yaml', text), webManifest);
  await page.locator('footer button ::-p-text(Apply)').click();
  await sees('get deployment web', /\s2\/2\s/);
});

test('streams go both ways: exec, a shell on the node, the preview', async () => {
  const pod = (await kubectl('get pods -l app=web -o name')).stdout.split('\n')[0];
  expect(await kubectl(`exec ${pod} -- sh -c 'echo $GREETING; exit 3'`)).toMatchObject({
    stdout: 'ahoy\n',
    exitCode: 3,
  });
  const said = await page.evaluate(async () => {
    const shell = await (await window.drydock.ready).nodeShell('node-1', { columns: 80, rows: 24 });
    const reader = shell.stdout.getReader();
    const input = shell.stdin.getWriter();
    await input.write(new TextEncoder().encode('echo $((6*7))ahoy\n'));
    let text = '';
    while (!text.includes('42ahoy')) text += new TextDecoder().decode((await reader.read()).value);
    await input.write(new TextEncoder().encode('exit 5\n'));
    return shell.exited;
  });
  expect(said).toBe(5);
  const answer = await page.evaluate(async () =>
    (await window.drydock.fetch('/api/v1/namespaces/default/services/web/proxy/')).text(),
  );
  expect(answer).toContain('nginx');
});

test('state survives a reload', async () => {
  await sees('create configmap last', /created/);
  await page.reload();
  await page.waitForFunction(() => 'drydock' in window);
  await sees('get configmap web-config -o jsonpath={.data.GREETING}', /^ahoy$/);
  await sees('get configmap last -o name', /last/);
});
