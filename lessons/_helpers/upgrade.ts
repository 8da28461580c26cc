// Checks that the upgrade lesson and the exam task share. A `version` is a release, or a minor version such as "v1.36".

import { installedPackage } from '../../src/cluster/kubeadm-files/versions.ts';
import { connectNode } from '../../src/cluster/node-client.ts';
import type { Node, Pod } from '../../src/kubernetes/api/generated/types.ts';
import { type Check, isReady, labelled } from '../../src/lessons/check.ts';
import { all } from './queries.ts';

const nodePackages = ['kubeadm', 'kubelet', 'kubectl'];

const isVersion = (found: string | undefined, version: string) => `${found}.`.startsWith(`${version}.`);

export const hasPackage =
  (node: string, name: string, version: string): Check =>
  async ({ cluster }) => {
    const found = await installedPackage(connectNode(cluster, node).files, cluster.config, name);
    if (!isVersion(found.version, version))
      return `The ${name} package on ${node} is ${found.version}; expected ${version}.`;
    return found.held || `The ${name} package on ${node} is not on hold.`;
  };

export const controlPlaneRuns =
  (version: string): Check =>
  async (look) => {
    for (const name of ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
      const pod = await look.get<Pod>(`/api/v1/namespaces/kube-system/pods/${name}-controlplane`);
      if (!isReady(pod)) return `${name} is not ready.`;
      const tag = pod?.spec.containers[0]?.image?.split(':').at(-1);
      if (!isVersion(tag, version)) return `${name} runs ${tag}; expected ${version}.`;
    }
    const stored = await look.get<{ data?: Record<string, string> }>(
      '/api/v1/namespaces/kube-system/configmaps/kubeadm-config',
    );
    const recorded = /kubernetesVersion: (\S+)/.exec(stored?.data?.['ClusterConfiguration'] ?? '')?.[1];
    return (
      isVersion(recorded, version) ||
      `kubeadm-config still records ${recorded}: kubeadm upgrade apply has not finished.`
    );
  };

/** The node has the packages, was upgraded by kubeadm, runs the kubelet, and accepts pods. */
export const nodeRuns = (name: string, version: string): Check =>
  all(...nodePackages.map((each) => hasPackage(name, each, version)), async (look) => {
    const backups = await connectNode(look.cluster, name).files.list('/etc/kubernetes/tmp');
    if (!backups.some(({ path }) => path.includes('kubelet-config')))
      return `kubeadm has not updated the kubelet's configuration on ${name}.`;
    const node = await look.get<Node>(`/api/v1/nodes/${name}`);
    const running = node?.status?.nodeInfo?.kubeletVersion;
    if (!isVersion(running, version))
      return `${name} still runs the kubelet ${running}. Installing it does not restart it.`;
    if (!isReady(node)) return `${name} is not Ready.`;
    return !node?.spec?.unschedulable || `${name} is still cordoned.`;
  });

/** The set-up labels the first pods with original=true. */
export const wasDrained =
  (node: string, namespace = 'default'): Check =>
  async (look) => {
    const pods = await labelled<Pod>(look, `/api/v1/namespaces/${namespace}/pods`, { original: 'true' });
    const left = pods.find(({ spec }) => spec.nodeName === node);
    return !left || `${node} was not drained: the pod ${left.metadata.name} has run there since the start.`;
  };
