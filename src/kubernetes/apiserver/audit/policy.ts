// The audit.k8s.io/v1 Policy, and the rule that applies to a request (apiserver/pkg/audit/policy).

import type { UserInfo } from '../request/context.ts';
import type { RequestInfo } from '../request/request-info.ts';

export const levels = ['None', 'Metadata', 'Request', 'RequestResponse'] as const;

export type AuditPolicy = {
  rules: AuditRule[];
  omitStages?: string[];
  omitManagedFields?: boolean;
};

export interface AuditRule {
  level: (typeof levels)[number];
  users?: string[];
  userGroups?: string[];
  verbs?: string[];
  namespaces?: string[];
  nonResourceURLs?: string[];
  resources?: { group?: string; resources?: string[]; resourceNames?: string[] }[];
  omitStages?: string[];
  omitManagedFields?: boolean;
}

/** Whether a rule's list has one of the values. An empty list matches everything. */
function listMatches(list: string[] = [], ...values: unknown[]): boolean {
  return list.length === 0 || list.some((item) => values.includes(item));
}

function urlMatches(pattern: string, path: string): boolean {
  return pattern.endsWith('*') ? path.startsWith(pattern.slice(0, -1)) : path === pattern;
}

/** Every way in which a rule can name the request's resource. */
function resourcePatterns({ resource, subresource }: RequestInfo): string[] {
  const specific = subresource ? [`${resource}/${subresource}`, `*/${subresource}`] : [resource];
  return ['*', `${resource}/*`, ...specific];
}

function matches(rule: AuditRule, info: RequestInfo, user: UserInfo | undefined): boolean {
  if (!listMatches(rule.users, user?.name)) return false;
  if (!listMatches(rule.userGroups, ...(user?.groups ?? []))) return false;
  if (!listMatches(rule.verbs, info.verb)) return false;

  const { resources = [], namespaces = [], nonResourceURLs = [] } = rule;
  if (nonResourceURLs.length > 0) return !info.isResource && nonResourceURLs.some((url) => urlMatches(url, info.path));
  if (!info.isResource) return resources.length === 0 && namespaces.length === 0;
  if (!listMatches(namespaces, info.namespace)) return false;
  if (resources.length === 0) return true;

  const patterns = resourcePatterns(info);
  const inGroup = resources.filter(({ group = '' }) => group === info.group || group === '*');
  return inGroup.some(
    (entry) => listMatches(entry.resources, ...patterns) && listMatches(entry.resourceNames, info.name),
  );
}

/** The first matching rule, with the policy's defaults. A request that failed authentication has no user. */
export function ruleFor({ rules, ...defaults }: AuditPolicy, info: RequestInfo, user?: UserInfo): AuditRule {
  const rule: AuditRule = rules.find((each) => matches(each, info, user)) ?? { level: 'None' };
  return { ...defaults, ...rule, omitStages: [...(defaults.omitStages ?? []), ...(rule.omitStages ?? [])] };
}
