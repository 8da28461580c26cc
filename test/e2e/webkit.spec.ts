// The main tasks in WebKitGTK, which shares its web and JavaScript engines with Safari.

import { writeFileSync } from 'node:fs';
import { webKitDriverPath } from '../../scripts/lib/browsers.ts';
import type { WorkerCluster } from '../../src/cluster/browser/worker-cluster.ts';
import { patiently as expect, webManifest } from './drydock.ts';
import { tieredTest as test } from './fixtures.ts';
import { testStorage } from './storage-flows.ts';
import { launchWebKit, type WebKit } from './webkit-driver.ts';

test.describe.configure({ mode: 'serial', timeout: 400_000 });
test.skip(!webKitDriverPath, 'WebKitWebDriver or xvfb-run is not installed');

let page: WebKit;

test.beforeAll(async () => {
  page = await launchWebKit(webKitDriverPath!, test.info().outputPath('config'));
});
test.afterAll(() => page?.close());

testStorage(async () => {
  const tab = await page.openTab();
  // As the page does before its own navigations. A reload without it may lock a disk (docs/reference/differences.md).
  const disconnect = async () => {
    const cluster = (await window.drydock?.ready) as Partial<WorkerCluster> | undefined;
    await cluster?.host?.disconnectDatabases();
  };
  return { ...tab, prepareToLeave: () => tab.evaluate(disconnect) };
});

/** Repeats a script until its output matches, also across a navigation. */
const prints = (script: string, pattern: RegExp) =>
  expect(async () => {
    const { stdout, stderr } = await page.evaluate((text) => window.drydock.shell(text), script);
    expect(stdout, `${script}\n${stderr}`).toMatch(pattern);
  }).toPass({ timeout: 180_000 });

test('a manifest from the editor runs on Linux nodes, and serves requests', async ({ baseURL }) => {
  await page.goto(baseURL!);
  await prints('kubectl get nodes', /\sReady\s.*\n.*\sReady\s/);
  await page.evaluate((text) => window.drydock.files.write('web.yaml', text), webManifest);
  await page.click('Apply');
  await prints('kubectl get deployment web', /\s2\/2\s/);
  await prints("kubectl exec deploy/web -- printenv GREETING | sed 's/.*/\\U&/'", /^AHOY\n$/);
  await prints('kubectl get --raw /api/v1/namespaces/default/services/web/proxy/', /nginx/);
});

test('a saved sandbox opens with its objects and files', async () => {
  await prints('echo saved > note; kubectl create configmap last --from-file=note', /created/);
  // WebDriver has no access to downloads, so the file is taken from its link.
  await page.evaluate(() => {
    const { createObjectURL } = URL;
    let lastBlob: unknown;
    URL.createObjectURL = (blob) => {
      lastBlob = blob;
      return createObjectURL(blob);
    };
    HTMLAnchorElement.prototype.click = () => {
      Object.assign(window, { savedFile: lastBlob });
    };
  });
  await page.click('Sandbox: ');
  await page.click('Back up to a file');
  await expect.poll(() => page.evaluate(() => 'savedFile' in window)).toBe(true);
  const bytes = await page.evaluate(async () => [
    ...new Uint8Array(await Reflect.get(window, 'savedFile').arrayBuffer()),
  ]);
  const file = test.info().outputPath('saved.sandbox');
  writeFileSync(file, Buffer.from(bytes));

  await prints('rm note; kubectl delete configmap last', /deleted/);
  await page.chooseFile('Sandbox to open', file);
  await page.click('Open cluster');
  await prints('cat note; kubectl get configmap last -o jsonpath={.data.note}', /^saved\nsaved\n$/);
});

test('a lesson checks its tasks, and its progress survives a reload', { tag: '@release' }, async () => {
  await page.evaluate(() => {
    location.hash = '#lesson/first-deployment/1';
  });
  await page.waitForText('Apply greeter.yaml');
  await page.click('Step 11');
  await page.click('Show me');
  await page.click('Show the solution');
  await page.click('Apply the solution');
  await page.waitForText('All tasks are complete');
  await page.reload();
  await page.click('Step 1: Declare the desired state (done)');
  await prints('kubectl get deployment greeter -o name', /greeter/);
});
