// Breaks and repairs the control plane of the kubeadm-style preset, on Linux nodes, and opens, forks and shares it.

import { expect, type Page } from '@playwright/test';
import { kubeadmConfig } from '../../src/cluster/config/config.ts';
import { kubectl, ok, openPage, patiently, seeOnScreen, seriousProblems, shareLink, waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { leavePage, removeSettings, storeConfig } from './learner-database.ts';

const manifests = '/etc/kubernetes/manifests';
const pki = '/etc/kubernetes/pki/etcd';

async function ssh(page: Page, script: string): Promise<string> {
  const line = `ssh controlplane <<'END'\nset -e\n${script}\nEND`;
  const { exitCode, stdout, stderr } = await page.evaluate((text) => window.drydock.shell(text), line);
  expect(exitCode, `${script}\n${stderr}`).toBe(0);
  return stdout + stderr;
}

const stateOf = (page: Page, process: string) =>
  patiently.poll(() =>
    page.evaluate((wanted) => window.drydock?.cluster?.processes().find(({ name }) => name === wanted)?.state, process),
  );

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click();

const prints = (page: Page, line: string, pattern: RegExp) => waitFor(page, line, (stdout) => pattern.test(stdout));

test('the control plane follows its static pods, across reloads and in a saved file', { tag: '@release' }, async ({
  page,
}) => {
  test.setTimeout(600_000);
  await storeConfig(page, kubeadmConfig({ workers: 1 }));
  await page.goto('/');
  // A script's first command waits for the API server's static pod.
  await ok(page, 'get namespace default');
  await prints(page, 'get nodes', /\sReady\s.*\n.*\sReady\s/);
  await prints(page, 'get node controlplane -o wide', /control-plane .*Debian/);

  await test.step("move the scheduler's manifest", async () => {
    await ssh(page, `mv ${manifests}/kube-scheduler.yaml /root/`);
    await stateOf(page, 'kube-scheduler-1').toBe('killed');
    await patiently(page.getByRole('status').filter({ hasText: 'kube-scheduler is not running' })).toContainText(
      'kube-scheduler.yaml is missing on controlplane',
    );
    expect(await seriousProblems(page)).toEqual([]);
    await prints(page, 'run before --image=nginx:1.22', /created/);
    expect(await ok(page, 'get pod before')).toContain('Pending');
    await ssh(page, `mv /root/kube-scheduler.yaml ${manifests}/`);
    await prints(page, 'get pod before', /Running/);
    await prints(page, '-n kube-system logs kube-scheduler-controlplane', /default\/before: bind to node01/);
  });

  await test.step('back up and restore etcd', async () => {
    await ssh(
      page,
      `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key snapshot save /opt/backup.db`,
    );
    await ok(page, 'run afterwards --image=nginx:1.22');
    const shown = page.locator('button.pod', { hasText: 'afterwards' });
    await patiently(shown.first()).toBeVisible();
    await ssh(page, 'etcdutl --data-dir /var/lib/etcd-restored snapshot restore /opt/backup.db');
    await ssh(page, `sed -i 's#path: /var/lib/etcd$#&-restored#' ${manifests}/etcd.yaml`);
    await prints(page, 'get pods -o name', /^pod\/before\n$/);
    await patiently(shown).toHaveCount(0);
    await ok(page, 'create configmap restored');
  });

  await test.step("edit the kubelet's configuration, and check health from the node", async () => {
    await ssh(page, 'echo "maxPods: 42" >> /var/lib/kubelet/config.yaml; systemctl restart kubelet');
    const health = 'curl -s localhost:10248/healthz && curl -sk https://localhost:6443/livez || true';
    await patiently.poll(() => ssh(page, health)).toBe('okok');
    expect(await ssh(page, 'which kubelet; kubectl auth whoami')).toMatch(/^\/usr\/bin\/kubelet\n.*cluster-admins/s);
  });

  await test.step('break the API server, reload, and repair it', async () => {
    await ssh(page, `sed -i s/--etcd-servers/--etcd-srevers/ ${manifests}/kube-apiserver.yaml`);
    await stateOf(page, 'kube-apiserver-1').toBe('killed');
    await page.reload();
    expect((await kubectl(page, 'get namespace default')).stderr).toContain('refused');
    await stateOf(page, 'controlplane').toBe('running');
    await patiently(page.locator('section.terminal .xterm-rows').first()).toContainText('$');
    const logs = 'crictl logs $(crictl ps -aq --name kube-apiserver | head -1) || true';
    await patiently.poll(() => ssh(page, logs).catch(String)).toContain('unknown flag: --etcd-srevers');
    await patiently(page.getByRole('status').filter({ hasText: 'unknown flag: --etcd-srevers' })).toBeVisible();
    await ssh(page, `sed -i s/srevers/servers/ ${manifests}/kube-apiserver.yaml`);
    await prints(page, 'get configmaps', /restored/);
  });

  await test.step("open a saved file under another browser's CA", async () => {
    await page.evaluate(async () => {
      const { storage } = await window.drydock.ready;
      await storage?.open(await storage.save());
    });
    await leavePage(page);
    await removeSettings(page, 'pki');
    await openPage(page);
    expect(await ok(page, 'get configmaps')).toContain('restored');
    await prints(page, 'get --raw /api/v1/nodes/controlplane/proxy/configz', /"maxPods":42/);
    expect(await ssh(page, 'kubectl get configmaps')).toContain('restored');
  });

  await test.step('restore the control plane', async () => {
    await ssh(page, 'rm -rf /etc/kubernetes /var/lib/etcd*');
    await stateOf(page, 'etcd-1').toBe('killed');
    await click(page, 'Restore control plane');
    await expect(page.getByRole('region', { name: 'Control plane restore' })).toContainText('was restored', {
      timeout: 300_000,
    });
    await prints(page, 'get configmaps', /restored/);
    await ok(page, 'run last --image=nginx:1.22');
    await prints(page, 'get pod last', /Running/);
  });
});

test('ssh offers the preset, which can be forked and shared without changing the sandbox', async ({ page }) => {
  test.setTimeout(600_000);
  const openCluster = () => Promise.all([page.waitForEvent('load'), click(page, 'Open cluster')]);
  const configMaps = async () => (await prints(page, 'get configmaps -o name', /root-ca/)).match(/mine|early|late/g);
  // Without the image the nodes are hollow, and start faster.
  await page.context().route('**/node/manifest.json', (route) => route.fulfill({ status: 404 }));
  await openPage(page);
  await ok(page, 'create configmap mine');
  await seeOnScreen(page, /\$/);
  await page.locator('section.terminal').first().click();
  await page.keyboard.type('ssh controlplane\n');
  await openCluster();
  await prints(page, 'get nodes', /controlplane +Ready/);
  expect(await configMaps()).toBeNull();

  await ok(page, 'create configmap early');
  const link = await shareLink(page);
  await page.keyboard.press('Escape');

  // Once the pod is shown, rewind has changes after the ConfigMap.
  await prints(page, 'run web --image=nginx', /created/);
  await patiently(page.locator('button.pod', { hasText: 'Running' })).toBeVisible();
  await click(page, 'Previous change');
  await click(page, 'Fork from here');
  await ok(page, 'create configmap late');
  await openCluster();
  expect(await configMaps()).toEqual(['early']);

  await Promise.all([page.waitForEvent('load'), click(page, 'Back to my sandbox')]);
  expect(await configMaps()).toEqual(['mine']);

  await page.goto(link);
  await openCluster();
  await prints(page, 'get configmaps,nodes -o name', /early.*controlplane/s);
});
