// The ConfigMap that every kube-proxy watches, as kubeadm creates it, and the permission to read it.

import { configMaps, roleBindings, roles } from '../../kubernetes/client/resources.ts';
import type { Manifest, ManifestContext } from '../addon.ts';
import { manifest, readVerbs, rule } from '../shared/manifests.ts';

const metadata = { name: 'kube-proxy', namespace: 'kube-system' };

export const manifests = ({ podSubnet, kubeProxyMode = 'nftables' }: ManifestContext): Manifest[] => [
  manifest(configMaps, {
    metadata: { ...metadata, labels: { app: 'kube-proxy' } },
    data: {
      'config.conf': `apiVersion: kubeproxy.config.k8s.io/v1alpha1
kind: KubeProxyConfiguration
clusterCIDR: ${podSubnet}
mode: ${kubeProxyMode}
`,
    },
  }),
  manifest(roles, { metadata, rules: [{ ...rule('', ['configmaps'], readVerbs), resourceNames: ['kube-proxy'] }] }),
  manifest(roleBindings, {
    metadata,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'kube-proxy' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'system:kube-proxy' }],
  }),
];
