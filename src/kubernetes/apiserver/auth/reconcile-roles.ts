// Reconciles default roles and bindings at startup (plugin/pkg/auth/authorizer/rbac/bootstrappolicy and
// component-helpers/auth/rbac/reconciliation). Removals are restored and additions are kept. Objects annotated
// rbac.authorization.kubernetes.io/autoupdate=false are skipped.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { ClusterRole, RbacV1Subject, RoleBinding } from '../../api/generated/types.ts';
import { deepCopy } from '../object.ts';
import { compacted, uncovered } from './rules.ts';

export type DefaultRole = ClusterRole | RoleBinding;

const autoUpdate = 'rbac.authorization.kubernetes.io/autoupdate';

/** roleRef is immutable, so a binding that references a different role must be recreated. */
export const refersElsewhere = (existing: DefaultRole, wanted: DefaultRole): boolean =>
  isAutoUpdated(existing) &&
  'roleRef' in existing &&
  'roleRef' in wanted &&
  (existing.roleRef.kind !== wanted.roleRef.kind || existing.roleRef.name !== wanted.roleRef.name);

const isAutoUpdated = ({ metadata }: DefaultRole) => metadata.annotations?.[autoUpdate] !== 'false';

const sameSubject = (one: RbacV1Subject, other: RbacV1Subject) =>
  one.kind === other.kind && one.name === other.name && (one.namespace ?? '') === (other.namespace ?? '');

/** Adds the missing parts of `wanted` to `existing`, and returns whether it changed. */
export function addMissing(existing: DefaultRole, wanted: DefaultRole): boolean {
  if (!isAutoUpdated(existing)) return false;
  const before = deepCopy(existing);
  const { metadata } = existing;
  if (wanted.metadata.labels) metadata.labels = { ...wanted.metadata.labels, ...metadata.labels };
  if (wanted.metadata.annotations) metadata.annotations = { ...wanted.metadata.annotations, ...metadata.annotations };
  if ('subjects' in wanted) {
    const binding = existing as RoleBinding;
    const held = binding.subjects ?? [];
    binding.subjects = [
      ...held,
      ...(wanted.subjects ?? []).filter((one) => !held.some((own) => sameSubject(own, one))),
    ];
  } else if ('aggregationRule' in wanted && wanted.aggregationRule) {
    const role = existing as ClusterRole;
    const held = role.aggregationRule?.clusterRoleSelectors ?? [];
    const missing = (wanted.aggregationRule.clusterRoleSelectors ?? []).filter(
      (one) => !held.some((own) => deepEqual(own, one)),
    );
    if (missing.length > 0) role.aggregationRule = { clusterRoleSelectors: [...held, ...missing] };
  } else if ('rules' in wanted) {
    const role = existing as ClusterRole;
    const held = role.rules ?? [];
    const missing = deepEqual(held, wanted.rules) ? [] : uncovered(held, wanted.rules ?? []);
    if (missing.length > 0) role.rules = [...held, ...compacted(missing)];
  }
  return !deepEqual(before, existing);
}
