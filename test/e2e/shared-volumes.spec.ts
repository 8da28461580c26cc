// Pods on two nodes share a ReadWriteMany volume, whose files survive a reload and are in a saved sandbox.

import { expect, type Page } from '@playwright/test';
import { apply, choose, ok, openPage, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';

test.setTimeout(600_000);

const pod = (name: string, node: string) => `---
apiVersion: v1
kind: Pod
metadata: {name: ${name}}
spec:
  nodeName: ${node}
  containers: [{name: main, image: busybox, command: [sleep, '9999'], volumeMounts: [{name: data, mountPath: /data}]}]
  volumes: [{name: data, persistentVolumeClaim: {claimName: data}}]
`;
const manifest = `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec: {storageClassName: shared, accessModes: [ReadWriteMany], resources: {requests: {storage: 100Mi}}}
${pod('a', 'node-1')}${pod('b', 'node-2')}`;

const prints = (page: Page, line: string, wanted: string) => waitFor(page, line, (text) => text === wanted, 200_000);
const button = (page: Page, name: string) => page.getByRole('button', { name }).first();

test('a shared volume is seen by two nodes, after a reload and in another browser', async ({ browser }, info) => {
  const first = await browser.newPage();
  const hasServer = () => first.workers().some((worker) => worker.url().includes('file-server'));
  await openPage(first);
  expect(hasServer()).toBe(false);
  await apply(first, manifest);
  for (const name of ['a', 'b']) await prints(first, `exec ${name} -- echo up`, 'up\n');
  expect(hasServer()).toBe(true);
  await ok(first, `exec a -- sh -c 'echo a >> /data/log'`);
  expect(await ok(first, `exec b -- sh -c 'echo b >> /data/log; cat /data/log'`)).toBe('a\nb\n');

  await first.reload();
  await first.waitForFunction(() => 'drydock' in window);
  await prints(first, 'exec a -- cat /data/log', 'a\nb\n');
  await ok(first, `exec a -- sh -c 'echo c >> /data/log'`);
  await choose(first, 'Menu', 'Sandboxes');
  const [download] = await Promise.all([first.waitForEvent('download'), button(first, 'Back up to a file').click()]);
  const file = info.outputPath('shared.sandbox');
  await download.saveAs(file);
  await first.close();

  const second = await browser.newPage();
  await openPage(second, { readyNodes: 0 });
  await waitFor(second, 'get namespace default', (text) => text.includes('Active'));
  await choose(second, 'Menu', 'Sandboxes');
  await second.getByLabel('Sandbox to open').setInputFiles(file);
  await Promise.all([second.waitForEvent('load'), button(second, 'Open cluster').click()]);
  await prints(second, 'exec b -- cat /data/log', 'a\nb\nc\n');
  await second.close();
});
