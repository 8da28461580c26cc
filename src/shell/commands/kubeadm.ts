// `kubeadm`: runs the subcommands in src/tools/kubeadm with the shell's files, node and cluster.

import { root, unsupported } from '../../tools/kubeadm/commands/root.ts';
import { treeCommand } from './command-tree.ts';

export const kubeadm = treeCommand({
  root,
  unsupported,
  manual: 'administration/kubeadm.md#the-kubeadm-command',
  errorPrefix: 'error',
});
