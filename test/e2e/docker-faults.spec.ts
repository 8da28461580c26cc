// Pauses, faults and the preview in the page, in a cluster from `drydock up`.

import { readFileSync } from 'node:fs';
import type { BrowserContext, Page } from '@playwright/test';
import { finished, type TestUser, testUser } from '../../src/cli/bridge/up/testing/up-command.ts';
import { kindLabel, nodeLabel } from '../../src/nodes/docker/client/labels.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { apply, patiently } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial', timeout: 400_000 });
test.skip(noEngine !== undefined, noEngine);
const expect = patiently.configure({ timeout: 180_000 });

let engine: TestEngine;
let user: TestUser;
let context: BrowserContext;
let page: Page;

const pod = (name: string, node: string) => `apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {app: ${name}}}
spec:
  nodeName: ${node}
  containers:
  - name: main
    image: busybox
    imagePullPolicy: Never
    command: [sh, -c, 'trap exit TERM; echo "started ${name}" >> /data/index.html; httpd -h /data; sleep 9999 & wait']
    volumeMounts: [{name: data, mountPath: /data}]
    readinessProbe: {httpGet: {port: 80}, periodSeconds: 1, timeoutSeconds: 10}
  volumes: [{name: data, emptyDir: {}}]
---
`;

/** Resolves with the output, also if the command fails. */
async function shell(script: string): Promise<string> {
  const { stdout, stderr } = await page.evaluate((text) => window.drydock.shell(text), script);
  return stdout + stderr;
}

async function containers(...label: string[]) {
  const query = { filters: JSON.stringify({ label }) };
  return engine.docker.json<{ Id: string; State: string }[]>('GET', '/containers/json', { query });
}
const podContainers = () => containers(`${kindLabel}=container`);
const podStates = async () => [...new Set((await podContainers()).map(({ State }) => State))];
const clientRequest = () => shell('kubectl exec client -- timeout 5 wget -qO- web:8080');

/** Needs no page, so it also shows what holds while the tab is closed. */
async function hasDirectLink(): Promise<boolean> {
  const { State } = await engine.docker.json<{ State: { Pid: number } }>('GET', '/containers/drydock-node-2/json');
  return /node[\da-f]{8}:/.test(readFileSync(`/proc/${State.Pid}/net/dev`, 'utf8'));
}

async function attached(): Promise<void> {
  await page.waitForFunction(() => window.drydock?.cluster !== undefined, undefined, { timeout: 180_000 });
}

const heal = () => page.evaluate(() => window.drydock.cluster?.faults.heal('node-1', 'node-2'));

async function pauseAndCut(): Promise<void> {
  await page.evaluate(() => {
    window.drydock.cluster?.faults.cut('node-1', 'node-2');
    window.drydock.cluster?.conductor.pause();
  });
  await expect.poll(podStates).toEqual(['paused']);
  await expect.poll(hasDirectLink).toBe(false);
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  engine = await startTestEngine();
  user = testUser(engine.socketPath, process.env['E2E_DIST'] ?? 'dist');
  context = await browser.newContext();
  page = await context.newPage();
  const { output } = await finished(user.up('--port=0'));
  await page.goto(/http:\S+#bridge=\S+/.exec(output)?.[0] ?? '');
  await attached();
  await expect.poll(() => shell('kubectl get serviceaccounts')).toContain('default ');
  await apply(page, pod('web', 'node-1') + pod('client', 'node-2'));
  await shell('kubectl create service loadbalancer web --tcp=8080:80');
  await expect.poll(clientRequest).toBe('started web\n');
});
test.afterAll(async () => {
  test.setTimeout(400_000);
  await context?.close();
  user?.close();
  await engine?.stop();
});

test('the preview, curl and why reach a Service and an Ingress', async () => {
  await expect.poll(() => shell('why http://localhost:8080')).toMatch(/status 200[\s\S]*Docker\s+publishes/);
  await page.getByRole('tab', { name: 'Preview' }).click();
  const sites = page.getByRole('tabpanel', { name: 'Preview' }).getByRole('combobox');
  await sites.selectOption({ label: 'web:8080' });
  await expect(page.frameLocator('iframe').getByText('started web')).toBeVisible();

  await shell(`addons enable ingress-nginx; kubectl expose pod client --port=80
    kubectl create ingress shop --class=nginx --rule='shop.test/*=client:80'`);
  await expect.poll(() => shell('curl -s shop.test')).toBe('started client\n');
  expect(await shell('curl -sk https://shop.test; curl -s -H "Host: shop.test" localhost')).toBe(
    'started client\n'.repeat(2),
  );
  expect(await shell('why http://localhost/ -H "Host: shop.test"')).toContain('status 200');
  await sites.selectOption({ label: 'shop.test (Ingress)' });
  await expect(page.frameLocator('iframe').getByText('started client')).toBeVisible();
});

test('a restart reboots the node, and a reload does not', async () => {
  await page.evaluate(() => window.drydock.cluster?.faults.kill('node-1'));
  await expect.poll(() => containers(`${nodeLabel}=node-1`)).toEqual([]);
  await page.evaluate(() => window.drydock.cluster?.faults.start('node-1'));
  await expect.poll(clientRequest).toBe('started web\n'.repeat(2));

  await page.evaluate(() => {
    window.drydock.cluster?.faults.kill('node-1');
    window.drydock.cluster?.faults.start('node-1');
  });
  await expect.poll(clientRequest).toBe('started web\n'.repeat(3));

  await pauseAndCut();
  await page.reload();
  await attached();
  await heal();
  await expect.poll(clientRequest).toBe('started web\n'.repeat(3));
  expect(await podStates()).toEqual(['running']);
  expect(await hasDirectLink()).toBe(true);
});

test('a closed tab ends its pause but not its faults, and a stopped control plane ends both', async () => {
  await pauseAndCut();
  const address = page.url();
  await page.close();
  await expect.poll(podStates).toEqual(['running']);
  expect(await hasDirectLink()).toBe(false);

  page = await context.newPage();
  await page.goto(address);
  await attached();
  await heal();
  await expect.poll(clientRequest).toContain('started web');
  await pauseAndCut();
  process.kill(user.files.readRunning()!.pid, 'SIGTERM');
  await expect.poll(() => user.files.readRunning()).toBeUndefined();
  expect(await podStates()).toEqual(['running']);
  expect(await hasDirectLink()).toBe(true);
});
