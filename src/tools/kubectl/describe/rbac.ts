// `describe` of roles and their bindings.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import type { PolicyRule, RoleBinding } from '../../../kubernetes/api/generated/types.ts';
import type { KubeObject } from '../object.ts';
import { writeLabelsAndAnnotations } from './common.ts';
import type { DescribeContext } from './writer.ts';

const bracket = (values: string[] | undefined): string => `[${(values ?? []).join(' ')}]`;

interface Row {
  resource: string;
  group: string;
  rule: PolicyRule;
}

/** Inserts the group before any subresource: "deployments.apps/scale". */
function qualifiedResource(resource: string, group: string): string {
  if (resource === '' || !group) return resource;
  const [base, ...subresources] = resource.split('/');
  return [`${base}.${group}`, ...subresources].join('/');
}

/** Splits the rules into one row per resource, merges rows that differ only in their verbs, and sorts them. */
function compact(rules: PolicyRule[]): Row[] {
  const rows = new Map<string, Row>();
  for (const rule of rules) {
    const groups = rule.apiGroups?.length ? rule.apiGroups : [''];
    const resources = rule.resources?.length ? rule.resources : [''];
    for (const group of groups) {
      for (const resource of resources) {
        const name = qualifiedResource(resource, group);
        const key = JSON.stringify([name, rule.nonResourceURLs ?? [], rule.resourceNames ?? []]);
        const known = rows.get(key);
        if (known) {
          const verbs = new Set([...known.rule.verbs, ...rule.verbs]);
          known.rule = { ...known.rule, verbs: [...verbs] };
        } else {
          const narrowed = resource ? { ...rule, resources: [resource] } : rule;
          rows.set(key, { resource: name, group, rule: narrowed });
        }
      }
    }
  }
  // Approximates upstream's order, which compares the rules' string forms.
  const sortKey = ({ group, rule }: Row) =>
    `${rule.verbs.join(' ')}],APIGroups:[${group}],Resources:[${rule.resources?.join(' ') ?? ''}]`;
  return [...rows.values()].sort((a, b) => compareStrings(sortKey(a), sortKey(b)));
}

export async function describeRole({ w }: DescribeContext, object: KubeObject): Promise<void> {
  w.write(0, `Name:\t${object.metadata.name}\n`);
  writeLabelsAndAnnotations(w, object.metadata);
  w.write(0, 'PolicyRule:\n');
  w.write(1, 'Resources\tNon-Resource URLs\tResource Names\tVerbs\n');
  w.write(1, '---------\t-----------------\t--------------\t-----\n');
  for (const { resource, rule } of compact((object['rules'] as PolicyRule[] | undefined) ?? [])) {
    w.write(
      1,
      `${resource}\t${bracket(rule.nonResourceURLs)}\t${bracket(rule.resourceNames)}\t${bracket(rule.verbs)}\n`,
    );
  }
}

export async function describeRoleBinding({ w }: DescribeContext, object: KubeObject): Promise<void> {
  const binding = object as unknown as RoleBinding;
  w.write(0, `Name:\t${object.metadata.name}\n`);
  writeLabelsAndAnnotations(w, object.metadata);
  w.write(0, 'Role:\n');
  w.write(1, `Kind:\t${binding.roleRef.kind}\n`);
  w.write(1, `Name:\t${binding.roleRef.name}\n`);
  w.write(0, 'Subjects:\n');
  w.write(1, 'Kind\tName\tNamespace\n');
  w.write(1, '----\t----\t---------\n');
  for (const each of binding.subjects ?? []) w.write(1, `${each.kind}\t${each.name}\t${each.namespace ?? ''}\n`);
}
