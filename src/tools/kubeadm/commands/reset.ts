// `kubeadm reset`: removes the node's etcd member, stops the kubelet and its containers, and deletes the node's
// Kubernetes files. The Node object stays.

import { bool } from '../../../base/command/flags.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { kubernetesDir, manifestsDir, pkiDir } from '../../../cluster/kubeadm-files/layout.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { defaultDataDir } from '../../../cluster/static-control-plane/data-directory.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { parseYaml } from '../../../kubernetes/api/serializer/yaml-text.ts';
import { clientCertificateFile, kubeletConfigFiles } from '../../../kubernetes/kubelet/service/files.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import type { Kube } from '../../kubectl/kube.ts';
import { connectEtcd } from './etcd.ts';
import { checkCriSocket, confirm, controlKubelet, criSocketFlag, requireNode } from './host.ts';
import { phasedCommand } from './phase.ts';
import { ignoreErrorsFlag } from './preflight.ts';

const kubeconfigs = ['admin', 'super-admin', 'kubelet', 'bootstrap-kubelet', 'controller-manager', 'scheduler'];

async function preflight({ kube, flags }: CommandContext): Promise<void> {
  if (flags.bool('force')) return;
  kube.err("[reset] WARNING: Changes made to this host by 'kubeadm init' or 'kubeadm join' will be reverted.\n");
  if (!(await confirm(kube, 'reset'))) throw new Error('aborted reset operation');
}

async function etcdDataDirectory({ files }: NodeClient): Promise<string | undefined> {
  const manifest = await files.read(`${manifestsDir}/etcd.yaml`);
  if (!manifest) return defaultDataDir;
  const pod = parseYaml(new TextDecoder().decode(manifest))[0]?.value as Partial<Pod> | undefined;
  return pod?.spec?.volumes?.find(({ name }) => name === 'etcd-data')?.hostPath?.path;
}

async function removePods({ runtime }: NodeClient): Promise<void> {
  for (const { id } of await runtime.listPodSandboxes()) {
    await runtime.stopPodSandbox(id);
    await runtime.removePodSandbox(id);
  }
}

/** As upstream, a failed step does not stop the others. */
function warn(kube: Kube, what: string) {
  return (error: unknown): undefined => {
    if (!kube.signal?.aborted) kube.err(`[reset] WARNING: ${what}: ${messageOf(error)}\n`);
  };
}

/** `etcd` is the data directory to delete. As upstream, it stays if the phase remove-etcd-member is left out. */
type Data = CommandContext & { node: NodeClient; etcd?: string | undefined };

async function removeMember(data: Data): Promise<void> {
  data.etcd = await etcdDataDirectory(data.node).catch(warn(data.kube, "Failed to read etcd's manifest"));
  const failed = warn(data.kube, 'Failed to remove the etcd member. If other members remain, remove it with etcdctl');
  const hasCredentials = await data.node.files.stat(`${pkiDir}/etcd/healthcheck-client.crt`);
  if (!hasCredentials) return;
  const etcd = await connectEtcd(data).catch(failed);
  await etcd?.remove().catch(failed);
}

async function cleanUpNode({ kube, node, etcd }: Data): Promise<void> {
  kube.out('[reset] Stopping the kubelet service\n');
  await controlKubelet(node, 'stop').catch(warn(kube, 'The kubelet service could not be stopped'));
  // From here on, the page does not report this machine's control-plane components as an outage.
  const response = await node.fetch('/kubeadm/reset', { method: 'POST' });
  await response.text();
  await removePods(node).catch(warn(kube, 'Failed to remove containers'));

  // Upstream deletes etcd's data a phase earlier, while the kubelet could still restart etcd.
  const member = `${etcd?.replace(/\/$/, '')}/member`;
  const hadData = etcd && (await node.files.stat(member));
  if (hadData) {
    await node.files.remove(member);
    kube.out(`[reset] Deleted contents of the etcd data directory: ${etcd}\n`);
  }
  kube.out(`[reset] Deleting contents of directories: [${manifestsDir} ${pkiDir}]\n`);
  for (const directory of [manifestsDir, pkiDir]) {
    for (const { path } of await node.files.list(directory)) await node.files.remove(path);
  }
  const files = [
    ...Object.keys(kubeletConfigFiles()),
    clientCertificateFile,
    ...kubeconfigs.map((name) => `${kubernetesDir}/${name}.conf`),
  ];
  kube.out(`[reset] Deleting files: [${files.join(' ')}]\n`);
  for (const path of files) await node.files.remove(path);

  kube.out('[reset] The CNI configuration in /etc/cni/net.d, and iptables and nftables rules, are not removed\n');
  kube.out('[reset] Neither are copies of kubeconfig files. Check $HOME/.kube/config\n');
  let hint = `The Node object remains until you run \`kubectl delete node ${node.name}\`.`;
  if (hadData) hint += ' To bring this node back, use `kubeadm join` or `init`, or Menu > Restore control plane.';
  kube.io.hint?.(hint);
}

export const reset = phasedCommand<Data>({
  use: 'reset',
  short: 'Revert the changes that kubeadm made to this node',
  flags: [bool('force', 'Do not prompt for confirmation', { short: 'f' }), criSocketFlag, ignoreErrorsFlag],
  async load(context) {
    checkCriSocket(context.flags.string('cri-socket'));
    return { ...context, node: requireNode(context.kube.io, 'node01') };
  },
  phases: [
    { name: 'preflight', short: 'Ask for confirmation', run: preflight },
    { name: 'remove-etcd-member', short: "Remove this node's etcd member, unless it is the last", run: removeMember },
    { name: 'cleanup-node', short: 'Stop the kubelet, and delete its containers and files', run: cleanUpNode },
  ],
});
