// A cluster of Linux nodes and a Docker host: where pods go for their images and their data, and what a copy lacks.

import type { Page } from '@playwright/test';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { bridged } from './bridged.ts';
import { apply, kubectl, ok, openSandbox, patiently } from './drydock.ts';
import { test } from './fixtures.ts';

test.describe.configure({ mode: 'serial', timeout: 900_000 });
test.skip(noEngine !== undefined, noEngine);
const expect = patiently.configure({ timeout: 240_000 });
const server = bridged();
const dockerNode = 'node-3';
let engine: TestEngine;
let page: Page;

const shell = (script: string) => page.evaluate((text) => window.drydock.shell(text), script);
const poll = (line: string) => expect.poll(() => kubectl(page, line).then(({ stdout }) => stdout, String));
const why = (name: string) => expect.poll(() => shell(`why pod ${name}`).then(({ stdout }) => stdout, String));

/** A StatefulSet that logs every line that any of its pods has written to its volume. */
const database = (name: string, image: string) => `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: main
        image: ${image}
        command: [sh, -c, 'echo start >> /data/log; sync; cat /data/log; sleep 3600']
        volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}
`;

test.beforeAll(async ({ browser }) => {
  test.setTimeout(600_000);
  engine = await startTestEngine();
  await engine.docker.json('POST', '/images/busybox/tag', { query: { repo: 'shop', tag: '1' } });
  page = await (await browser.newContext()).newPage();
  await server.open(page, [engine.socketPath]);
});
test.afterAll(async () => {
  test.setTimeout(400_000);
  await page?.context().close();
  server.close();
  await engine?.stop();
});

test('a volume from before the Docker host keeps its pod in the browser', async () => {
  await apply(page, database('old', 'busybox:1.37'));
  await poll('logs old-0').toBe('start\n');
  await page.getByRole('button', { name: 'External clients' }).click();
  await page.getByRole('menuitem', { name: `Docker Engine at ${engine.socketPath}` }).click();
  await poll(`get node ${dockerNode}`).toMatch(/ Ready/);
  await ok(page, 'cordon node-1 node-2');
  await ok(page, 'delete pod old-0');
  await poll('describe pod old-0').toContain("cannot reach the PersistentVolume's data, which is in the browser");
  await why('old-0').toContain('has its data in the browser');
  await ok(page, 'uncordon node-1 node-2');
  await poll('logs old-0').toBe('start\nstart\n');
});

test("pods go to the Docker node for the engine's image, and to Linux nodes for the tab's", async () => {
  const built = await shell(`mkdir site; echo 'FROM busybox' > site/Dockerfile; docker build -t site:1 site`);
  expect(built.exitCode, built.stderr).toBe(0);
  for (const i of [1, 2, 3])
    for (const name of ['shop', 'site'])
      await ok(page, `run ${name}-${i} --image=${name}:1 -l app=${name} --restart=Never -- true`);
  const placement = "-o 'jsonpath={range .items[*]}{.status.phase} {.spec.nodeName};{end}'";
  await poll(`get pods -l app=shop ${placement}`).toMatch(/^(Succeeded node-3;){3}$/);
  await poll(`get pods -l app=site ${placement}`).toMatch(/^(Succeeded node-[12];){3}$/);
});

test('a volume on the Docker host survives a reload', async () => {
  await apply(page, database('new', 'shop:1'));
  await poll('logs new-0').toBe('start\n');
  await page.reload();
  await poll(`get node ${dockerNode} -o jsonpath={.status.volumesInUse}`).toContain('pvc-');
  await poll('delete pod new-0').toContain('deleted');
  await poll('logs new-0').toBe('start\nstart\n');
});

test("a copy explains that it lacks the data, and does not remove the original's", async () => {
  await page.getByRole('button', { name: /^Sandbox: / }).click();
  await page.getByRole('button', { name: /^Duplicate/ }).click();
  const open = page.getByRole('button', { name: /^Open: / });
  const title = (await open.getAttribute('aria-label', { timeout: 240_000 }))?.replace('Open: ', '') ?? '';
  await page.keyboard.press('Escape');
  await openSandbox(page, title);
  await why('new-0').toContain('a Docker host that this sandbox is not connected to');
  await ok(page, `delete node ${dockerNode}`);
  await why('new-0').toContain('has its data on a Docker engine');
  const volume = await ok(page, 'get pvc data-new-0 -o jsonpath={.spec.volumeName}');
  await ok(page, 'delete statefulset/new pvc/data-new-0');
  await poll('get pv').not.toContain(volume);
  expect(JSON.stringify(await engine.docker.json('GET', '/volumes'))).toContain(volume);
});
