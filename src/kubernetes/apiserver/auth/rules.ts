// RBAC rule matching and coverage (component-helpers/auth/rbac/validation).

import type { PolicyRule } from '../../api/generated/types.ts';
import type { AuthorizationAttributes } from './authorizer.ts';

const includes = (list: readonly string[] | undefined, ...wanted: string[]) =>
  list !== undefined && (list.includes('*') || wanted.some((value) => list.includes(value)));

function resourceMatches(list: readonly string[] | undefined, resource: string, subresource: string): boolean {
  if (!list) return false;
  const full = subresource ? `${resource}/${subresource}` : resource;
  return list.some((entry) => entry === '*' || entry === full || (subresource !== '' && entry === `*/${subresource}`));
}

function pathMatches(list: readonly string[] | undefined, path: string): boolean {
  if (!list) return false;
  return list.some(
    (entry) => entry === '*' || entry === path || (entry.endsWith('*') && path.startsWith(entry.slice(0, -1))),
  );
}

export function ruleAllows(rule: PolicyRule, attributes: AuthorizationAttributes): boolean {
  if (!includes(rule.verbs, attributes.verb)) return false;
  if (!attributes.isResource) return pathMatches(rule.nonResourceURLs, attributes.path);
  if (!includes(rule.apiGroups, attributes.group)) return false;
  if (!resourceMatches(rule.resources, attributes.resource, attributes.subresource)) return false;
  const names = rule.resourceNames ?? [];
  return names.length === 0 || names.includes(attributes.name);
}

/** One rule for each combination of verb, group and resource (or path). */
function atoms(rule: PolicyRule): PolicyRule[] {
  const out: PolicyRule[] = [];
  const names = rule.resourceNames ?? [];
  for (const verb of rule.verbs) {
    for (const group of rule.apiGroups ?? []) {
      for (const resource of rule.resources ?? []) {
        const atom = { verbs: [verb], apiGroups: [group], resources: [resource] };
        if (names.length === 0) out.push(atom);
        for (const name of names) out.push({ ...atom, resourceNames: [name] });
      }
    }
    for (const url of rule.nonResourceURLs ?? []) out.push({ verbs: [verb], nonResourceURLs: [url] });
  }
  return out;
}

function atomCovered(atom: PolicyRule, owned: readonly PolicyRule[]): boolean {
  const [verb] = atom.verbs as [string];
  return owned.some((rule) => {
    if (!includes(rule.verbs, verb)) return false;
    const [url] = atom.nonResourceURLs ?? [];
    if (url !== undefined) return pathMatches(rule.nonResourceURLs, url);
    const [group] = atom.apiGroups as [string];
    const [resourcePath = ''] = atom.resources ?? [];
    const [resource = '', subresource = ''] = resourcePath.split('/');
    if (!includes(rule.apiGroups, group)) return false;
    if (!resourceMatches(rule.resources, resource, subresource)) return false;
    if (!rule.resourceNames?.length) return true;
    const [name] = atom.resourceNames ?? [];
    return name !== undefined && rule.resourceNames.includes(name);
  });
}

/** The single-permission rules of `wanted` that `owned` does not cover. */
export function uncovered(owned: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return wanted.flatMap(atoms).filter((atom) => !atomCovered(atom, owned));
}

/** Merges rules that differ only in their verbs (component-helpers' CompactRules). */
export function compacted(atoms: readonly PolicyRule[]): PolicyRule[] {
  const out: PolicyRule[] = [];
  const byResource = new Map<string, PolicyRule>();
  for (const atom of atoms) {
    const { apiGroups, resources, resourceNames, nonResourceURLs, verbs } = atom;
    const key = JSON.stringify([apiGroups, resources, resourceNames]);
    const known = nonResourceURLs ? undefined : byResource.get(key);
    if (known) {
      known.verbs.push(...verbs.filter((verb) => !known.verbs.includes(verb)));
    } else {
      const rule = { ...atom, verbs: [...verbs] };
      out.push(rule);
      if (!nonResourceURLs) byResource.set(key, rule);
    }
  }
  return out;
}

/** Formats a rule for error messages: {APIGroups:[""], Resources:["pods"], Verbs:["get"]}. */
export function compactRule({ apiGroups, resources, nonResourceURLs, resourceNames, verbs }: PolicyRule): string {
  const lists = {
    APIGroups: apiGroups,
    Resources: resources,
    NonResourceURLs: nonResourceURLs,
    ResourceNames: resourceNames,
    Verbs: verbs,
  };
  const parts: string[] = [];
  for (const [title, list] of Object.entries(lists)) {
    if (!list?.length) continue;
    const quoted = list.map((text) => JSON.stringify(text)).join(' ');
    parts.push(`${title}:[${quoted}]`);
  }
  return `{${parts.join(', ')}}`;
}
