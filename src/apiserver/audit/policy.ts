// The audit.k8s.io/v1 Policy, and the rule that applies to a request (apiserver/pkg/audit/policy).

import type { UserInfo } from '../request/context.ts';
import type { RequestInfo } from '../request/request-info.ts';

export const levels = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;
type Lists<Name extends string> = Partial<Record<Name, string[]>>;
export type AuditPolicy = Pick<AuditRule, 'omitStages' | 'omitManagedFields'> & { rules: AuditRule[] };
export interface AuditRule extends Lists<'users' | 'userGroups' | 'verbs' | 'namespaces' | 'nonResourceURLs'> {
  level: (typeof levels)[number];
  resources?: ({ group?: string } & Lists<'resources' | 'resourceNames'>)[];
  omitStages?: string[];
  omitManagedFields?: boolean;
}

const admits = (list: string[] = [], ...values: unknown[]) => !list.length || list.some((it) => values.includes(it));

function matches(rule: AuditRule, info: RequestInfo, user: UserInfo | undefined): boolean {
  const { users, userGroups, verbs, resources = [], namespaces = [], nonResourceURLs: urls = [] } = rule;
  const { isResource, resource, subresource: sub, name, verb, path } = info;
  if (!admits(users, user?.name) || !admits(userGroups, ...(user?.groups ?? [])) || !admits(verbs, verb)) return false;
  if (urls.length > 0)
    return !isResource && urls.some((url) => (url.endsWith('*') ? path.startsWith(url.slice(0, -1)) : path === url));
  if (!isResource || !admits(namespaces, info.namespace)) return resources.length + namespaces.length === 0;
  const names = ['*', `${resource}/*`, ...(sub ? [`${resource}/${sub}`, `*/${sub}`] : [resource])];
  const inGroup = resources.filter(({ group = '' }) => group === info.group || group === '*');
  return !resources.length || inGroup.some((it) => admits(it.resources, ...names) && admits(it.resourceNames, name));
}

/** The first matching rule, with the policy's defaults. A request that failed authentication has no user. */
export function ruleFor({ rules, ...defaults }: AuditPolicy, info: RequestInfo, user?: UserInfo): AuditRule {
  const rule: AuditRule = rules.find((each) => matches(each, info, user)) ?? { level: 'None' };
  return { ...defaults, ...rule, omitStages: [...(defaults.omitStages ?? []), ...(rule.omitStages ?? [])] };
}
