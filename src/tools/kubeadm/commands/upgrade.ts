// `kubeadm upgrade`: its commands and their phases. Upstream: cmd/kubeadm/app/cmd/{upgrade,phases/upgrade}.

import { bool } from '../../../base/command/flags.ts';
import { messageOf, wrapError } from '../../../base/lib/errors.ts';
import { components } from '../../../cluster/config/config.ts';
import { imageOf } from '../../../cluster/kubeadm-files/configuration.ts';
import { manifestsDir } from '../../../cluster/kubeadm-files/layout.ts';
import { bootstrapObjects, controlPlaneTaint } from '../../../cluster/kubeadm-files/objects.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { configFile } from '../../../kubernetes/kubelet/service/files.ts';
import type { Command, CommandContext } from '../../kubectl/cli/command.ts';
import { versionOf } from '../../kubectl/commands/version.ts';
import { unifiedDiff } from '../../kubectl/print/unified-diff.ts';
import { fetchConfiguration, uploadConfiguration } from './config.ts';
import { adminClient, confirm, createOrUpdate, requireNode } from './host.ts';
import { fetchKubeletConfig } from './kubelet-config.ts';
import { type Phase, phasedCommand } from './phase.ts';
import { ignoreErrorsFlag, runChecks } from './preflight.ts';
import { printPlan } from './upgrade-plan.ts';
import { backupPath, planManifests, type Upgrade, upgradeStaticPods, warnOfLosses } from './upgrade-static-pods.ts';
import { checkControlPlaneVersion, checkReleased, enforcePolicies, resolveVersion } from './version-policy.ts';

const flags = [
  bool('dry-run', 'Print what would be done, and change nothing'),
  bool('certificate-renewal', 'Renew the certificates of the components that change', { default: 'true' }),
  bool('etcd-upgrade', "Regenerate etcd's manifest too", { default: 'true' }),
  ignoreErrorsFlag,
];

async function isControlPlane({ kube }: CommandContext): Promise<boolean> {
  const { files } = requireNode(kube.io, 'controlplane');
  const manifest = await files.stat(`${manifestsDir}/kube-apiserver.yaml`);
  return manifest !== undefined;
}

async function load(context: CommandContext, kubeconfig?: string): Promise<Upgrade> {
  const { kube, args } = context;
  const node = requireNode(kube.io, 'controlplane');
  const client = await adminClient(context, kubeconfig);
  kube.out('[upgrade] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...\n');
  const configuration = await fetchConfiguration(context, client).catch(wrapError('[upgrade] FATAL'));
  const { gitVersion: kubeadm } = await versionOf(kube.io, 'kubeadm');
  checkControlPlaneVersion(kubeadm, configuration.kubernetesVersion, context);
  const kubernetesVersion = resolveVersion(args[0] ?? configuration.kubernetesVersion, kubeadm);
  return { context, node, client, kubeadm, configuration: { ...configuration, kubernetesVersion } };
}

async function checkCluster({ context, client, kubeadm }: Upgrade) {
  context.kube.out('[upgrade] Running cluster health checks\n');
  const { items: nodes } = await client.json<{ items: Node[] }>('/api/v1/nodes');
  const controlPlanes = nodes.filter(({ metadata }) => controlPlaneTaint.key in (metadata.labels ?? {}));
  const down = controlPlanes.filter((node) => !isReady(node)).map(({ metadata }) => metadata.name);
  const problems = new Map<string, string>();
  if (down.length > 0) {
    problems.set('ControlPlaneNodesReady', `there are NotReady control-planes in the cluster: [${down.join(' ')}]`);
  }
  runChecks(context, problems);

  const { gitVersion: cluster } = await client.json<{ gitVersion: string }>('/version');
  context.kube.out(`[upgrade/versions] Cluster version: ${cluster}\n[upgrade/versions] kubeadm version: ${kubeadm}\n`);
  return { cluster, nodes };
}

async function pullImages({ context, node, configuration }: Upgrade): Promise<void> {
  if (context.flags.bool('dry-run')) return;
  context.kube.out('[upgrade/preflight] Pulling images required for setting up a Kubernetes cluster\n');
  const problems = new Map<string, string>();
  for (const image of components.map((name) => imageOf(name, configuration.kubernetesVersion))) {
    await node.runtime
      .pullImage(image)
      .catch((error) => problems.set('ImagePull', `failed to pull image ${image}: ${messageOf(error)}`));
  }
  runChecks(context, problems);
}

/** A phase that --dry-run only announces. */
const change = (name: string, short: string, run: (upgrade: Upgrade) => Promise<void>): Phase<Upgrade> => ({
  name,
  short,
  async run(upgrade) {
    const { kube, flags } = upgrade.context;
    if (flags.bool('dry-run')) {
      kube.out(`[dryrun] ${short}\n`);
      return;
    }
    kube.out(`[upgrade/${name}] ${short}\n`);
    await run(upgrade);
  },
});

