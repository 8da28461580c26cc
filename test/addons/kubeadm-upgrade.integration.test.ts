// The upgrade of a kubeadm-style cluster: package commands, reported versions, skew rules and static pods.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { kubeadmConfig } from '../../src/cluster/config/config.ts';
import { previousVersion, releases } from '../../src/cluster/kubeadm/versions.ts';
import { type AddonCluster, startAddonCluster } from './support/index.ts';

let c: AddonCluster;

function useCluster(options: Parameters<typeof kubeadmConfig>[0]) {
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], config: kubeadmConfig({ version: previousVersion, ...options }) });
  }, 600_000);
  afterAll(() => c.stop());
}

const script = (node: string, text: string) => `ssh ${node} <<'END'\nset -e\n${text}\nEND`;
const on = (node: string, text: string) => c.ok(script(node, text));
const expectFailure = async (node: string, text: string, message: string, code = 1) =>
  expect(await c.sh(script(node, text))).toMatchObject({ code, stderr: expect.stringContaining(message) });
const useRepository = (minor: string) =>
  `sudo sed -i 's|/v1\\.[0-9]*/|/v${minor}/|' /etc/apt/sources.list.d/kubernetes.list; sudo apt-get update -qq`;
const install = (node: string, name: string, version: string) =>
  on(
    node,
    `${useRepository(version.slice(0, 4))}
    sudo apt-mark unhold ${name} && sudo apt-get install -y --allow-downgrades ${name}='${version}-*' && sudo apt-mark hold ${name}`,
  );
const kubeletVersion = (node: string) => c.ok(`kubectl get node ${node} -o jsonpath={.status.nodeInfo.kubeletVersion}`);
async function runKubelet(node: string, version: string) {
  await install(node, 'kubelet', version);
  await on(node, 'sudo systemctl daemon-reload; sudo systemctl restart kubelet');
  await c.eventually(async () => expect(await kubeletVersion(node)).toBe(`v${version}`));
}

describe('one control-plane node', () => {
  useCluster({ workers: 1 });

  test('everything reports the version that the cluster was created with', async () => {
    expect(await on('controlplane', 'kubeadm version -o short; kubelet --version; kubectl version')).toMatch(
      /^v1.35.0\nKubernetes v1.35.0\nClient Version: v1.35.0\n.*\nServer Version: v1.35.0\n$/,
    );
    expect(await kubeletVersion('node01')).toBe('v1.35.0');
    expect(await on('node01', 'apt-mark showhold; pager /etc/apt/sources.list.d/kubernetes.list')).toMatch(
      /^kubeadm\nkubectl\nkubelet\ndeb .*v1.35\/deb\/ \/\n$/,
    );
  });

  test.each([
    ["apt-get install -y kubeadm='1.36.0-*'", "E: Version '1.36.0-*' for 'kubeadm' was not found", 100],
    ['apt-get install -y kubeadm', 'E: Held packages were changed', 100],
    ['apt install jq', 'E: Unable to locate package jq', 100],
    ['echo n | apt-get install kubeadm', '', 1],
    ['dnf install kubeadm', 'with apt-get', 127],
    [useRepository('1.99'), 'does not have a Release file', 100],
    [
      `${useRepository('1.34')}; apt-get install -y --allow-change-held-packages kubeadm=1.34.1-1.1`,
      'without --allow-downgrades',
      100,
    ],
  ])('%s is refused', (text, message, code) => expectFailure('node01', text, message, code));

  test('a repository counts once it is read, and upgrade keeps held packages back', async () => {
    const madison = 'apt-cache madison kubeadm';
    expect(await on('node01', `sed -i s/1.34/1.36/ /etc/apt/sources.list.d/*; ${madison}`)).toBe('');
    expect(await on('node01', `apt update; ${madison}`)).toMatch(/kubeadm \| 1.36.1-1.1 .*\n.*1.36.0-1.1/);
    expect(await on('node01', 'apt-mark unhold kubectl; apt-get upgrade -y; dpkg -l; apt policy kubelet')).toMatch(
      /hi +kubeadm +1.35.0.*ii +kubectl +1.36.1.*Installed: 1.35.0-1.1\n +Candidate: 1.36.1/s,
    );
  });

  test('a node reports a new kubelet once it restarts', async () => {
    await install('node01', 'kubelet', '1.35.1');
    await c.sleep(15_000);
    expect(await kubeletVersion('node01')).toBe('v1.35.0');
    c.cluster.faults.kill('node01');
    c.cluster.faults.start('node01');
    await c.eventually(async () => expect(await kubeletVersion('node01')).toBe('v1.35.1'));
    await runKubelet('node01', '1.35.0');
  });

  test('exactly the releases have images', async () => {
    const pull = (tag: string) => `crictl pull registry.k8s.io/kube-scheduler:${tag}`;
    await on('node01', releases.map(pull).join('\n'));
    for (const tag of ['v1.36.2', 'v1.36.10', 'v1.37.0']) await expectFailure('node01', pull(tag), 'not found');
  });
});
