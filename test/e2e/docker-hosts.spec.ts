// One Deployment on an emulated node and two Docker hosts. Each pod continuously calls the Service and logs the
// responder, while engines, networks and the page fail.

import type { Page } from '@playwright/test';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { bridged } from './bridged.ts';
import { apply, patiently } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial', timeout: 900_000 });
test.skip(noEngine !== undefined, noEngine);
const expect = patiently.configure({ timeout: 180_000 });
const { kubectl, refusal, ...server } = bridged();
const hosts: TestEngine[] = [];
const all = ['node-1', 'node-3', 'node-4'];
let page: Page;

const manifest = String.raw`apiVersion: apps/v1
kind: Deployment
metadata: {name: crew}
spec:
  replicas: 3
  selector: {matchLabels: {app: crew}}
  template:
    metadata: {labels: {app: crew}}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: crew}}}
      containers:
      - name: main
        image: busybox
        imagePullPolicy: IfNotPresent
        env: [{name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}]
        command:
        - sh
        - -c
        - |
          trap exit TERM; echo $NODE > /tmp/index.html; httpd -h /tmp
          # -w limits only the connecting: for a peer that vanishes after it, nc waits for ever
          while sleep 0.4; do printf 'GET / HTTP/1.0\r\n\r\n' | timeout 10 nc -w 2 crew 80 2>&1 | grep ^node || echo nobody; done
---
apiVersion: v1
kind: Service
metadata: {name: crew}
spec: {selector: {app: crew}, ports: [{port: 80}]}
`;

async function logOn(node: string): Promise<string[]> {
  const pod = await kubectl('get', 'pods', '-o', 'name', `--field-selector=spec.nodeName=${node}`);
  return (await kubectl('logs', pod.trim())).trim().split('\n');
}

/** Waits until each node's next twelve responses come from exactly these nodes. */
async function hearEachOther(nodes: string[]): Promise<void> {
  const hears = async (node: string) => {
    let before = Number.POSITIVE_INFINITY;
    const heard = async () => {
      const log = await logOn(node);
      before = Math.min(before, log.length);
      return log.length < before + 12 ? [] : [...new Set(log.slice(-12))].sort();
    };
    await expect.poll(() => heard().catch(String), { message: `${node} hears`, intervals: [3000] }).toEqual(nodes);
  };
  await Promise.all(nodes.map(hears));
}

async function runningContainers(): Promise<string[]> {
  const lists = await Promise.all(
    hosts.map(({ docker }) => docker.json<{ Id: string; Names: string[] }[]>('GET', '/containers/json')),
  );
  return lists.flat().flatMap(({ Id, Names }) => (Names[0]?.startsWith('/k8s_main') ? Id : []));
}

test.beforeAll(async ({ browser }) => {
  test.setTimeout(400_000);
  for (let i = 0; i < 2; i++) hosts.push(await startTestEngine());
  page = await (await browser.newContext()).newPage();
  await server.open(
    page,
    hosts.map(({ socketPath }) => socketPath),
  );
});
test.afterAll(async () => {
  test.setTimeout(400_000);
  await page?.context().close();
  server.close();
  await Promise.all(hosts.map((host) => host.stop()));
});

test('pods on each kind of node reach each other', async () => {
  for (const { socketPath } of hosts) {
    await page.getByRole('button', { name: 'External clients' }).click();
    await page.getByRole('menuitem', { name: `Docker Engine at ${socketPath}` }).click();
  }
  await kubectl('cordon', 'node-2');
  await apply(page, manifest);
  await hearEachOther(all);
});

test('an engine is killed and started again', async () => {
  await hosts[1]?.kill();
  await expect.poll(() => kubectl('get', 'node', 'node-4')).toContain('NotReady');
  await hearEachOther(['node-1', 'node-3']);
  await hosts[1]?.start();
  await hearEachOther(all);
});

test("a host's network is disconnected and restored", async () => {
  await page.evaluate(() => window.drydock.cluster?.faults.cut('node-3', '*'));
  await hearEachOther(['node-1', 'node-4']);
  await page.evaluate(() => window.drydock.cluster?.faults.heal('node-3', '*'));
  await hearEachOther(all);
});

test('containers survive a reload and closing the page for a minute', async () => {
  const before = await runningContainers();
  expect(before).toHaveLength(2);
  await page.reload();
  await hearEachOther(all);
  const [address, context] = [page.url(), page.context()];
  await page.close();
  await expect.poll(() => refusal('get', 'pods')).toContain('is not open');
  page = await context.newPage();
  await page.waitForTimeout(60_000);
  await page.goto(address);
  await hearEachOther(all);
  expect(await runningContainers()).toEqual(before);
});
