// The cluster's side of `kubeadm init`: states of the components, pod networks, and Restore control plane.

import { afterEach, expect, test } from 'vitest';
import { type ClusterConfig, kubeadmConfig, previousVersion } from '../../../src/cluster/config/config.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

let c: AddonCluster;
afterEach(() => c.stop());

async function start(config: ClusterConfig): Promise<void> {
  c = await startAddonCluster({ addons: [], config });
}

const ssh = (script: string, node = 'controlplane') => c.ok(`ssh ${node} <<'END'\nset -e\n${script}\nEND`);
const states = () => c.cluster.processes().flatMap(({ name, state }) => (/^(etcd|kube-)/.test(name) ? state : []));
const prints = (line: string, pattern: RegExp) => c.eventually(async () => expect(await c.ok(line)).toMatch(pattern));
const restore = () => c.run(c.cluster.restoreControlPlane!());
const flannel = 'https://github.com/flannel-io/flannel/releases/latest/download/kube-flannel.yml';

test('a component is absent until it has run, also after a reboot, and is down from then on', async () => {
  await start(kubeadmConfig({ workers: 0, bare: true }));
  expect(states()).toEqual(['absent', 'absent', 'absent', 'absent']);
  await ssh('test -d /etc/kubernetes/manifests; test -d /var/lib/kubelet');
  await expect(restore()).rejects.toThrow('You built it with kubeadm');
  for (const phase of ['certs all', 'kubeconfig all', 'etcd local', 'control-plane apiserver', 'kubelet-start'])
    await ssh(`kubeadm init phase ${phase}`);
  await prints('kubectl get namespaces', /kube-system/);
  c.cluster.faults.kill('controlplane');
  expect(states()).toEqual(['killed', 'killed', 'absent', 'absent']);
  c.cluster.faults.start('controlplane');
  await c.sleep(30_000);
  expect(states()).toEqual(['running', 'running', 'absent', 'absent']);
  await ssh('mv /etc/kubernetes/manifests/kube-apiserver.yaml /root');
  await c.eventually(() => expect(states()).toEqual(['running', 'killed', 'absent', 'absent']));
  await ssh('kubeadm reset -f');
  expect(states()).toEqual(['absent', 'absent', 'absent', 'absent']);
}, 120_000);

test('Flannel needs pod CIDRs, and takes the range that the cluster has', async () => {
  await start(kubeadmConfig({ workers: 0, bare: true }));
  const began = c.now();
  await ssh('kubeadm init --service-cidr=10.32.0.0/24');
  // Checking a closed port must not wait for the API server.
  expect(c.now() - began).toBeLessThan(30_000);
  await prints('kubectl -n kube-system get service kube-dns', /10\.32\.0\.10/);
  expect(await c.sh('kubectl apply -f https://docs.projectcalico.org/manifests/calico.yaml')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('addons enable flannel'),
  });
  expect(await c.sh(`kubectl apply -f ${flannel}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('--allocate-node-cidrs=true'),
  });
  await c.sleep(30_000);
  expect((await c.sh('why node/controlplane')).stdout).toMatch(/NotReady.*pod CIDR/s);
  await ssh('kubeadm init phase control-plane controller-manager --pod-network-cidr=192.168.0.0/16');
  await prints('kubectl get nodes', / Ready/);
  await c.ok(`kubectl apply -f ${flannel}`);
  await prints('kubectl -n kube-flannel get configmap kube-flannel-cfg -o yaml', /"192\.168\.0\.0\/16"/);
  await prints('kubectl -n kube-system get pods -l k8s-app=kube-dns -o wide', /Running.*controlplane/);
}, 120_000);

test('reset and init give the preset an empty cluster, which a restore does not replace', async () => {
  await start(kubeadmConfig({ workers: 1 }));
  await c.ok('kubectl create configmap old');
  await ssh('kubeadm reset -f');
  await restore();
  await c.eventually(() => c.ok('kubectl get configmap old'));
  await ssh('kubeadm reset -f; kubeadm init --pod-network-cidr=192.168.0.0/16');
  expect(await c.ok('kubectl get configmaps')).not.toContain('old');
  await ssh(`kubeadm reset -f; ${await ssh('kubeadm token create --print-join-command')}`, 'node01');
  await c.ok('kubectl create deployment web --image=nginx:1.22');
  await prints('kubectl get pods -o wide', /Running.*192\.168\.\d+\.\d+ +node01/);
  await expect(restore()).rejects.toThrow('You built it with kubeadm');
}, 120_000);

test('a restore keeps the version of most manifests', async () => {
  await start(kubeadmConfig({ workers: 0, version: previousVersion }));
  await ssh(`cd /etc/kubernetes/manifests; sed -i s/${previousVersion}/v1.36.1/ kube-*; rm kube-scheduler.yaml`);
  await restore();
  expect(await ssh('cat /etc/kubernetes/manifests/kube-scheduler.yaml')).toContain('kube-scheduler:v1.36.1');
  await prints('kubectl -n kube-system get configmap kubeadm-config -o yaml', /kubernetesVersion: v1\.36\.1/);
}, 120_000);
