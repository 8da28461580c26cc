// Role-based access control over the roles and bindings in the watch cache (plugin/pkg/auth/authorizer/rbac).
//
// Invariant: the index of bindings by subject is rebuilt after any role or binding changed, before it is next read.

import { joinErrors } from '../../../base/lib/errors.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import type { ClusterRole, ClusterRoleBinding, PolicyRule, RbacV1Subject, RoleRef } from '../../api/generated/types.ts';
import type { UserInfo } from '../request/context.ts';
import type { WatchCache } from '../storage/watch-cache.ts';
import type { AuthorizationAttributes, Authorizer, Verdict } from './authorizer.ts';
import { ruleAllows } from './rules.ts';

interface Grant {
  /** '' for a ClusterRoleBinding. */
  namespace: string;
  roleRef: RoleRef;
  binding: string;
  /** The matching subject, formatted for authorization reasons. */
  to: string;
  /** The role's rules, once they have been needed. */
  rules?: PolicyRule[] | undefined;
}

const prefixes = {
  clusterRoles: '/registry/clusterroles/',
  clusterRoleBindings: '/registry/clusterrolebindings/',
  roles: '/registry/roles/',
  roleBindings: '/registry/rolebindings/',
};
const allPrefixes = Object.values(prefixes);

export class RbacAuthorizer implements Authorizer {
  readonly #cache: WatchCache;
  #indexedAt = '';
  #grants = new Map<string, Grant[]>();

  constructor(cache: WatchCache) {
    this.#cache = cache;
  }

  #grantsOf(user: UserInfo): Grant[] {
    const version = allPrefixes.map((prefix) => this.#cache.collection(prefix).changes).join();
    const stamp = `${this.#cache.fills} ${version}`;
    if (stamp !== this.#indexedAt) {
      this.#indexedAt = stamp;
      this.#grants = new Map();
      for (const prefix of [prefixes.clusterRoleBindings, prefixes.roleBindings])
        for (const { object } of this.#cache.collection(prefix).list(prefix)) {
          const { metadata, roleRef, subjects } = object as unknown as ClusterRoleBinding;
          const namespace = metadata.namespace ?? '';
          for (const subject of subjects ?? []) {
            const key = subjectKey(subject, namespace);
            pushTo(this.#grants, key, {
              namespace,
              roleRef,
              binding: metadata.name,
              to: describeSubject(subject, namespace),
            });
          }
        }
    }
    const out = [...(this.#grants.get(`User ${user.name}`) ?? [])];
    for (const group of user.groups) out.push(...(this.#grants.get(`Group ${group}`) ?? []));
    return out;
  }

  /** The rules of a role, or undefined if it does not exist. */
  role({ kind, name }: RoleRef, namespace: string): PolicyRule[] | undefined {
    const entry =
      kind === 'ClusterRole'
        ? this.#cache.collection(prefixes.clusterRoles).entries.get(`${prefixes.clusterRoles}${name}`)
        : this.#cache.collection(prefixes.roles).entries.get(`${prefixes.roles}${namespace}/${name}`);
    return entry && ((entry.object as unknown as ClusterRole).rules ?? []);
  }

  /** All rules that apply to `user` in `namespace`. With '', only cluster-wide rules. */
  rulesFor(user: UserInfo, namespace: string): PolicyRule[] {
    const out: PolicyRule[] = [];
    for (const grant of this.#grantsOf(user)) {
      if (grant.namespace !== '' && grant.namespace !== namespace) continue;
      out.push(...(this.role(grant.roleRef, grant.namespace) ?? []));
    }
    return out;
  }

  /** Error messages for the user's bindings that reference missing roles. */
  missingFor(user: UserInfo, namespace: string): string[] {
    return this.#grantsOf(user)
      .filter((grant) => grant.namespace === '' || grant.namespace === namespace)
      .filter((grant) => !this.role(grant.roleRef, grant.namespace))
      .map(({ roleRef }) => roleMissing(roleRef));
  }

  authorize(attributes: AuthorizationAttributes): Verdict {
    const missing: string[] = [];
    for (const grant of this.#grantsOf(attributes.user)) {
      if (grant.namespace !== '' && (!attributes.isResource || grant.namespace !== attributes.namespace)) continue;
      grant.rules ??= this.role(grant.roleRef, grant.namespace);
      const { rules } = grant;
      if (!rules) {
        missing.push(roleMissing(grant.roleRef));
        continue;
      }
      if (rules.some((rule) => ruleAllows(rule, attributes))) {
        const { kind, name } = grant.roleRef;
        const binding = grant.namespace
          ? `RoleBinding "${grant.binding}/${grant.namespace}"`
          : `ClusterRoleBinding "${grant.binding}"`;
        return { decision: 'allow', reason: `RBAC: allowed by ${binding} of ${kind} "${name}" to ${grant.to}` };
      }
    }
    return {
      decision: 'none',
      reason: missing.length > 0 ? `RBAC: ${aggregate(missing)}` : '',
    };
  }
}

const roleMissing = ({ kind, name }: RoleRef): string =>
  `${kind.toLowerCase()}.rbac.authorization.k8s.io ${JSON.stringify(name)} not found`;

/** Joins errors without duplicates, like apimachinery's aggregate. */
export function aggregate(errors: readonly string[]): string {
  const distinct = [...new Set(errors)];
  return joinErrors(distinct);
}

function describeSubject({ kind, name, namespace }: RbacV1Subject, bindingNamespace: string): string {
  return kind === 'ServiceAccount' ? `ServiceAccount "${name}/${namespace || bindingNamespace}"` : `${kind} "${name}"`;
}

/** "User NAME" or "Group NAME". A ServiceAccount has the key of its user name. */
export function subjectKey({ kind, name, namespace }: RbacV1Subject, bindingNamespace: string): string {
  if (kind === 'ServiceAccount') return `User system:serviceaccount:${namespace || bindingNamespace}:${name}`;
  return `${kind} ${name}`;
}
