// RBAC rule coverage, for `auth reconcile`.

export interface Rule {
  verbs?: string[];
  apiGroups?: string[];
  resources?: string[];
  resourceNames?: string[];
  nonResourceURLs?: string[];
}

/** Splits a rule into rules of one permission each. */
function splitRule(rule: Rule): Rule[] {
  const names = rule.resourceNames?.length ? rule.resourceNames.map((name) => ({ resourceNames: [name] })) : [{}];
  const permissions: Rule[] = [];
  for (const verb of rule.verbs ?? []) {
    for (const group of rule.apiGroups ?? []) {
      for (const resource of rule.resources ?? []) {
        for (const named of names)
          permissions.push({ verbs: [verb], apiGroups: [group], resources: [resource], ...named });
      }
    }
    for (const url of rule.nonResourceURLs ?? []) permissions.push({ verbs: [verb], nonResourceURLs: [url] });
  }
  return permissions;
}

const allows = (list: string[] | undefined, wanted = ''): boolean =>
  (list ?? []).some((each) => each === '*' || each === wanted);

const urlMatches = (pattern: string, url: string): boolean =>
  pattern === url || (pattern.endsWith('*') && url.startsWith(pattern.slice(0, -1)));

function allowsResource({ resources }: Rule, resource: string | undefined): boolean {
  if (allows(resources, resource)) return true;
  const subresource = resource?.split('/')[1];
  return subresource !== undefined && allows(resources, `*/${subresource}`);
}

/** `permission` comes from `splitRule`, so each of its lists has one item. */
function covers(rule: Rule, permission: Rule): boolean {
  if (!allows(rule.verbs, permission.verbs?.[0])) return false;
  const url = permission.nonResourceURLs?.[0];
  if (url !== undefined) return (rule.nonResourceURLs ?? []).some((pattern) => urlMatches(pattern, url));

  if (!allows(rule.apiGroups, permission.apiGroups?.[0])) return false;
  if (!allowsResource(rule, permission.resources?.[0])) return false;
  if (!rule.resourceNames?.length) return true;
  return permission.resourceNames !== undefined && allows(rule.resourceNames, permission.resourceNames[0]);
}

/** The permissions of `wanted` that `given` does not cover, one per rule. */
export const uncoveredRules = (given: Rule[], wanted: Rule[]): Rule[] =>
  wanted.flatMap(splitRule).filter((one) => !given.some((rule) => covers(rule, one)));

const list = (values: string[] | undefined) => `[${(values ?? []).join(' ')}]`;

/** Formats a rule as Go prints it. */
export const ruleText = (rule: Rule): string =>
  `{Verbs:${list(rule.verbs)} APIGroups:${list(rule.apiGroups)} Resources:${list(rule.resources)} ResourceNames:${list(rule.resourceNames)} NonResourceURLs:${list(rule.nonResourceURLs)}}`;
