// A saved file has the disks of all etcd members. test/simulation/sandbox-copies.test.ts covers other histories.

import type { Page } from '@playwright/test';
import { kubeadmConfig } from '../../src/cluster/config/config.ts';
import { patiently as expect, ok, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { storeConfig } from './learner-database.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);
test.setTimeout(400_000);

const prints = (page: Page, line: string, text: string) => waitFor(page, line, (stdout) => stdout.includes(text));
const shell = (page: Page, line: string) => page.evaluate((text) => window.drydock.shell(text), line);

async function startWithHomework(page: Page, controlPlanes: number): Promise<void> {
  await storeConfig(page, kubeadmConfig({ controlPlanes, workers: 0 }));
  await page.goto('/');
  await prints(page, 'get pods -n kube-system', 'etcd-controlplane ');
  await ok(page, 'create configmap homework');
}

async function openCopy(page: Page): Promise<void> {
  await page.evaluate(async () => {
    const { storage } = await window.drydock.ready;
    await storage?.open(await storage.save());
  });
  await page.reload();
  expect(await page.evaluate(async () => (await window.drydock.ready).config.name)).toMatch(/^sandbox-/);
}

function clusterIds(page: Page): Promise<unknown[]> {
  return page.evaluate(async () => {
    const cluster = await window.drydock.ready;
    const members = await Promise.all(['etcd-1', 'etcd-2', 'etcd-3'].map((name) => cluster.inspect(name)));
    return members.map((member) => (member as { clusterId?: string } | undefined)?.clusterId);
  });
}

test('a file that is saved during writes has every write that was acknowledged before', async ({ page }) => {
  await page.goto('/');
  await prints(page, 'get configmaps', 'root-ca');
  const acknowledged = await page.evaluate(async () => {
    const { storage, fetch } = await window.drydock.ready;
    let count = 0;
    async function write() {
      const body = JSON.stringify({ metadata: { name: `write-${count}` } });
      const headers = { 'content-type': 'application/json' };
      const response = await fetch('/api/v1/namespaces/default/configmaps', { method: 'POST', headers, body });
      if (!response.ok) throw new Error(await response.text());
      count++;
    }
    while (count < 20) await write();
    let file: Blob | undefined;
    const before = count;
    async function keepWriting() {
      while (!file) await write();
    }
    async function save() {
      file = await storage?.save();
    }
    await Promise.all([keepWriting(), save()]);
    await storage?.open(file!);
    return before;
  });
  await page.reload();
  await prints(page, 'get configmaps', `write-${acknowledged - 1}`);
  await ok(page, 'create configmap afterwards');
});

test('a file has both clusters after kubeadm init on one of three nodes', { tag: '@release' }, async ({ page }) => {
  await startWithHomework(page, 3);
  await shell(page, "ssh controlplane 'kubeadm reset -f; kubeadm init'");
  await prints(page, 'get configmaps', 'homework');
  const original = await clusterIds(page);
  expect(new Set(original).size).toBe(2);
  await openCopy(page);
  await expect.poll(() => clusterIds(page)).toEqual(original);
  // As after a reload, kubectl may reach the API server of either cluster.
  await page.evaluate(async () => (await window.drydock.ready).faults.kill('controlplane'));
  await prints(page, 'get configmaps', 'homework');
});

for (const [cause, command] of [
  ['kubeadm reset', 'kubeadm reset -f'],
  ['a mistyped --data-dir', 'sed -i s#-dir=/var/lib/etcd#-dir=/var/lib/ectd# /etc/kubernetes/manifests/etcd.yaml'],
])
  test(`after ${cause}, the objects can be recovered from a file`, { tag: '@release' }, async ({ page }) => {
    await startWithHomework(page, 1);
    await shell(page, `ssh controlplane ${command}`);
    const lookUp = () => shell(page, 'kubectl get configmap homework --request-timeout=5s');
    await expect.poll(async () => (await lookUp()).exitCode).not.toBe(0);
    await openCopy(page);
    await page.evaluate(async () => (await window.drydock.ready).restoreControlPlane?.());
    await prints(page, 'get configmaps', 'homework');
  });
