// What a cluster needs for an add-on that provides the pod network.

import type { ManifestContext } from '../addon.ts';

export function checkPodNetwork(name: string, { disableDefaultCNI, podSubnet }: ManifestContext, isNew: boolean): void {
  if (!disableDefaultCNI)
    throw new Error(
      `this cluster already has a pod network, and nothing was installed. It needs a cluster with networking.disableDefaultCNI, such as the preset racks. To dismiss this error, run: addons disable ${name}`,
    );
  if (isNew && !podSubnet)
    throw new Error(
      'the nodes have no pod CIDRs. Add --allocate-node-cidrs=true and --cluster-cidr=10.244.0.0/16 to /etc/kubernetes/manifests/kube-controller-manager.yaml, or run kubeadm reset, and kubeadm init with --pod-network-cidr',
    );
}
