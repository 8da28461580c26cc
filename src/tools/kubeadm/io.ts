// Declares what kubeadm needs from the shell, in addition to kubectl's environment.

import type { Cluster } from '../../cluster/cluster.ts';
import type { NodeClient } from '../../cluster/node-client.ts';
import type { KubectlIo } from '../kubectl/io.ts';

export interface KubeadmIo extends KubectlIo {
  cluster?: Cluster | undefined;
  /** The node that the command runs on, if the user has logged in to one. */
  node?: NodeClient | undefined;
  /** Offers to switch to the kubeadm preset. */
  offerPreset?(): void;
}
