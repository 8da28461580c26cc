// The files that `kubeadm init` leaves on a control-plane node, apart from the kubelet's.

import type { ClusterPki } from '../../cluster/config/pki.ts';
import { certificateFiles } from './certificates.ts';
import { type ControlPlaneNode, kubernetesDir } from './layout.ts';
import { manifestFiles } from './manifests.ts';

/**
 * Contents by absolute path. The manifests come last, so that writing in order starts no pod before its files exist.
 */
export async function nodeFiles(
  input: ControlPlaneNode & { pki: ClusterPki; now: number },
): Promise<Record<string, string>> {
  const files = await certificateFiles(input, input.pki, input.now);
  return { ...files, '/root/.kube/config': files[`${kubernetesDir}/admin.conf`]!, ...manifestFiles(input) };
}
