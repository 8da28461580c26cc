// Generates what a learner does to a control plane: kubeadm, etcdctl, manifest edits and faults. Any step may fail, as
// it would for them.

import { type Random, randomInt } from '../../../src/base/env/random.ts';
import { controlPlaneNodes } from '../../../src/cluster/config/config.ts';
import type { AddonCluster } from '../../integration/support/index.ts';

const pki = '/etc/kubernetes/pki/etcd';
const manifest = '/etc/kubernetes/manifests/etcd.yaml';
const etcdctl = `etcdctl --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;
/** Cluster ms after which the learner presses Ctrl-C. */
const commandTimeout = 15_000;

interface Context {
  c: AddonCluster;
  node: string;
  /** Another control-plane node, if there is one. */
  peer: string;
  /** The step's number, for unique names. */
  at: number;
}

async function type(c: AddonCluster, line: string): Promise<void> {
  const interrupt = new AbortController();
  const cancel = c.io.clock.after(commandTimeout, () => interrupt.abort());
  await c.sh(line, '', interrupt.signal).finally(cancel);
}

const actions = {
  reset: ({ c, node }) => type(c, `ssh ${node} kubeadm reset -f`),
  'reset and init': ({ c, node }) => type(c, `ssh ${node} 'kubeadm reset -f; kubeadm init'`),
  'reset and join': ({ c, node, peer }) =>
    type(
      c,
      `ssh ${node} kubeadm reset -f
      KEY=$(ssh ${peer} kubeadm init phase upload-certs --upload-certs | tail -1)
      ssh ${node} $(ssh ${peer} kubeadm token create --print-join-command --certificate-key $KEY)`,
    ),
  'save a snapshot': ({ c, node }) => type(c, `ssh ${node} ${etcdctl} snapshot save /root/snapshot.db`),
  'restore a snapshot': ({ c, node, at }) =>
    type(
      c,
      `ssh ${node} 'test -f /root/snapshot.db || ${etcdctl} snapshot save /root/snapshot.db
        etcdutl snapshot restore /root/snapshot.db --data-dir=/var/lib/etcd-${at} &&
        sed -i "s#path: /var/lib/etcd.*#path: /var/lib/etcd-${at}#" ${manifest}'`,
    ),
  'remove a member': ({ c, node, peer }) =>
    type(c, `ssh ${node} '${etcdctl} member remove $(${etcdctl} member list | grep " ${peer}," | cut -d, -f1)'`),
  'add a member that never starts': ({ c, node, at }) =>
    type(c, `ssh ${node} ${etcdctl} member add ghost-${at} --peer-urls=https://10.0.0.${at + 1}:2380`),
  'mistype --data-dir': ({ c, node }) =>
    type(c, `ssh ${node} sed -i s#--data-dir=/var/lib/etcd#--data-dir=/var/lib/ectd# ${manifest}`),
  'force a new cluster': ({ c, node }) =>
    type(c, `ssh ${node} 'sed -i "s#- --data-dir#- --force-new-cluster\\n    - --data-dir#" ${manifest}'`),
  'move the manifest away': ({ c, node }) => type(c, `ssh ${node} mv ${manifest} /root/`),
  'delete the data directory': ({ c, node }) => type(c, `ssh ${node} rm -rf /var/lib/etcd/member`),
  'power off': ({ c, node }) => c.cluster.faults.kill(node),
  'lose the quorum': ({ c, node, peer }) => {
    for (const name of [node, peer]) c.cluster.faults.kill(name);
  },
  partition: ({ c, node }) => c.cluster.faults.cut(node, '*'),
  'end all faults': ({ c }) => {
    const { faults, config } = c.cluster;
    for (const { a, b } of [...faults.cuts]) faults.heal(a, b);
    for (const { name } of controlPlaneNodes(config)) faults.start(name);
  },
} satisfies Record<string, (context: Context) => unknown>;

const actionNames = Object.keys(actions) as (keyof typeof actions)[];

/** Takes a random action, and then tries to create a ConfigMap. Adds a description of the action to `history`. */
export async function takeStep(c: AddonCluster, random: Random, history: string[]): Promise<void> {
  const pick = <T>(list: readonly T[]) => list[randomInt(random, list.length)];
  const nodes = controlPlaneNodes(c.cluster.config).map(({ name }) => name);
  const node = pick(nodes)!;
  const peer = pick(nodes.filter((name) => name !== node)) ?? node;
  const action = pick(actionNames)!;
  const at = history.push(`${action} (${node}, ${peer})`);
  await actions[action]({ c, node, peer, at });
  await c.sleep(3000);
  await type(c, `kubectl create configmap step-${at} --request-timeout=2s`);
}
