// The output of `kubeadm upgrade plan`.

import type { Pod } from '../../api/generated/types.ts';
import { components } from '../../cluster/config/config.ts';
import { formatTable } from '../../command/tabwriter.ts';
import { imageOf } from '../files/configuration.ts';
import { minorOf, releases } from '../files/versions.ts';
import type { Upgrade } from './upgrade-static-pods.ts';
import { isNewer, latestOf, type Versions } from './version-policy.ts';

const tagOf = (image = '') => image.split(':').at(-1);
const table = (rows: unknown[][]) => formatTable([['COMPONENT', 'NODE', 'CURRENT', 'TARGET'], ...rows]);

export async function printPlan({ context, client, kubeadm, configuration }: Upgrade, { cluster, nodes }: Versions) {
  const query = { labelSelector: 'tier=control-plane' };
  const { items: pods } = await client.json<{ items: Pod[] }>('/api/v1/namespaces/kube-system/pods', { query });
  const latest = new Set([cluster, kubeadm].flatMap((each) => latestOf(minorOf(each)) ?? []));
  const targets = (context.args[0] ? [configuration.kubernetesVersion] : [...latest]).filter((it) =>
    isNewer(it, cluster),
  );
  const at = (release: string) => pods.filter(({ spec }) => tagOf(spec.containers[0]?.image) === release);
  const [newest, ...older] = releases.filter((release) => at(release).length > 0).reverse();
  const behind = older.flatMap((release) => at(release).map(({ metadata }) => `\t${metadata.name} is at ${release}\n`));
  const advice = `Repeat an interrupted 'upgrade apply'. On further control-plane nodes, run 'upgrade node'.`;
  if (older[0]) context.kube.out(`\nThe upgrade to ${newest} is not finished:\n${behind.join('')}${advice}\n`);
  else if (targets.length === 0) context.kube.out("\nAwesome, you're up-to-date! Enjoy!\n");
  for (const target of targets) {
    const kubelets = nodes.map((it) => ['kubelet', it.metadata.name, it.status?.nodeInfo?.kubeletVersion, target]);
    const staticPods = components.flatMap((name) =>
      pods
        .filter(({ metadata }) => metadata.labels?.['component'] === name)
        .map(({ spec }) => [name, spec.nodeName, tagOf(spec.containers[0]?.image), tagOf(imageOf(name, target))]),
    );
    const kind = minorOf(target) > minorOf(cluster) ? 'stable version' : `version in the v1.${minorOf(target)} series`;
    const note = `Note: Before you can perform this upgrade, you have to update kubeadm to ${target}.\n\n`;
    context.kube.out(`
Components that must be upgraded manually after you have upgraded the control plane with 'kubeadm upgrade apply':
${table(kubelets)}
Upgrade to the latest ${kind}:

${table(staticPods)}
You can now apply the upgrade by executing the following command:

\tkubeadm upgrade apply ${target}

${isNewer(target, kubeadm) ? note : ''}${'_'.repeat(69)}\n`);
  }
}
