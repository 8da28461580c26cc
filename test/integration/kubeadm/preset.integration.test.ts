// Breaks and repairs the static pods of kubeadm-style clusters, in simulation.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { History } from '../../../src/base/trace/history.ts';
import { components, kubeadmConfig } from '../../../src/cluster/config/config.ts';
import type { Lease, Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';

let c: AddonCluster;

const manifests = '/etc/kubernetes/manifests';
const pki = '/etc/kubernetes/pki/etcd';
const save = `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key snapshot save /opt/backup.db`;
const restore = `etcdutl --data-dir /var/lib/etcd-restored snapshot restore /opt/backup.db
sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-restored#' ${manifests}/etcd.yaml`;

const ssh = (script: string, node = 'controlplane') => c.ok(`ssh ${node} <<'END'\nset -e\n${script}\nEND`);
const stateOf = (process: string) => c.cluster.processes().find(({ name }) => name === process)?.state;
const stopped = (process: string) => c.eventually(() => stateOf(process) === 'killed');
const healthy = () =>
  c.eventually(() => expect(c.cluster.processes().filter(({ state }) => state !== 'running')).toEqual([]));
const prints = (line: string, text: string | RegExp) =>
  c.eventually(async () => expect(await c.ok(line)).toMatch(text), 180_000);
const configMaps = () => c.eventually(() => c.ok('kubectl get configmaps -o name'));

/** Needs every component and a kubelet. */
async function deploy(name: string): Promise<void> {
  await c.eventually(() => c.ok(`kubectl create deployment ${name} --image=nginx`));
  await prints(`kubectl get deployment ${name}`, '1/1');
}

function useCluster(controlPlanes: number): void {
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], config: kubeadmConfig({ controlPlanes, workers: 1 }) });
  });
  afterAll(() => c.stop());
}

describe('one control-plane node', () => {
  useCluster(1);

  test('boots with a tainted node and four static pods that log', async () => {
    await prints('kubectl get nodes', /controlplane +Ready +control-plane/);
    await prints('kubectl describe node controlplane', 'node-role.kubernetes.io/control-plane:NoSchedule');
    for (const name of components)
      await prints(`kubectl -n kube-system get pod ${name}-controlplane`, /1\/1 +Running +0/);
    expect(await c.ok('kubectl -n kube-system get events --field-selector type=Warning')).toBe('');
    await deploy('web');
    await prints('kubectl -n kube-system logs kube-scheduler-controlplane', /Pod default\/web-\S+ bind to node01/);
    await prints('kubectl -n kube-system logs etcd-controlplane', 'became leader');
  });

  test("pods stay Pending without the scheduler's manifest", async () => {
    await ssh(`mv ${manifests}/kube-scheduler.yaml /root/`);
    await stopped('kube-scheduler-1');
    c.cluster.faults.start('kube-scheduler-1');
    await c.ok('kubectl run waiting --image=nginx');
    await c.sleep(30_000);
    expect((await c.get<Pod>('pod waiting')).spec.nodeName).toBeUndefined();
    await ssh(`mv /root/kube-scheduler.yaml ${manifests}/`);
    await prints('kubectl get pod waiting', 'Running');
  });

  test('a restarted component waits at gates while the cluster is paused', async () => {
    const { conductor } = c.cluster;
    conductor.pause(['bind']);
    await c.ok('kubectl run stepped --image=nginx');
    await c.eventually(() => conductor.state.waiting.length > 0);
    expect((await c.get<Pod>('pod stepped')).spec.nodeName).toBeUndefined();
    conductor.step();
    await prints('kubectl get pod stepped', 'Running');
    conductor.resume();
  });

  test('a mistyped flag causes a crash loop', async () => {
    await ssh(`sed -i s/--leader-elect/--leader-elekt/ ${manifests}/kube-controller-manager.yaml`);
    await prints('kubectl -n kube-system get pod kube-controller-manager-controlplane', 'CrashLoopBackOff');
    await prints('kubectl -n kube-system logs kube-controller-manager-controlplane', 'unknown flag: --leader-elekt');
    expect(stateOf('kube-controller-manager-1')).toBe('killed');
    await ssh(`sed -i s/elekt/elect/ ${manifests}/kube-controller-manager.yaml`);
    await healthy();
  });

  test('the kubelet restarts the container of a killed process', async () => {
    c.cluster.faults.kill('kube-scheduler-1');
    await prints('kubectl -n kube-system get pod kube-scheduler-controlplane', /1\/1 +Running +1/);
    await prints('kubectl -n kube-system describe pod kube-scheduler-controlplane', /Exit Code: +137/);
  });

  test('a broken API server stays broken across a reboot, and is repaired over ssh', async () => {
    await ssh(`sed -i s/:2379/:2399/ ${manifests}/kube-apiserver.yaml`);
    await stopped('kube-apiserver-1');
    c.cluster.faults.kill('controlplane');
    c.cluster.faults.start('controlplane');
    await c.sleep(30_000);
    expect((await c.sh('kubectl get nodes')).stderr).toContain('refused');
    expect(await ssh('crictl logs $(crictl ps -aq --name kube-apiserver | head -1) 2>&1')).toContain('127.0.0.1:2399');
    await ssh(`sed -i s/:2399/:2379/ ${manifests}/kube-apiserver.yaml`);
    await deploy('repaired');
  });

  test('restoring a snapshot takes objects, containers and the rewind index back', async () => {
    await c.ok('kubectl create configmap before');
    await ssh(save);
    await c.ok('kubectl delete configmap/before pod/waiting; kubectl create configmap after');
    await deploy('later');
    const restoredAt = c.now();
    await ssh(restore);
    await prints('kubectl get configmaps', 'before');
    expect(await configMaps()).not.toContain('after');
    await deploy('restored');
    await c.eventually(async () => {
      const containers = await ssh('crictl ps', 'node01');
      expect(containers).toContain('waiting');
      expect(containers).not.toContain('later');
    });
    const history = new History();
    history.recordCommits(c.cluster.trace.events());
    expect(history.oldest?.time).toBeGreaterThan(restoredAt);
  });

  test('the previous data directory still has its data', async () => {
    await ssh(`sed -i s/etcd-restored/etcd/ ${manifests}/etcd.yaml`);
    await prints('kubectl get configmaps', 'after');
    await ssh(`sed -i 's#path: /var/lib/etcd$#&-restored#' ${manifests}/etcd.yaml`);
    await prints('kubectl get configmaps', 'before');
  });

  test('restoreControlPlane recovers from an empty etcd, deleted files and a disabled kubelet', async () => {
    await c.ok('kubectl create configmap newest');
    await ssh(`sed -i s/etcd-restored/etcd-typo/ ${manifests}/etcd.yaml`);
    await c.eventually(async () => expect(await configMaps()).not.toContain('newest'));
    await ssh('systemctl disable --now kubelet; rm -rf /var/lib/etcd* /etc/kubernetes/pki; echo >/var/lib/etcd');
    c.cluster.faults.cut('controlplane', '*');
    await c.run(c.cluster.restoreControlPlane!());
    expect(await configMaps()).toContain('newest');
    expect(await ssh('cat /etc/kubernetes/backup/*/manifests/etcd.yaml')).toContain('etcd-typo');
    await deploy('recovered');
  });
});