const kubeletConfig = change('kubelet-config', "Update the kubelet's file", async ({ context, node, client }) => {
  const text = await fetchKubeletConfig(client);
  const old = await node.files.read(configFile);
  if (old) {
    const backup = `${backupPath(context, 'kubelet-config')}/config.yaml`;
    await node.files.write(backup, old);
    context.kube.out(`[upgrade] Backing up kubelet config file to ${backup}\n`);
  }
  await node.files.write(configFile, text);
  context.kube.out(`[kubelet-start] Writing kubelet configuration to file "${configFile}"\n`);
});

const controlPlane: Phase<Upgrade> = {
  name: 'control-plane',
  short: "Replace this node's static pods",
  async run(upgrade) {
    if (await isControlPlane(upgrade.context)) await upgradeStaticPods(upgrade);
    else upgrade.context.kube.out('[upgrade/control-plane] Skipping phase. Not a control plane node.\n');
  },
};

const skipped = (name: string, reason: string): Phase<Upgrade> => ({
  name,
  short: `No effect: ${reason}`,
  run: async ({ context }) => context.kube.out(`[upgrade/${name}] Skipping phase: ${reason}\n`),
});
const addons = ['coredns', 'kube-proxy'].map((name) => skipped(name, `Drydock has only one version of ${name}`));
const lastPhases = [
  { name: 'addon', short: 'No effect: the add-ons have one version each', phases: addons },
  skipped('post-upgrade', 'in Drydock, no version needs a migration'),
];

async function preflight(upgrade: Upgrade): Promise<void> {
  const { context, kubeadm, configuration } = upgrade;
  const { kube, flags } = context;
  const target = configuration.kubernetesVersion;
  kube.out(`[upgrade/preflight] You have chosen to upgrade the cluster version to "${target}"\n`);
  enforcePolicies(context, await checkCluster(upgrade), kubeadm, target);
  checkReleased(target);
  await warnOfLosses(upgrade);
  const skipsPrompt = flags.bool('yes') || flags.bool('force') || flags.bool('dry-run');
  if (!skipsPrompt && !(await confirm(kube, 'upgrade'))) {
    throw new Error("won't proceed; the user didn't answer (Y|y) in order to continue");
  }
  await pullImages(upgrade);
}

const apply = phasedCommand<Upgrade>({
  use: 'apply [version]',
  short: 'Upgrade the first control-plane node',
  flags: [
    bool('yes', 'Do not prompt for confirmation', { short: 'y' }),
    bool('force', 'Ignore the version errors that are not fatal. Implies --yes', { short: 'f' }),
    ...flags,
  ],
  phases: [
    { name: 'preflight', short: "Check the cluster's health and the versions, and pull the images", run: preflight },
    controlPlane,
    change('upload-config', 'Store the configuration in the kubeadm-config ConfigMap', ({ client, configuration }) =>
      uploadConfiguration(client, configuration),
    ),
    kubeletConfig,
    change('bootstrap-token', 'Configure the RBAC rules that joining nodes need', ({ client, node, configuration }) => {
      const objects = bootstrapObjects({ node, configuration, etcdMembers: [] }, '');
      const rbacObjects = objects.filter(({ kind }) => kind !== 'ConfigMap');
      return createOrUpdate(client, rbacObjects);
    }),
    ...lastPhases,
  ],
  async load(context, phase) {
    if (!phase && context.args.length !== 1) {
      throw new Error('missing one or more required arguments. Required arguments: [version]');
    }
    return load(context);
  },
  done: ({ context: { kube, flags }, configuration }) =>
    kube.out(
      flags.bool('dry-run')
        ? '[upgrade/successful] Finished dryrunning successfully!\n'
        : `\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to "${configuration.kubernetesVersion}".\n\n[upgrade] Now please proceed with upgrading the rest of the nodes by following the right order.\n`,
    ),
});

async function prepare(upgrade: Upgrade): Promise<void> {
  if (!(await isControlPlane(upgrade.context))) return;
  await warnOfLosses(upgrade);
  await pullImages(upgrade);
}

const node = phasedCommand<Upgrade>({
  use: 'node',
  short: 'Upgrade a further control-plane node, or a worker',
  flags,
  phases: [{ name: 'preflight', short: 'Pull images', run: prepare }, controlPlane, kubeletConfig, ...lastPhases],
  async load(context, phase) {
    const { kube } = context;
    // This phase must also repair a node whose kubeconfig is broken, and uses only these fields.
    if (phase === 'kubelet-config') {
      return { context, node: requireNode(kube.io, 'node01'), client: kube.client } as Upgrade;
    }
    return load(context, (await isControlPlane(context)) ? 'admin.conf' : 'kubelet.conf');
  },
});

const plan: Command = {
  use: 'plan [version]',
  short: 'Check the cluster, and list the versions that it can be upgraded to',
  flags: [ignoreErrorsFlag],
  async run(context) {
    const upgrade = await load(context);
    await printPlan(upgrade, await checkCluster(upgrade));
    await warnOfLosses(upgrade);
  },
};

const diff: Command = {
  use: 'diff [version]',
  short: "Show how an upgrade would change this node's static pod manifests",
  async run(context) {
    for (const { path, text, newText } of await planManifests(await load(context))) {
      context.kube.out(unifiedDiff(text, newText, path, 'new manifest'));
    }
  },
};

export const upgrade: Command = {
  use: 'upgrade',
  short: 'Upgrade the cluster to another version',
  commands: [apply, diff, node, plan],
};
