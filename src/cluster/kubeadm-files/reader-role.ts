// RBAC for the objects that kubeadm shares with joining nodes.

import { manifest, rule } from '../../addons/shared/manifests.ts';
import { roleBindings, roles } from '../../kubernetes/client/resources.ts';

export const rbacGroup = 'rbac.authorization.k8s.io';

/** A role that lets `readers` get one object, and its binding. */
export function readerRole(
  resource: string,
  object: { namespace: string; name: string },
  role: string,
  kind: 'User' | 'Group',
  readers: string[],
) {
  const metadata = { namespace: object.namespace, name: role };
  return [
    manifest(roles, { metadata, rules: [{ ...rule('', [resource], ['get']), resourceNames: [object.name] }] }),
    manifest(roleBindings, {
      metadata,
      roleRef: { apiGroup: rbacGroup, kind: 'Role', name: role },
      subjects: readers.map((reader) => ({ apiGroup: rbacGroup, kind, name: reader })),
    }),
  ] as const;
}
