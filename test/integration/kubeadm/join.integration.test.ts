// `kubeadm join --control-plane` and `reset`. The tests of each suite run in order on one cluster.

import { createDecipheriv } from 'node:crypto';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { kubeadmConfig } from '../../../src/cluster/config/config.ts';
import type { Secret } from '../../../src/kubernetes/api/generated/types.ts';
import { type AddonCluster, startAddonCluster } from '../support/index.ts';
import { tierNodes } from '../support/tier.ts';

const pki = '/etc/kubernetes/pki';
const init = 'ssh controlplane sudo kubeadm init --pod-network-cidr 10.244.0.0/16';

let c: AddonCluster;
const expectFailure = async (line: string, message: string) =>
  expect(await c.sh(line)).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
/** The column IS LEARNER. */
const learners = async () =>
  (await c.eventually(() => c.ok('etcdctl member list'))).match(/(true|false)$/gm)?.map((cell) => cell === 'true');
const uploadCerts = (node = 'controlplane') =>
  c.ok(`KEY=$(ssh ${node} kubeadm init phase upload-certs --upload-certs | tail -1)
    JOIN=$(kubeadm token create --print-join-command --certificate-key $KEY)`);
const reset = (node: string) => c.ok(`ssh ${node} kubeadm reset -f && kubectl delete node ${node} --ignore-not-found`);

describe('on bare machines', { timeout: 900_000 }, () => {
  beforeAll(async () => {
    const config = kubeadmConfig({ controlPlanes: 3, workers: 1, bare: true });
    c = await startAddonCluster({ addons: [], config, nodes: tierNodes });
  }, 600_000);
  afterAll(() => c.stop());

  test('a cluster without a control-plane endpoint cannot grow, and its only member is reset without a warning', async () => {
    await c.ok(init);
    await uploadCerts();
    await expectFailure('ssh controlplane02 $JOIN', 'stable controlPlaneEndpoint address\n');
    expect(await c.sh('ssh controlplane kubeadm reset -f')).toMatchObject({ code: 0, stderr: '' });
  });

  test('the uploaded certificates are encrypted with the printed key', async () => {
    const output = await c.ok(`${init} --control-plane-endpoint 172.18.0.1:6443 --upload-certs`);
    const key = Buffer.from(/--certificate-key (\w+)/.exec(output)![1]!, 'hex');
    const { data } = await c.get<Secret>('secret kubeadm-certs -n kube-system');
    const sealed = Buffer.from(data!['etcd-ca.key']!, 'base64');
    const cipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, 12)).setAuthTag(sealed.subarray(-16));
    expect(`${cipher.update(sealed.subarray(12, -16))}${cipher.final()}`).toBe(
      await c.ok(`ssh controlplane cat ${pki}/etcd/ca.key`),
    );
  });

  test('a join is refused on a worker machine, and without the right certificates', async () => {
    await c.ok('addons enable flannel');
    await uploadCerts();
    await expectFailure('ssh node01 $JOIN', 'node01 is not a control-plane node');
    await expectFailure('ssh controlplane02 $JOIN --certificate-key=', `failure loading ${pki}/sa.key`);
    await expectFailure('ssh controlplane02 $JOIN --certificate-key abc', 'hex encoded AES key');
    await expectFailure(
      'ssh controlplane02 $JOIN --certificate-key $(kubeadm certs certificate-key)',
      'cipher: message authentication failed',
    );
    expect(await c.ok('why')).toContain('does not decrypt the certificates');
  });

  test('a node joins with the key, and another with copied certificates and a configuration file', async () => {
    expect(await c.ok('ssh controlplane02 sudo $JOIN')).toContain('a new control plane instance was created');
    const bootstrapToken = {
      apiServerEndpoint: '172.18.0.1:6443',
      token: (await c.ok('kubeadm token create')).trim(),
      unsafeSkipCAVerification: true,
    };
    const configuration = {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'JoinConfiguration',
      discovery: { bootstrapToken },
      controlPlane: {},
      nodeRegistration: { taints: [] },
    };
    await c.ok("ssh controlplane03 'cat > join.yaml'", JSON.stringify(configuration));
    await c.ok(`ssh controlplane03 mkdir -p ${pki}/etcd
      ssh controlplane 'for file in {ca,front-proxy-ca,etcd/ca}.{crt,key} sa.{key,pub}; do
        scp ${pki}/$file ubuntu@172.18.0.4:${pki}/$file; done'`);
    await expectFailure('ssh controlplane03 kubeadm join --config join.yaml --control-plane', 'can not mix');
    await c.ok('ssh controlplane03 kubeadm join --config join.yaml');
    expect(await learners()).toEqual([false, false, false]);
    const nodes = await c.ok('kubectl get nodes -l node-role.kubernetes.io/control-plane -o name');
    expect(nodes.trim().split('\n')).toHaveLength(3);
  });

  test('an upgrade drops no setting of init or join, and does not restart etcd', async () => {
    const install = 'apt-get install -y --allow-change-held-packages kubeadm';
    for (const line of [
      `controlplane '${install}; kubeadm upgrade apply v1.36.1 -y'`,
      `controlplane02 '${install}; kubeadm upgrade node'`,
    ]) {
      const stdout = expect.stringMatching(/etcd are equal.*"kube-scheduler" upgraded/s);
      expect(await c.sh(`ssh ${line}`)).toMatchObject({ code: 0, stdout, stderr: '' });
    }
  });

  test('the cluster works without its first node', async () => {
    c.cluster.faults.kill('controlplane');
    await c.eventually(() => c.ok('kubectl create deployment web --image=nginx'));
    await c.ok('kubectl rollout status deployment web --timeout=5m');
    await c.ok('ssh node01 "$(ssh controlplane02 kubeadm token create --print-join-command)"');
  });
});

