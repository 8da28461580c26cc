// Builds a cluster from bare Linux machines, across a reload, and opens a copy of it under another CA.

import { expect, type Page } from '@playwright/test';
import { kubeadmConfig } from '../../src/cluster/config/config.ts';
import { ok, patiently, seriousProblems, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { leavePage, removeSettings, storeConfig } from './learner-database.ts';

const shell = (page: Page, line: string) => page.evaluate((text) => window.drydock.shell(text), line);

async function ssh(page: Page, node: string, line: string): Promise<string> {
  await patiently.poll(() => shell(page, `ssh ${node} true`).catch(() => ({}))).toMatchObject({ exitCode: 0 });
  const { exitCode, stdout, stderr } = await shell(page, `ssh ${node} '${line}'`);
  expect(exitCode, `${line}\n${stderr}`).toBe(0);
  return stdout;
}

const prints = (page: Page, line: string, pattern: RegExp) => waitFor(page, line, (stdout) => pattern.test(stdout));

test('kubeadm builds a cluster from bare machines', { tag: '@release' }, async ({ page }) => {
  test.setTimeout(600_000);
  await storeConfig(page, kubeadmConfig({ workers: 1, bare: true }));
  await page.goto('/');
  const banner = page.getByRole('region', { name: 'Cluster setup' });
  await patiently(banner).toContainText('These machines are not a cluster yet');
  await expect(page.getByRole('status').filter({ hasText: 'No API server yet' })).toBeVisible();
  expect(await seriousProblems(page)).toEqual([]);
  const init = 'kubeadm init --pod-network-cidr=192.168.0.0/16 --service-cidr=10.32.0.0/24';

  await test.step('run some phases, and reload', async () => {
    await ssh(
      page,
      'controlplane',
      `${init} --skip-phases=control-plane/scheduler,wait-control-plane,upload-config,mark-control-plane,bootstrap-token,kubelet-finalize,addon,show-join-command`,
    );
    await patiently(banner).toContainText('There is no scheduler yet');
    await prints(page, 'get nodes', /controlplane +NotReady/);
    await page.reload();
    await patiently(banner).toContainText('There is no scheduler yet');
    await prints(page, 'get nodes', /controlplane +NotReady/);
  });

  await test.step('reset, initialize, install Flannel and join a worker', async () => {
    await ssh(page, 'controlplane', 'kubeadm reset -f');
    await expect(banner).toContainText('These machines are not a cluster yet');
    await ssh(page, 'controlplane', init);
    await expect(banner).toBeHidden();
    await ok(page, 'get namespace default');
    const flannel = 'https://github.com/flannel-io/flannel/releases/latest/download/kube-flannel.yml';
    await ssh(page, 'controlplane', `kubectl apply -f ${flannel}`);
    await ssh(page, 'node01', (await ssh(page, 'controlplane', 'kubeadm token create --print-join-command')).trim());
    await prints(page, 'get nodes', /\sReady\s.*\n.*\sReady\s/);
  });

  await test.step('reach a Service by name, and the API server from a pod', async () => {
    await ok(page, 'create deployment web --image=nginx:1.22');
    await ok(page, 'expose deployment web --port=80');
    await prints(page, 'get pods -o wide', /Running.*192\.168\.\d+\.\d+ +node01/);
    await prints(page, 'exec deploy/web -- curl -sm 10 http://web', /Welcome to nginx/);
    const ca = '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt';
    await prints(page, `exec deploy/web -- curl -sm 30 --cacert ${ca} https://10.32.0.1/livez`, /^ok/);
  });

  await test.step("open a saved file under another browser's CA", async () => {
    await page.evaluate(async () => {
      const { storage } = await window.drydock.ready;
      await storage?.open(await storage.save());
    });
    await leavePage(page);
    await removeSettings(page, 'pki');
    await page.goto('/');
    await prints(page, 'exec deploy/web -- curl -sm 10 http://web', /Welcome to nginx/);
    // Until the controller manager has acquired its Lease, nothing signs a new token.
    await ok(page, 'scale deployment web --replicas=0');
    await prints(page, 'get pods -o name', /^$/);
    await ssh(page, 'node01', 'kubeadm reset -f');
    await ok(page, 'delete node node01');
    await ssh(page, 'node01', (await ssh(page, 'controlplane', 'kubeadm token create --print-join-command')).trim());
  });
});
