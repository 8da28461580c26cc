// The configuration of the nodes' kube-proxies, in a ConfigMap as kubeadm has it, and their right to read it. They follow it while they run.
//
// Invariant: made once; what a learner changes stays so.

import type { ConfigMap, Role, RoleBinding } from '../../api/generated/types.ts';
import { configMaps, type Draft, type RestClient, roleBindings, roles } from '../../client/index.ts';
import { create } from '../install.ts';

const metadata = { name: 'kube-proxy', namespace: 'kube-system' };

/** `user`: under which they ask. */
export async function installProxyConfiguration(
  client: RestClient,
  user: string,
  { podSubnet, kubeProxyMode = 'nftables' }: { podSubnet: string; kubeProxyMode?: string },
): Promise<void> {
  await create(client, configMaps, {
    metadata: { ...metadata, labels: { app: 'kube-proxy' } },
    data: {
      'config.conf': `apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clusterCIDR: ${podSubnet}
mode: ${kubeProxyMode}
`,
    },
  } satisfies Draft<ConfigMap>);
  await create(client, roles, {
    metadata,
    rules: [
      { apiGroups: [''], resources: ['configmaps'], resourceNames: ['kube-proxy'], verbs: ['get', 'list', 'watch'] },
    ],
  } satisfies Draft<Role>);
  await create(client, roleBindings, {
    metadata,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'kube-proxy' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: user }],
  } satisfies Draft<RoleBinding>);
}
