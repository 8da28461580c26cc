// The page as a viewer of the cluster from `drydock up`, beside the real kubectl.

import type { BrowserContext, Page } from '@playwright/test';
import { finished, type TestUser, testUser } from '../../src/cli/bridge/up/testing/up-command.ts';
import { findKubectl } from '../../src/kubernetes/api/testing/real-kubectl.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { patiently } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial', timeout: 400_000 });
const found = findKubectl();
test.skip(noEngine !== undefined, noEngine);
test.skip(found.missing !== undefined, found.missing);
const expect = patiently.configure({ timeout: 180_000 });

let engine: TestEngine;
let user: TestUser;
let context: BrowserContext;
let page: Page;
let clusterUrl: string;
let usedLink: string;

const pod = `apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers:
  - name: main
    image: busybox
    imagePullPolicy: IfNotPresent
    command: [sh, -c, 'trap exit TERM; echo served > /index.html; httpd -h /; sleep 9999 & wait']
`;

const program = `import { controller } from 'drydock';
controller({ name: 'copier', watches: 'ConfigMap', async reconcile({ metadata: { name, namespace } }, api) {
  if (name !== 'original') return;
  await api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'copy', namespace } });
}});`;

const kubectl = (line: string, input?: string) => user.kubectl(found.path ?? '', line, input);
const linkIn = (output: string) => /http:\S+#bridge=\S+/.exec(output)?.[0] ?? '';
const banner = (tab: Page) => tab.getByLabel('Docker cluster', { exact: true });
const podCard = (tab: Page) => tab.getByRole('button', { name: /^Pod db\b/ }).first();
const isPaused = (tab: Page) => tab.evaluate(() => window.drydock.cluster?.clock.paused);

async function shell(script: string, tab = page): Promise<string> {
  const { stdout, stderr } = await tab.evaluate((text) => window.drydock.shell(text), script);
  return stdout + stderr;
}

/** Resolves with the page's link. */
async function up(...flags: string[]): Promise<string> {
  const { code, output } = await finished(user.up(...flags));
  expect({ code, output }).toEqual({ code: 0, output: expect.stringContaining('Ready') });
  return linkIn(output);
}

async function openTab(url = clusterUrl): Promise<Page> {
  const tab = await context.newPage();
  await tab.goto(url);
  await expect(podCard(tab)).toBeVisible();
  return tab;
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(400_000);
  engine = await startTestEngine();
  user = testUser(engine.socketPath, process.env['E2E_DIST'] ?? 'dist');
  context = await browser.newContext();
});
test.afterAll(async () => {
  test.setTimeout(400_000);
  await context?.close();
  user?.close();
  await engine?.stop();
});

test('a tab shows what happened before it was opened, and runs no cluster of its own', async () => {
  usedLink = await up('--port=0');
  expect(await kubectl('apply -f -', pod)).toContain('pod/db created');
  await expect.poll(() => kubectl('exec db -- cat /index.html')).toBe('served\n');
  page = await openTab(usedLink);
  clusterUrl = page.url();
  await expect(page.getByRole('button', { name: 'Sandbox: Docker cluster' })).toBeVisible();
  await page.getByRole('button', { name: /^External clients/ }).click();
  await expect(page.getByRole('menuitem', { name: /^kubectl v1/ })).toBeVisible();
  await expect(page.getByRole('menuitem', { name: /^(a program|drydock)/ })).toHaveCount(0);
  await page.keyboard.press('Escape');
  await expect(banner(page)).toBeHidden();
  expect(page.workers().filter((worker) => /etcd|kube-|node-/.test(worker.url()))).toEqual([]);
  const gates = await page.evaluate(() => {
    const { trace } = window.drydock.cluster!;
    const [bound] = trace.events({ gates: ['bind'], subject: { name: 'db' } });
    return trace.why(bound!).map(({ gate }) => gate);
  });
  expect(gates).toEqual(expect.arrayContaining(['committed', 'schedule', 'bind']));
});

test("the terminal's tools reach the cluster", async () => {
  expect(await shell('echo piped | kubectl exec -i db -- cat')).toBe('piped\n');
  expect(await shell('etcdctl get /registry/pods/default/ --prefix --keys-only')).toContain('/default/db');
  expect(await shell('why pod/db')).toMatch(/db/);
  expect(await shell('addons list')).toContain('ingress-nginx');
  const forwarded =
    'kubectl port-forward db 8099:80 & for i in $(seq 60); do curl -s localhost:8099 && break; sleep 1; done';
  expect(await shell(`${forwarded}; kill %1`)).toContain('served');
});

test('two tabs share a pause, which names the write that it holds, and ends with the last of them', async () => {
  const second = await openTab();
  await second.getByRole('button', { name: 'Pause the cluster' }).click();
  await expect(page.getByRole('button', { name: 'Resume the cluster' })).toBeVisible();
  const created = kubectl('create configmap held');
  await expect(banner(page)).toContainText('ConfigMap held');
  await second.close();
  expect(await isPaused(page)).toBe(true);
  await page.close();
  expect(await created).toContain('created');
  page = await openTab();
  expect(await isPaused(page)).toBe(false);
});

test("a tab's breakpoint stops kubectl's write, and a step commits it", async () => {
  await page.evaluate(() => {
    const cluster = window.drydock.cluster!;
    cluster.conductor.stopAt(({ gate, subject }) => gate === 'write' && subject?.name === 'stopped');
    return cluster.inspect('etcd-1');
  });
  const created = kubectl('create configmap stopped');
  await expect(banner(page)).toContainText('ConfigMap stopped');
  await page.evaluate(() => {
    const { conductor } = window.drydock.cluster!;
    conductor.stopAt(undefined);
    conductor.step(conductor.state.waiting.find(({ event }) => event.subject?.name === 'stopped')?.id);
  });
  expect(await created).toContain('created');
  await page.getByRole('button', { name: 'Resume the cluster' }).click();
});

