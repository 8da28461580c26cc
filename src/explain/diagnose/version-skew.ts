// Explains versions that the version skew policy does not allow.

import type { Node, Pod } from '../../api/generated/types.ts';
import type { Explanation } from '../explanation.ts';
import type { Cause } from '../request/model.ts';

/** By how many minor versions a kubelet may be older than the API server. */
export const maxKubeletSkew = 3;

const minorOf = (version: string) => Number(/v1\.(\d+)[^/]*$/.exec(version)?.[1]);

export const explainSkippedMinor = (cluster: string, wanted: string): Cause => ({
  sentence: `The control plane is at ${cluster}, so ${wanted} skips v1.${minorOf(cluster) + 1}. A control plane is upgraded one minor version at a time, because only adjacent versions of the API server are guaranteed to read each other's stored objects.`,
  fix: {
    text: `Select the repository of v1.${minorOf(cluster) + 1} in /etc/apt/sources.list.d/kubernetes.list, install its kubeadm, and upgrade the cluster to that version first.`,
  },
});

/** Compares a kubelet with the oldest API server among `pods`. */
export function explainKubeletSkew({ metadata, status }: Node, pods: readonly Pod[]): Explanation | undefined {
  const kubelet = status?.nodeInfo?.kubeletVersion ?? '';
  const servers = pods.filter(
    ({ metadata: it }) => it.namespace === 'kube-system' && it.labels?.['component'] === 'kube-apiserver',
  );
  const server = Math.min(...servers.map(({ spec }) => minorOf(spec.containers[0]?.image ?? '')));
  if (!(minorOf(kubelet) > server)) return undefined;
  return {
    state: 'ok',
    warning: true,
    sentence: `Its kubelet, ${kubelet}, is newer than an API server, v1.${server}. This is not supported: the kubelet may use fields and APIs that the server does not have.`,
    fix: {
      text: `Upgrade every control-plane node first, or install the kubelet of v1.${server} on ${metadata.name} and restart it.`,
    },
  };
}
