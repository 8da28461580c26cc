// Explains versions that the version skew policy does not allow.

import type { Node, Pod } from '../../api/generated/types.ts';
import type { Explanation } from '../explanation.ts';

/** By how many minor versions a kubelet may be older than the API server. */
export const maxKubeletSkew = 3;

/** Matches a version, or the tag of an image. */
const minorVersion = /v1\.(?<minor>\d+)[^/]*$/;
const minorOf = (version: string) => Number(minorVersion.exec(version)?.groups?.minor);

/** Why kubeadm refused `wanted`, if it skips a minor version or is newer than kubeadm. */
export const describeVersionGap = (cluster: string, wanted: string): string =>
  minorOf(wanted) <= minorOf(cluster) + 1
    ? `kubeadm was older than ${wanted}, and cannot set up a version newer than its own.`
    : `The control plane is at ${cluster}, so ${wanted} skips v1.${minorOf(cluster) + 1}. A control plane is upgraded one minor version at a time, because only adjacent versions of the API server are guaranteed to read each other's stored objects.`;

/** Compares a kubelet with the oldest API server among `pods`. */
export function explainKubeletSkew({ metadata, status }: Node, pods: readonly Pod[]): Explanation | undefined {
  const kubelet = status?.nodeInfo?.kubeletVersion ?? '';
  const servers = pods.filter(
    ({ metadata: it }) => it.namespace === 'kube-system' && it.labels?.['component'] === 'kube-apiserver',
  );
  const server = Math.min(...servers.map(({ spec }) => minorOf(spec.containers[0]?.image ?? '')));
  const isNewer = minorOf(kubelet) > server;
  if (!isNewer) return undefined;
  return {
    state: 'ok',
    warning: true,
    sentence: `Its kubelet, ${kubelet}, is newer than an API server, v1.${server}. This is not supported: the kubelet may use fields and APIs that the server does not have.`,
    fix: {
      text: `Upgrade every control-plane node first, or install the kubelet of v1.${server} on ${metadata.name} and restart it.`,
    },
  };
}
