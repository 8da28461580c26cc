// Where kubeadm puts its files, and what their contents depend on.

import type { ClusterConfiguration } from './configuration.ts';

export const kubernetesDir = '/etc/kubernetes';
export const pkiDir = `${kubernetesDir}/pki`;
export const manifestsDir = `${kubernetesDir}/manifests`;

export const kubernetesVersion = 'v1.36.0';

export const componentImages = {
  etcd: 'registry.k8s.io/etcd:3.6.8-0',
  'kube-apiserver': `registry.k8s.io/kube-apiserver:${kubernetesVersion}`,
  'kube-controller-manager': `registry.k8s.io/kube-controller-manager:${kubernetesVersion}`,
  'kube-scheduler': `registry.k8s.io/kube-scheduler:${kubernetesVersion}`,
};

export interface ControlPlaneNode {
  node: { name: string; ip: string };
  configuration: ClusterConfiguration;
  /** The members of --initial-cluster, including this node's. */
  etcdMembers: readonly { name: string; ip: string }[];
  /** Whether this node's member was added to a running cluster. */
  joinsEtcd?: boolean;
}
