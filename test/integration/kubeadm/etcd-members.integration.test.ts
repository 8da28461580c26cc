// Membership changes of the static pods' etcd. The tests run in order on one cluster.

import { afterAll, beforeAll, expect, test } from 'vitest';
import { kubeadmConfig } from '../../../src/cluster/config/config.ts';
import type { ShellIo } from '../../../src/shell/command.ts';
import { connect } from '../../../src/shell/commands/ssh/connection.ts';
import { why } from '../support/diagnoses.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

const pki = '/etc/kubernetes/pki/etcd';
const etcdctl = `ssh controlplane etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;
const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const first = 'controlplane=https://172.18.0.2:2380';
const second = 'controlplane02=https://172.18.0.3:2380';

let c: AddonCluster;
beforeAll(async () => {
  c = await startAddonCluster({ addons: [], workers: 1, config: kubeadmConfig({ controlPlanes: 3, workers: 1 }) });
  await c.eventually(() => c.ok('kubectl create configmap kept'));
}, 300_000);
afterAll(() => c.stop());

const members = async () => (await c.ok(`${etcdctl} member list`)).trim().split('\n');
const idOf = async (text: string) => (await members()).find((line) => line.includes(text))?.split(',')[0];
const logs = (node: string, text: string) =>
  c.eventually(async () =>
    expect(await c.ok(`ssh ${node} 'crictl logs $(crictl ps -a -q --latest --name etcd)' 2>&1`)).toContain(text),
  );

/** Restarts a node's etcd with another --initial-cluster and further flags. */
async function restart(node: string, { cluster, flags, empty }: { cluster: string; flags: string[]; empty: boolean }) {
  const extra = flags.map((flag) => `\\n    - ${flag}`).join('');
  await c.ok(`ssh ${node} mv ${manifest} /root/etcd.yaml; sleep 30`);
  if (empty) await c.ok(`ssh ${node} rm -rf /var/lib/etcd/member`);
  await c.ok(
    `ssh ${node} "sed -i -e '/--initial-cluster-state/d;/--force-new/d' -e 's#--initial-cluster=.*#--initial-cluster=${cluster}${extra}#' /root/etcd.yaml; mv /root/etcd.yaml ${manifest}"`,
  );
}
const join = () =>
  restart('controlplane02', {
    cluster: `${first},${second}`,
    flags: ['--initial-cluster-state=existing'],
    empty: true,
  });
const isServed = () =>
  c.eventually(() => c.ok('kubectl get configmap kept && kubectl label configmap kept a=b --overwrite'));

test('a removed member exits, and cannot join without being added', async () => {
  for (const node of ['controlplane03', 'controlplane02']) {
    await c.ok(`${etcdctl} member remove ${await idOf(node)}`);
    await logs(node, 'permanently removed');
  }
  await isServed();
  expect((await c.sh('why pod/etcd-controlplane03 -n kube-system')).stdout).toMatch(/was removed.*kubeadm reset -f/s);
  expect((await c.sh('why pod/etcd-controlplane03 -n kube-system')).stdout).not.toContain('hostPath');
  expect(await c.ok('why pod/etcd-controlplane -n kube-system')).not.toContain('removed');
  await join();
  await logs('controlplane02', 'member count is unequal');
});

test('a restored snapshot has the remaining member, although the manifest lists three', async () => {
  await c.ok(`${etcdctl} snapshot save /root/snapshot.db`);
  await c.ok(`ssh controlplane 'mv ${manifest} /root/etcd.yaml; sleep 30; rm -rf /var/lib/etcd'`);
  await c.ok('ssh controlplane etcdutl snapshot restore /root/snapshot.db --data-dir=/var/lib/etcd');
  await c.ok(`ssh controlplane mv /root/etcd.yaml ${manifest}; sleep 30`);
  expect(await members()).toHaveLength(1);
  await isServed();
});

test('a learner joins with the ID that it was given', async () => {
  const added = await c.ok(`${etcdctl} member add controlplane02 --learner --peer-urls=https://172.18.0.3:2380`);
  expect(added).toContain(`ETCD_INITIAL_CLUSTER="${first},${second}"`);
  const id = await idOf('unstarted');
  await join();
  await c.eventually(() => c.ok(`${etcdctl} member promote ${id}`));
  expect(await members()).toContain(
    `${id}, started, controlplane02, https://172.18.0.3:2380, https://172.18.0.3:2379, false`,
  );
  await c.ok(`${etcdctl} member remove ${id}; sleep 5`);
});

test('--force-new-cluster recovers from a voter that never started', async () => {
  await c.ok(`${etcdctl} member add ghost --peer-urls=https://10.0.0.9:2380; sleep 5`);
  expect((await c.sh(`${etcdctl} put a 1`)).code).toBe(1);
  expect(await c.ok('why')).toContain('10.0.0.9 was added as a voter, but has never started');
  await c.sh('kubectl get nodes');
  expect(await c.ok('why')).toContain('--force-new-cluster');
  await restart('controlplane', { cluster: first, flags: ['--force-new-cluster'], empty: false });
  await isServed();
  expect(await members()).toHaveLength(1);
});

test('a list of one founds a cluster of one', async () => {
  await restart('controlplane02', { cluster: second, flags: [], empty: true });
  const other = `${etcdctl} --endpoints=172.18.0.3:2379`;
  await c.eventually(async () =>
    expect(await c.ok(`${other} put a 1 && ${other} member list`)).toMatch(/^OK\n.*02.*\n$/),
  );
});

test('restoring the control plane makes every node a voter, also without a quorum', async () => {
  await c.ok(`${etcdctl} member add ghost --peer-urls=https://10.0.0.9:2380; sleep 5`);
  await c.run(c.cluster.restoreControlPlane!());
  await isServed();
  expect(await members()).toEqual(Array(3).fill(expect.stringMatching(/ started, .*false$/)));
});

test('the advice for a removed member lets its node join again', async () => {
  await c.ok(`${etcdctl} member remove ${await idOf('controlplane03')}`);
  await logs('controlplane03', 'permanently removed');
  const { fix } = (await why(c, 'pod etcd-controlplane03 -n kube-system')) ?? {};
  expect(fix?.command).toContain('kubeadm reset');
  await c.ok(fix!.command!);
  await c.ok(`KEY=$(ssh controlplane kubeadm init phase upload-certs --upload-certs | tail -1)
    ssh controlplane03 $(kubeadm token create --print-join-command --certificate-key $KEY)`);
  expect(await members()).toEqual(Array(3).fill(expect.stringMatching(/ started, .*false$/)));
  await c.ok('kubectl wait --for=condition=Ready node/controlplane03 --timeout=120s');
});

test('ssh says that a node is booting', () => {
  c.cluster.faults.kill('controlplane03');
  c.cluster.faults.start('controlplane03');
  expect(() => connect('controlplane03', { cluster: c.cluster } as unknown as ShellIo)).toThrow('still booting');
});
