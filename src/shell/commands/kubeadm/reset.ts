// `kubeadm reset`: stops the kubelet and its containers, and deletes the node's Kubernetes files. The Node object
// stays.

import type { Pod } from '../../../api/generated/types.ts';
import { parseYaml } from '../../../api/serializer/yaml-text.ts';
import { kubernetesDir, manifestsDir, pkiDir } from '../../../cluster/kubeadm/files/layout.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { bool } from '../../../command/flags.ts';
import type { Command } from '../../../kubectl/cli/command.ts';
import { clientCertificateFile, kubeletConfigFiles } from '../../../kubelet/service/files.ts';
import { messageOf } from '../../../lib/errors.ts';
import { checkCriSocket, confirm, controlKubelet, criSocketFlag, requireNode } from './host.ts';

const kubeconfigs = ['admin', 'super-admin', 'kubelet', 'bootstrap-kubelet', 'controller-manager', 'scheduler'];

async function etcdDataDirectory({ files }: NodeClient): Promise<string | undefined> {
  const manifest = new TextDecoder().decode(await files.read(`${manifestsDir}/etcd.yaml`));
  const pod = parseYaml(manifest)[0]?.value as Partial<Pod> | undefined;
  return pod?.spec?.volumes?.find(({ name }) => name === 'etcd-data')?.hostPath?.path;
}

async function removePods({ runtime }: NodeClient): Promise<void> {
  for (const { id } of await runtime.listPodSandboxes()) {
    await runtime.stopPodSandbox(id);
    await runtime.removePodSandbox(id);
  }
}

export const reset: Command = {
  use: 'reset',
  short: 'Revert the changes that kubeadm made to this node',
  flags: [bool('force', 'Do not prompt for confirmation', { short: 'f' }), criSocketFlag],
  async run({ kube, flags }) {
    const node = requireNode(kube.io, 'node01');
    checkCriSocket(flags);
    if (!flags.bool('force')) {
      kube.err("[reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will be reverted.\n");
      if (!(await confirm(kube, 'reset'))) throw new Error('aborted reset operation');
    }
    kube.signal?.throwIfAborted();
    // As upstream, a failed step does not stop the others.
    const warn = (what: string) => (error: unknown) => void kube.err(`[reset] WARNING: ${what}: ${messageOf(error)}\n`);
    const etcd = await etcdDataDirectory(node).catch(warn("Failed to read etcd's manifest"));
    kube.out('[reset] Stopping the kubelet service\n');
    await controlKubelet(node, 'stop').catch(warn('The kubelet service could not be stopped'));
    // From here on, the page does not report this machine's control-plane components as an outage.
    await (await node.fetch('/kubeadm/reset', { method: 'POST' })).text();
    await removePods(node).catch(warn('Failed to remove containers'));
    if (etcd) {
      await node.files.remove(`${etcd.replace(/\/$/, '')}/member`);
      kube.out(`[reset] Deleted contents of the etcd data directory: ${etcd}\n`);
    }
    kube.out(`[reset] Deleting contents of directories: [${manifestsDir} ${pkiDir}]\n`);
    for (const directory of [manifestsDir, pkiDir])
      for (const { path } of await node.files.list(directory)) await node.files.remove(path);
    const files = [
      ...Object.keys(kubeletConfigFiles()),
      clientCertificateFile,
      ...kubeconfigs.map((name) => `${kubernetesDir}/${name}.conf`),
    ];
    kube.out(`[reset] Deleting files: [${files.join(' ')}]\n`);
    for (const path of files) await node.files.remove(path);
    kube.io.hint?.(
      etcd
        ? 'To bring this control-plane node back, choose Menu > Restore control plane.'
        : `The Node object remains until you run \`kubectl delete node ${node.name}\`.`,
    );
    return 0;
  },
};
