// etcdctl on the nodes of a kubeadm-style cluster. The lesson etcd-backup covers restoring a single member.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { controlPlaneNodes, kubeadmConfig } from '../../../src/cluster/config/config.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';
import { tierNodes } from '../support/tier.ts';

const config = kubeadmConfig({ controlPlanes: tierNodes === 'linux' ? 1 : 3, workers: 1 });
const nodes = controlPlaneNodes(config);
const pki = '/etc/kubernetes/pki';
const tls = (ca = 'etcd/ca', cert = 'etcd/server', key = cert) =>
  `--cacert=${pki}/${ca}.crt --cert=${pki}/${cert}.crt --key=${pki}/${key}.key`;
const exec = 'kubectl -n kube-system exec etcd-controlplane';

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1, config, nodes: tierNodes });
  await c.eventually(() => c.ok(`${exec} -- etcdctl version`));
}, 300_000);
afterAll(() => c.stop());

test.each([
  tls(),
  tls('etcd/server'),
  tls('etcd/ca', 'etcd/ca'),
  `--endpoints=https://[127.0.0.1]:2379 ${tls('etcd/ca', 'apiserver-etcd-client')}`,
  `--endpoints controlplane:2379 ${tls('etcd/ca', 'etcd/healthcheck-client')}`,
  `--insecure-skip-tls-verify ${tls('ca')}`,
])('connects with %s', async (flags) => {
  expect(await c.ok(`ssh controlplane sudo ETCDCTL_API=3 etcdctl ${flags} member list`)).toContain(
    'started, controlplane, https://172.18.0.2:2380, https://172.18.0.2:2379, false',
  );
});

test.each([
  ['', 'requires TLS'],
  ['--endpoints=https://127.0.0.1:2379', 'unknown authority'],
  [tls('ca'), 'unknown authority'],
  [`--cacert=${pki}/etcd/ca.crt`, 'bad certificate'],
  [tls('etcd/ca', 'apiserver-kubelet-client'), 'bad certificate'],
  [tls('etcd/ca', 'etcd/server', 'etcd/peer'), 'private key does not match'],
  [tls('none'), 'no such file'],
  [`${tls()} --command-timeout=1s --endpoints=127.0.0.1:2378`, 'connection refused'],
  [`${tls()} --command-timeout=1s --endpoints=node01:2379`, 'connection refused'],
])('refuses "%s": %s', async (flags, message) => {
  const { code, stderr } = await c.sh(`ssh controlplane etcdctl ${flags} get a`);
  expect(stderr).toContain(message);
  expect(code).not.toBe(0);
});

test("runs in etcd's container", async () => {
  await c.ok(`${exec} -i -- etcdctl ${tls()} put a`, 'piped');
  expect(await c.ok('etcdctl get a')).toBe('a\npiped\n');
  const health = await c.ok(`${exec} -- sh -c "ETCDCTL_API=3 etcdctl ${tls()} endpoint health --cluster"`);
  expect(health.match(/is healthy/g)).toHaveLength(nodes.length);
  expect(await c.sh(`${exec} -- etcdctl get a`)).toMatchObject({ code: 1, stderr: expect.stringContaining('TLS') });
  await c.ok(
    `${exec} -- etcdctl ${tls()} snapshot save /var/lib/etcd/s.db && ssh controlplane etcdutl snapshot status /var/lib/etcd/s.db`,
  );
  await c.ok(`${exec} -- etcdctl ${tls()} snapshot save s.db && ${exec} -- etcdutl snapshot status s.db`);
  expect(await c.ok(`ssh controlplane etcdctl lock l ${tls()} -- printenv ETCD_LOCK_KEY`)).toMatch(/^l\/\w+\n$/);
}, 120_000);

test.each(['etcdctl version', `${exec} -- etcd --version`])("%s explains the image's tag", async (line) => {
  const image = await c.ok(
    "kubectl -n kube-system get pod etcd-controlplane -o jsonpath='{.spec.containers[0].image}'",
  );
  const [{ Status }] = JSON.parse(await c.ok('etcdctl endpoint status -w json'));
  expect(await c.ok(line)).toMatch(new RegExp(`ersion: ${Status.version}\n.*in place of ${image}`, 's'));
});

test('restores every member in place', async () => {
  await c.ok(`set -e; kubectl create configmap before --from-literal=a=größe
    ssh controlplane etcdctl ${tls()} snapshot save /opt/s.db; scp controlplane:/opt/s.db .
    kubectl delete configmap before; kubectl create configmap after; set +e`);
  for (const { name } of nodes)
    await c.ok(`scp s.db ${name}: && ssh ${name} 'mv /etc/kubernetes/manifests/*.yaml /root'`);
  await c.eventually(() => c.cluster.processes().every(({ role, state }) => role === 'node' || state !== 'running'));
  const restore = 'etcdutl --data-dir /var/lib/etcd snapshot restore s.db';
  expect((await c.sh(`ssh controlplane ${restore}`)).stderr).toContain('not empty');
  const members = nodes.map(({ name, ip }) => `${name}=https://${ip}:2380`).join();
  for (const { name, ip } of nodes) {
    const flags = `--name=${name} --initial-advertise-peer-urls=https://${ip}:2380 --initial-cluster=${members}`;
    const alone = await c.sh(`ssh ${name} etcdutl snapshot restore s.db`);
    expect(alone.hints).toEqual(nodes.length > 1 ? [expect.stringContaining(`diverges. Restore with ${flags}`)] : []);
    expect(
      await c.sh(`ssh ${name} 'rm -rf /var/lib/etcd && ${restore} ${flags} && mv *.yaml /etc/kubernetes/manifests'`),
    ).toMatchObject({ code: 0, hints: [], stderr: expect.not.stringContaining('"warn"') });
  }
  expect(await c.eventually(() => c.ok('kubectl get configmap before -o jsonpath={.data.a}'))).toBe('größe');
  expect((await c.sh('kubectl get configmap after')).stderr).toContain('NotFound');
  await c.ok('kubectl create deployment web --image=nginx && kubectl rollout status deployment web --timeout=180s');
}, 400_000);
