// The output of `kubeadm upgrade plan`.

import { formatTable } from '../../../base/command/tabwriter.ts';
import { components } from '../../../cluster/config/config.ts';
import { imageOf } from '../../../cluster/kubeadm-files/configuration.ts';
import { minorOf, releases } from '../../../cluster/kubeadm-files/versions.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Upgrade } from './upgrade-static-pods.ts';
import { isNewer, latestOf, type Versions } from './version-policy.ts';

const tagOf = (image = '') => image.split(':').at(-1);
const table = (rows: unknown[][]) => formatTable([['COMPONENT', 'NODE', 'CURRENT', 'TARGET'], ...rows]);
const separator = '_'.repeat(69);

/** Undefined if all control-plane pods are at the same release. */
function describeUnfinishedUpgrade(pods: Pod[]): string | undefined {
  const podsAt = (release: string) => pods.filter(({ spec }) => tagOf(spec.containers[0]?.image) === release);
  const [newest, ...older] = releases.filter((release) => podsAt(release).length > 0).reverse();
  if (older.length === 0) return undefined;

  let text = `\nThe upgrade to ${newest} is not finished:\n`;
  for (const release of older) {
    for (const { metadata } of podsAt(release)) text += `\t${metadata.name} is at ${release}\n`;
  }
  return `${text}Repeat an interrupted 'upgrade apply'. On further control-plane nodes, run 'upgrade node'.\n`;
}

export async function printPlan({ context, client, kubeadm, configuration }: Upgrade, { cluster, nodes }: Versions) {
  const query = { labelSelector: 'tier=control-plane' };
  const { items: pods } = await client.json<{ items: Pod[] }>('/api/v1/namespaces/kube-system/pods', { query });
  const latest = [latestOf(minorOf(cluster)), latestOf(minorOf(kubeadm))].filter((release) => release !== undefined);
  const candidates = context.args[0] ? [configuration.kubernetesVersion] : [...new Set(latest)];
  const targets = candidates.filter((version) => isNewer(version, cluster));

  const unfinished = describeUnfinishedUpgrade(pods);
  if (unfinished) context.kube.out(unfinished);
  else if (targets.length === 0) context.kube.out("\nAwesome, you're up-to-date! Enjoy!\n");

  for (const target of targets) {
    const kubelets = nodes.map((it) => ['kubelet', it.metadata.name, it.status?.nodeInfo?.kubeletVersion, target]);
    const staticPods = components.flatMap((name) =>
      pods
        .filter(({ metadata }) => metadata.labels?.['component'] === name)
        .map(({ spec }) => [name, spec.nodeName, tagOf(spec.containers[0]?.image), tagOf(imageOf(name, target))]),
    );
    const kind = minorOf(target) > minorOf(cluster) ? 'stable version' : `version in the v1.${minorOf(target)} series`;
    const note = isNewer(target, kubeadm)
      ? `Note: Before you can perform this upgrade, you have to update kubeadm to ${target}.\n\n`
      : '';
    context.kube.out(`
Components that must be upgraded manually after you have upgraded the control plane with 'kubeadm upgrade apply':
${table(kubelets)}
Upgrade to the latest ${kind}:

${table(staticPods)}
You can now apply the upgrade by executing the following command:

\tkubeadm upgrade apply ${target}

${note}${separator}\n`);
  }
}
