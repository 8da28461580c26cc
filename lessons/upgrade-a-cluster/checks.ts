import { attempt } from '../../src/base/lib/errors.ts';
import type { ClusterConfiguration } from '../../src/cluster/kubeadm-files/configuration.ts';
import type { ConfigMap } from '../../src/kubernetes/api/generated/types.ts';
import { parseYamlValue } from '../../src/kubernetes/api/serializer/yaml-parser.ts';
import type { Check } from '../../src/lessons/check.ts';
import { all } from '../_helpers/queries.ts';
import { controlPlaneRuns, hasPackage, nodeRuns, wasDrained } from '../_helpers/upgrade.ts';

const version = 'v1.36';

export const checks: Record<string, Check> = {
  kubeadm: hasPackage('controlplane', 'kubeadm', version),

  kept: async (look) => {
    const stored = await look.get<ConfigMap>('/api/v1/namespaces/kube-system/configmaps/kubeadm-config');
    const text = stored?.data?.['ClusterConfiguration'] ?? '';
    const configuration = attempt(() => parseYamlValue(text) as Partial<ClusterConfiguration>);
    if (!configuration) return 'The ClusterConfiguration in kubeadm-config is not valid YAML.';
    const args = configuration.scheduler?.extraArgs;
    const found = Array.isArray(args) ? args.find((arg) => arg?.name === 'profiling') : undefined;
    if (!found) return 'scheduler.extraArgs has no item with the name profiling, which is written without dashes.';
    return found.value === 'false' || 'The value must be the string "false", in quotes.';
  },

  applied: controlPlaneRuns(version),
  kubelet: nodeRuns('controlplane', version),
  workers: all(...['node01', 'node02'].flatMap((node) => [nodeRuns(node, version), wasDrained(node)])),
};
