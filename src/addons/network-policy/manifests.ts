// The permissions that the nodes need to enforce NetworkPolicies.

import { clusterRoleBindings, clusterRoles } from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';
import { manifest, rule } from '../shared/manifests.ts';

/** The role, and the user of the nodes' agents. */
const name = 'system:network-policies';

export const manifests: Manifest[] = [
  manifest(clusterRoles, {
    metadata: { name },
    rules: [
      rule('networking.k8s.io', ['networkpolicies'], ['list', 'watch']),
      rule('', ['pods', 'namespaces'], ['list', 'watch']),
      rule('', ['events'], ['create', 'patch']),
    ],
  }),
  manifest(clusterRoleBindings, {
    metadata: { name },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name }],
  }),
];