describe('three control-plane nodes', () => {
  useCluster(3);
  const nodes = ['controlplane', 'controlplane02', 'controlplane03'];

  test.each([1, 2, 3])('the leaders move when node %i is powered off', async (replica) => {
    await healthy();
    c.cluster.faults.kill(nodes[replica - 1]!);
    for (const name of components) expect(stateOf(`${name}-${replica}`)).toBe('killed');
    await deploy(`without-${replica}`);
    for (const name of ['kube-scheduler', 'kube-controller-manager'])
      expect((await c.get<Lease>(`-n kube-system lease ${name}`)).spec.holderIdentity).not.toContain(
        `${name}-${replica}`,
      );
    c.cluster.faults.start(nodes[replica - 1]!);
  });

  test('cutting a node off isolates its components', async () => {
    await healthy();
    c.cluster.faults.cut('controlplane', '*');
    await deploy('partitioned');
    await c.eventually(async () => expect(await c.cluster.inspect('etcd-1')).toMatchObject({ leader: '' }));
    c.cluster.faults.heal('controlplane', '*');
  });

  test('a snapshot is restored on every member', async () => {
    await c.ok('kubectl create configmap before');
    await c.sleep(5000);
    await ssh(`${save}\nfor n in 02 03; do scp /opt/backup.db controlplane$n:/opt/; done`);
    await c.ok('kubectl delete configmap before');
    for (const node of nodes) await ssh(restore, node);
    await prints('kubectl get configmaps', 'before');
    await deploy('restored');
  });

  test('restoreControlPlane rejoins the member that missed a snapshot restore', async () => {
    await ssh(`${save}\nscp /opt/backup.db controlplane02:/opt/`);
    for (const node of nodes.slice(0, 2))
      await ssh(
        `etcdutl --data-dir /var/lib/etcd-again snapshot restore /opt/backup.db
sed -i s/etcd-restored/etcd-again/ ${manifests}/etcd.yaml`,
        node,
      );
    await c.sleep(15_000);
    await c.eventually(() => c.ok('kubectl create configmap majority'));
    await c.run(c.cluster.restoreControlPlane!());
    await c.sleep(5000);
    c.cluster.faults.kill('controlplane');
    await c.eventually(() => c.ok('kubectl label configmap majority --overwrite rejoined=true'));
  });
});