describe('on the preset with three nodes', { timeout: 300_000 }, () => {
  beforeAll(async () => {
    c = await startAddonCluster({ addons: [], config: kubeadmConfig({ controlPlanes: 3, workers: 0 }) });
    await uploadCerts('controlplane02');
  }, 600_000);
  afterAll(() => c.stop());

  /** Leaves a learner that never started. */
  async function interruptJoin(): Promise<void> {
    await c.ok(
      'ssh controlplane $JOIN --skip-phases kubelet-start,etcd-join,kubelet-wait-bootstrap,control-plane-join,wait-control-plane',
    );
    const interrupt = new AbortController();
    const joining = c.sh('ssh controlplane kubeadm join phase etcd-join --control-plane', '', interrupt.signal);
    await c.eventually(() => c.ok('ssh controlplane ls /etc/kubernetes/manifests/etcd.yaml'));
    interrupt.abort();
    await joining;
    expect(await learners()).toContain(true);
  }

  test('reset removes the member, also after an interrupted join', async () => {
    await reset('controlplane');
    expect(await learners()).toEqual([false, false]);
    await interruptJoin();
    await reset('controlplane');
    expect(await learners()).toEqual([false, false]);
  });

  test('an interrupted join can be repeated', async () => {
    await interruptJoin();
    await expectFailure('ssh controlplane $JOIN', 'etcd.yaml already exists');
    await c.ok('ssh controlplane $JOIN --ignore-preflight-errors=all');
    expect(await learners()).toEqual([false, false, false]);
  });

  test('a member that was not removed blocks the join', async () => {
    await c.ok('ssh controlplane03 kubeadm reset phase cleanup-node');
    await c.eventually(() => c.ok('kubectl delete node controlplane03 --ignore-not-found'));
    await expectFailure('ssh controlplane03 $JOIN', '/var/lib/etcd is not empty');
    await c.ok('ssh controlplane03 rm -r /var/lib/etcd/member');
    await expectFailure('ssh controlplane03 $JOIN', 'not healthy: failed to dial endpoint https://172.18.0.4:2379');
    await reset('controlplane03');
    await c.ok('ssh controlplane03 $JOIN');
    expect(await learners()).toEqual([false, false, false]);
    // Two of the three members now have a new directory, but the data has not been replaced.
    expect(await c.ok('kubectl get pod kube-apiserver-controlplane02 -n kube-system')).toMatch(/Running +0 /);
  });

  test('the certificates expire with their token', async () => {
    const secret = await c.get<Secret>('secret kubeadm-certs -n kube-system');
    const token = `secret ${secret.metadata.ownerReferences![0]!.name} -n kube-system`;
    const { metadata, data } = await c.get<Secret>(token);
    const lifetime = Date.parse(atob(data!['expiration']!)) - Date.parse(metadata.creationTimestamp!);
    expect(lifetime / 3_600_000).toBeCloseTo(2);
    await c.ok(`kubectl patch ${token} -p '{"stringData":{"expiration":"2020-01-01T00:00:00Z"}}'`);
    await c.eventually(() => expectFailure('kubectl get secret kubeadm-certs -n kube-system', 'not found'));
    await reset('controlplane03');
    await expectFailure('ssh controlplane03 $JOIN', 'This Secret might have expired');
    expect(await c.ok('why')).toContain('expired after two hours');
  });
});
