// Mistakes in roles and bindings that the API server accepts silently.

import type { Role, RoleBinding } from '../../kubernetes/api/generated/types.ts';
import { resources as builtIn } from '../../kubernetes/api/resources.ts';
import type { Cause } from '../causes/cause.ts';
import { stuckOn } from '../causes/ranking.ts';
import { type ClusterReader, find } from '../cluster-reader.ts';
import { code, type Explanation, formatList } from '../explanation.ts';
import { field, locatedAt } from '../observation.ts';
import { findSimilarObjects } from '../similar-objects.ts';
import { rbacCauses } from './rbac-causes.ts';

/** Whether a subject of a binding in the namespace `scope` stands for a user. */
export function isSubject(
  { kind, name, namespace }: NonNullable<RoleBinding['subjects']>[number],
  scope: string | undefined,
  user: string,
  groups: readonly string[],
): boolean {
  if (kind === 'Group') return groups.includes(name);
  if (kind === 'User') return user === name;
  return user === `system:serviceaccount:${namespace ?? scope}:${name}`;
}

export const roleKey = ({ metadata, roleRef: { kind, name } }: RoleBinding) => ({
  kind,
  name,
  namespace: kind === 'Role' ? metadata.namespace : undefined,
});

export const covers = (values: readonly string[] = [], value: string) => values.includes('*') || values.includes(value);

/** The first mistake in each rule. */
function ruleMistakes(role: Role): Cause[] {
  return (role.rules ?? []).flatMap((rule, index) => {
    const { apiGroups = [], resources = [] } = rule;
    // A group with a dot may be an extension's, which can reuse a built-in name.
    const hasExtensionGroup = apiGroups.some(
      (group) => group.includes('.') && !builtIn.some((each) => each.group === group),
    );
    if (hasExtensionGroup) return [];
    const location = locatedAt(field(role, `rules[${index}]`, rule));
    for (const name of resources.map((each) => each.split('/')[0] ?? '')) {
      const known = builtIn.filter(({ plural, kind }) => [plural, kind.toLowerCase()].includes(name.toLowerCase()));
      const [suggestion] = known;
      if (!suggestion) continue;
      if (!known.some(({ plural, group }) => plural === name && covers(apiGroups, group))) {
        const { plural, group } = suggestion;
        return rbacCauses.ruleMatchesNoResource({ ...location, name, apiGroups, plural, group });
      }
      if (role.metadata.namespace && !suggestion.namespaced && name !== 'namespaces') {
        return rbacCauses.ruleNeedsClusterScope({ ...location, name });
      }
    }
    return [];
  });
}

export function explainRole(role: Role): Explanation {
  const findings = ruleMistakes(role);
  if (findings.length > 0) return { state: 'ok', warning: true, sentence: '', findings };
  return { state: 'ok', sentence: 'Its rules apply to the subjects of the bindings that refer to it.' };
}

export async function explainBinding(reader: ClusterReader, binding: RoleBinding): Promise<Explanation> {
  const key = roleKey(binding);
  const scope = binding.metadata.namespace;
  const role = await find<Role>(reader, key);
  if (!role) {
    const similar = await findSimilarObjects(reader, key);
    const location = locatedAt(field(binding, 'roleRef', binding.roleRef));
    return stuckOn(rbacCauses.bindingRoleMissing({ ...location, role: key, similar }));
  }

  const { subjects = [] } = binding;
  const findings = ruleMistakes(role);
  for (const [index, subject] of subjects.entries()) {
    const { kind, name, namespace = scope } = subject;
    if (kind === 'ServiceAccount' && !(await find(reader, { kind, name, namespace }))) {
      const location = locatedAt(field(binding, `subjects[${index}]`, subject));
      findings.push(rbacCauses.bindingAccountMissing({ ...location, account: { kind, name, namespace } }));
    }
  }

  const grantees = subjects.map(({ kind, name, namespace }) => {
    const qualified = namespace ? `${namespace}/${name}` : name;
    return `the ${kind} ${code(qualified)}`;
  });
  const to = formatList(grantees) || 'no subject';
  const where = scope ? `only inside the namespace ${scope}` : 'cluster-wide';
  return {
    state: 'ok',
    warning: findings.length > 0,
    sentence: `It grants the ${key.kind} ${code(key.name)} to ${to}, ${where}.`,
    findings,
  };
}
