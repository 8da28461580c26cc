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
  return (rule.verbs ?? []).flatMap((verb) => [
    ...(rule.apiGroups ?? []).flatMap((group) =>
      (rule.resources ?? []).flatMap((resource) =>
        names.map((named) => ({ verbs: [verb], apiGroups: [group], resources: [resource], ...named })),
      ),
    ),
    ...(rule.nonResourceURLs ?? []).map((url) => ({ verbs: [verb], nonResourceURLs: [url] })),
  ]);
}

const has = (list: string[] | undefined, [wanted = '']: string[] = []): boolean =>
  (list ?? []).some((each) => each === '*' || each === wanted);

function covers(rule: Rule, one: Rule): boolean {
  if (!has(rule.verbs, one.verbs)) return false;
  const [url] = one.nonResourceURLs ?? [];
  if (url !== undefined)
    return (rule.nonResourceURLs ?? []).some(
      (each) => each === url || (each.endsWith('*') && url.startsWith(each.slice(0, -1))),
    );
  const [, sub] = one.resources?.[0]?.split('/') ?? [];
  return (
    has(rule.apiGroups, one.apiGroups) &&
    (has(rule.resources, one.resources) || (sub !== undefined && has(rule.resources, [`*/${sub}`]))) &&
    (!rule.resourceNames?.length || (one.resourceNames !== undefined && has(rule.resourceNames, one.resourceNames)))
  );
}

/** The permissions of `wanted` that `given` does not cover, one per rule. */
export const uncoveredRules = (given: Rule[], wanted: Rule[]): Rule[] =>
  wanted.flatMap(splitRule).filter((one) => !given.some((rule) => covers(rule, one)));

const list = (values: string[] | undefined) => `[${(values ?? []).join(' ')}]`;

/** As Go prints it. */
export const ruleText = (rule: Rule): string =>
  `{Verbs:${list(rule.verbs)} APIGroups:${list(rule.apiGroups)} Resources:${list(rule.resources)} ResourceNames:${list(rule.resourceNames)} NonResourceURLs:${list(rule.nonResourceURLs)}}`;