test("the user's controller runs in the cluster", async () => {
  await page.evaluate((source) => window.drydock.cluster?.programs?.run('copier.ts', source), program);
  await kubectl('create configmap original');
  await expect.poll(() => kubectl('get configmap copy -o name')).toBe('configmap/copy\n');
  await page.evaluate(() => window.drydock.cluster?.programs?.stop('copier.ts'));
});

test('a backup and a fork have the objects, and open as sandboxes of their own', async () => {
  await kubectl('create configmap late');
  const tab = await openTab();
  await tab.evaluate(async () => {
    const { storage, trace } = window.drydock.cluster!;
    const [commit] = trace.events({ gates: ['committed'], subject: { name: 'original' } });
    await storage!.saveAt({ revision: Number(commit!.subject!.resourceVersion), time: commit!.time });
    await storage!.open(await storage!.save());
  });
  // Without emulated machines.
  await tab.setViewportSize({ width: 390, height: 844 });
  await tab.reload();
  await tab.waitForFunction(() => window.drydock?.cluster !== undefined);
  expect(await tab.evaluate(() => window.drydock.cluster?.dockerLink)).toBeUndefined();
  await expect.poll(() => shell('kubectl get configmaps -o name', tab)).toContain('configmap/late');
  await tab.close();
});

test('the logo and the way back from a fork lead to the Docker cluster', async () => {
  const tab = await openTab();
  await Promise.all([tab.waitForEvent('load'), tab.getByRole('link', { name: 'Drydock' }).click()]);
  await expect(podCard(tab)).toBeVisible();
  expect(tab.url()).toBe(clusterUrl);
  await tab.getByRole('button', { name: 'Previous change' }).click();
  await tab.getByRole('button', { name: 'Fork from here' }).click();
  await expect(tab.getByRole('dialog')).toContainText('on Docker nodes');
  await expect(tab.getByRole('dialog')).not.toContainText('start empty');
  await tab.setViewportSize({ width: 390, height: 844 });
  await tab.getByRole('dialog').getByRole('button', { name: /^Open/ }).click();
  await expect(tab.getByLabel('Current sandbox').getByText('Fork of Docker cluster')).toBeInViewport({ ratio: 1 });
  await tab.getByRole('button', { name: 'Back to my sandbox' }).click();
  await expect(tab.getByRole('button', { name: 'Sandbox: Docker cluster' })).toBeVisible();
  await expect(podCard(tab)).toBeVisible();
  await tab.close();
});

test("a Service's summary has its URL on localhost", async () => {
  await kubectl('create service nodeport web --tcp=80 --node-port=30080');
  await page.getByTitle('Service web', { exact: true }).click();
  await expect(page.getByRole('link', { name: 'http://localhost:30080' })).toBeVisible();
});

test('a lesson opens in another tab', async () => {
  await page.getByRole('button', { name: 'Learn' }).click();
  const opened = context.waitForEvent('page');
  await page
    .getByRole('button', { name: /^Start/ })
    .first()
    .click();
  await (await opened).close();
  expect(page.url()).toBe(clusterUrl);
});

test('the tab says that the cluster is down, and reconnects when it is back with another number of nodes', async () => {
  await shell('echo mine > notes.txt');
  process.kill(user.files.readRunning()!.pid, 'SIGKILL');
  await expect(banner(page)).toContainText('Run drydock up to continue');
  await expect(page.getByRole('button', { name: /^node-1|^Pause|^Faults|^Replay|^Close the inspector/ })).toHaveCount(
    0,
  );
  await expect(page.getByRole('button', { name: /^Apply/ })).toBeDisabled();
  expect(await shell('kubectl get pods')).toContain('was refused');
  await up('--nodes=3');
  await expect(banner(page)).toBeHidden();
  await expect(page.getByRole('button', { name: /^node-3 Ready/ }).first()).toBeVisible();
  const creations = await page.evaluate(
    () => window.drydock.cluster?.trace.events({ gates: ['committed'], subject: { name: 'held' } }).length,
  );
  expect(creations).toBe(1);
});

test('a second browser needs a link of its own', async ({ browser }) => {
  const second = await (await browser.newContext()).newPage();
  await second.goto(usedLink);
  await expect(banner(second)).toContainText(/used before.*drydock up/s);
  await expect(second.getByText('Not connected', { exact: true })).toBeVisible();
  await second.goto(await up());
  await expect(podCard(second)).toBeVisible();
  await expect(banner(page)).toBeHidden();
  await second.context().close();
});

test("after down --volumes, the old sandbox's files open in a copy, beside a new cluster in the foreground", async () => {
  await user.down('--volumes');
  const foreground = user.up('--foreground', '--nodes=1', `--port=${new URL(clusterUrl).port}`);
  await expect(banner(page)).toContainText('This cluster was deleted');
  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByRole('button', { name: 'Open a copy' }).click();
  await page.waitForURL((url) => url.href !== clusterUrl);
  await page.waitForFunction(() => window.drydock?.cluster !== undefined);
  expect(await shell('cat notes.txt')).toBe('mine\n');

  await expect.poll(foreground.output).toContain('export KUBECONFIG');
  await page.setViewportSize({ width: 1366, height: 680 });
  await page.goto(linkIn(foreground.output()));
  await expect(page.getByRole('button', { name: 'Sandbox: Docker cluster 2' })).toBeVisible();
  await expect.poll(() => shell('kubectl get nodes -o name')).toBe('node/node-1\n');
  expect(await foreground.interrupt()).toBe(0);
  await expect(banner(page)).toContainText('not running');
});
