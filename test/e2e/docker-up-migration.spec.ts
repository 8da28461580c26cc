// A cluster that release 0.7's `drydock up` created, with its objects in the browser, moves them to disk.

import { existsSync } from 'node:fs';
import type { BrowserContext } from '@playwright/test';
import { contentsOf, finished, type TestUser, testUser } from '../../src/cli/bridge/up/testing/up-command.ts';
import { findKubectl } from '../../src/kubernetes/api/testing/real-kubectl.ts';
import { noEngine, startTestEngine, type TestEngine } from '../../src/nodes/docker/testing/engine.ts';
import { buildRelease, commandOf } from '../compatibility/upgrade/build-release.ts';
import { patiently } from './drydock.ts';
import { test } from './fixtures.ts';

const release = 'ce6af47f';

test.describe.configure({ mode: 'serial', timeout: 400_000 });
const found = findKubectl();
test.skip(noEngine !== undefined, noEngine);
test.skip(found.missing !== undefined, found.missing);
const expect = patiently.configure({ timeout: 180_000 });

const manifest = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Secret
metadata: {name: password}
stringData: {value: hunter2}
---
apiVersion: v1
kind: Pod
metadata: {name: db}
spec:
  containers:
  - name: main
    image: busybox
    imagePullPolicy: IfNotPresent
    command: [sh, -c, 'trap exit TERM; echo started | tee -a /data/log /files/log /scratch/log; sleep 9999 & wait']
    volumeMounts:
    - {name: data, mountPath: /data}
    - {name: files, mountPath: /files}
    - {name: scratch, mountPath: /scratch}
    - {name: password, mountPath: /password}
  volumes:
  - {name: data, persistentVolumeClaim: {claimName: data}}
  - {name: files, hostPath: {path: /mnt/files, type: DirectoryOrCreate}}
  - {name: scratch, emptyDir: {}}
  - {name: password, secret: {secretName: password}}
  nodeSelector: {kubernetes.io/hostname: node-1}
`;

let engine: TestEngine;
let user: TestUser;
let context: BrowserContext;
let oldBuild: string;
let before: { objects: string; contents: string[]; authority: string };

const kubectl = (line: string, input?: string) => user.kubectl(found.path ?? '', line, input);
const linkIn = (output: string) => /http:\S+#bridge=\S+/.exec(output)?.[0] ?? '';
const objects = () => kubectl('get pods,pvc,pv,secrets,nodes -o jsonpath={.items[*].metadata.uid}');
const authority = () => kubectl('get configmap kube-root-ca.crt -o jsonpath={.data}');
const starts = (folder: string) => kubectl(`exec db -- grep -c started /${folder}/log`);

test.beforeAll(async ({ browser }) => {
  test.setTimeout(1_200_000);
  const site = process.env['E2E_DIST'] ?? 'dist';
  oldBuild = await buildRelease(release, site, true);
  engine = await startTestEngine();
  user = testUser(engine.socketPath, site);
  context = await browser.newContext();
});
test.afterAll(async () => {
  test.setTimeout(400_000);
  await context?.close();
  user?.close();
  await engine?.stop();
});

test('the old release runs a pod with data, and keeps the new one away while it runs', async () => {
  const up = user.run(commandOf(oldBuild), 'up', '--no-open', '--offline', '--port=0');
  await expect.poll(up.output).toContain('export KUBECONFIG');
  const page = await context.newPage();
  await page.goto(linkIn(up.output()));
  await expect.poll(up.output).toContain('2 nodes are Ready');
  expect(await kubectl('apply -f -', manifest)).toContain('pod/db created');
  await expect.poll(() => starts('data')).toBe('1\n');

  expect(await finished(user.up())).toEqual({ code: 1, output: expect.stringContaining('an earlier drydock up') });
  expect(await user.down()).toEqual({ code: 1, output: expect.stringContaining('stop it first') });
  await expect.poll(() => kubectl('get pods -A --field-selector=status.phase!=Running -o name')).toBe('');
  before = { objects: await objects(), contents: await contentsOf(engine.docker), authority: await authority() };
  await page.close();
  await up.interrupt();
});

test('nothing changes on the engine before the browser connects, nor when another one does', async ({ browser }) => {
  const up = user.up('--nodes=1');
  await expect.poll(up.output).toContain('still in your browser');
  const other = await browser.newPage();
  await other.goto(linkIn(up.output()));
  await expect(other.getByText('the browser that you used before')).toBeVisible();
  await other.close();
  expect(await up.interrupt()).toBe(130);
  expect(await contentsOf(engine.docker)).toEqual(before.contents);
  expect(existsSync(user.files.data)).toBe(false);
});

test('its browser moves the objects, and the pod keeps all its files', async () => {
  const up = user.up('--nodes=2');
  await expect.poll(up.output).toContain('still in your browser');
  const page = await context.newPage();
  await page.goto(linkIn(up.output()));
  expect(await finished(up)).toEqual({ code: 0, output: expect.stringContaining("Moved the cluster's objects") });
  await expect(page.getByRole('button', { name: /^Pod db\b/ }).first()).toBeVisible();
  await page.close();

  // The self-test's PersistentVolume is removed a moment later.
  await expect.poll(objects).toBe(before.objects);
  expect(await authority()).toEqual(before.authority);
  // The nodes' containers get the new agent, so the pod's container restarts once.
  for (const folder of ['data', 'files', 'scratch']) await expect.poll(() => starts(folder)).toBe('2\n');
  expect(await kubectl('exec db -- cat /password/value')).toBe('hunter2');
  await expect.poll(() => kubectl('exec db -- nslookup kubernetes.default.svc.cluster.local')).toContain('10.96.0.1');
});

test('a new pod finds the data after down, without a browser', async () => {
  await kubectl('delete pod db');
  await user.down();
  expect((await finished(user.up())).code).toBe(0);
  await kubectl('apply -f -', manifest);
  for (const folder of ['data', 'files']) await expect.poll(() => starts(folder)).toBe('3\n');
});
