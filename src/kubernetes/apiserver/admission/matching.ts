// Matches requests to webhooks and policies by rules, namespace and object selectors, and equivalent resources
// (apiserver/pkg/admission/plugin/webhook/predicates, policy/matching).

import type { LabelSelector, Namespace } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import type { KubeObject } from '../object.ts';
import type { Catalog } from '../registry/catalog.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { AdmissionAttributes } from './admission.ts';

export interface Rule {
  operations?: string[];
  apiGroups?: string[];
  apiVersions?: string[];
  resources?: string[];
  scope?: string;
  resourceNames?: string[];
}

export interface Criteria {
  rules: readonly Rule[];
  exclude: readonly Rule[];
  matchPolicy: string | undefined;
  namespaceSelector: LabelSelector | undefined;
  objectSelector: LabelSelector | undefined;
}

/** A matched request, converted to the API version named in the matching rule. */
export interface Matched {
  resource: ResourceInfo;
  object: KubeObject | undefined;
  old: KubeObject | undefined;
}

const has = (list: readonly string[] | undefined, value: string) =>
  list !== undefined && (list.includes('*') || list.includes(value));

function resourceMatches(patterns: readonly string[] | undefined, resource: string, subresource: string): boolean {
  return (patterns ?? []).some((pattern) => {
    const [name, sub = ''] = pattern.split('/');
    return (name === '*' || name === resource) && (sub === '*' || sub === subresource);
  });
}

export function ruleMatches(
  rule: Rule,
  { operation, subresource, name }: Pick<AdmissionAttributes, 'operation' | 'subresource' | 'name'>,
  resource: Pick<ResourceInfo, 'group' | 'version' | 'resource' | 'namespaced'>,
): boolean {
  const isClusterScoped = !resource.namespaced;
  const scopeMatches = rule.scope === undefined || rule.scope === '*' || (rule.scope === 'Cluster') === isClusterScoped;
  return (
    has(rule.operations, operation) &&
    has(rule.apiGroups, resource.group) &&
    has(rule.apiVersions, resource.version) &&
    resourceMatches(rule.resources, resource.resource, subresource) &&
    scopeMatches &&
    (!rule.resourceNames?.length || rule.resourceNames.includes(name))
  );
}

/** Converts an object to another API version. */
export async function convert(
  object: KubeObject | undefined,
  from: ResourceInfo,
  to: ResourceInfo,
): Promise<KubeObject | undefined> {
  // Subresource bodies are the same in every version.
  if (!object || from === to || object.kind !== from.kind) return object;
  if (to.conversion) return (await to.conversion.read([object]))[0];
  if (to.fromVersion) return to.fromVersion(object);
  const stored = from.toStorage?.(object) ?? object;
  return to.fromStorage?.(stored) ?? stored;
}

/** The labels for a namespaceSelector. Undefined for cluster-scoped kinds except Namespace: they always match. */
async function namespaceLabels(
  catalog: Catalog,
  { resource, subresource, namespace, object, old, name, context }: AdmissionAttributes,
): Promise<Record<string, string> | undefined> {
  if (resource.group === '' && resource.resource === 'namespaces') {
    if (subresource === '' && object) return object.metadata.labels ?? {};
    return old?.metadata.labels ?? (await namespaceOf(catalog, name, context))?.metadata.labels ?? {};
  }
  if (!resource.namespaced || namespace === '') return undefined;
  return (await namespaceOf(catalog, namespace, context))?.metadata.labels ?? {};
}

/** Reads a Namespace from the watch cache, falling back to a live lookup. */
export async function namespaceOf(
  catalog: Catalog,
  name: string,
  context: AdmissionAttributes['context'],
): Promise<Namespace | undefined> {
  const registry = catalog.registry('', 'namespaces');
  const collection = registry.store.cache.collection(registry.resource.storagePrefix);
  const entry = context.background
    ? await registry.lookUp('', name, context)
    : (collection.entries.get(registry.key('', name)) ?? (await registry.find('', name)));
  return entry?.object as unknown as Namespace | undefined;
}

const selects = (selector: LabelSelector | undefined, labels: Record<string, string> | undefined) =>
  selectorMatches(labelSelectorAsSelector(selector ?? {}), labels);

const isEmpty = (selector: LabelSelector | undefined) =>
  !selector || (!selector.matchExpressions?.length && Object.keys(selector.matchLabels ?? {}).length === 0);

const admissionResources = /^(validating|mutating)(webhookconfigurations|admissionpolicies|admissionpolicybindings)$/;

/** Webhook configurations, policies and bindings are exempt from webhooks and policies. */
export const isExempt = ({ resource }: AdmissionAttributes): boolean =>
  resource.group === 'admissionregistration.k8s.io' && admissionResources.test(resource.resource);

// Components depend on these, so a policy that denied them could break the cluster (kubeapiserver/admission/exclusion).
const reviews = new Set([
  'selfsubjectreviews.authentication.k8s.io',
  'tokenreviews.authentication.k8s.io',
  'localsubjectaccessreviews.authorization.k8s.io',
  'selfsubjectaccessreviews.authorization.k8s.io',
  'selfsubjectrulesreviews.authorization.k8s.io',
  'subjectaccessreviews.authorization.k8s.io',
]);

/** Policies skip the exempt resources and, unlike webhooks, also the reviews. */
export const isBeyondPolicies = (attributes: AdmissionAttributes): boolean =>
  isExempt(attributes) || reviews.has(`${attributes.resource.resource}.${attributes.resource.group}`);

/** Returns undefined if the request does not match the criteria. */
export async function match(
  catalog: Catalog,
  criteria: Criteria,
  attributes: AdmissionAttributes,
): Promise<Matched | undefined> {
  const { resource, object, old } = attributes;
  const matchingResource = (rules: readonly Rule[]): ResourceInfo | undefined => {
    if (rules.some((rule) => ruleMatches(rule, attributes, resource))) return resource;
    if (criteria.matchPolicy !== 'Equivalent') return undefined;
    for (const { resource: other } of catalog.all())
      if (
        other !== resource &&
        other.storagePrefix === resource.storagePrefix &&
        rules.some((rule) => ruleMatches(rule, attributes, other))
      )
        return other;
    return undefined;
  };
  if (matchingResource(criteria.exclude)) return undefined;
  const matched = criteria.rules.length === 0 ? resource : matchingResource(criteria.rules);
  if (!matched) return undefined;
  if (!isEmpty(criteria.namespaceSelector)) {
    const labels = await namespaceLabels(catalog, attributes);
    if (labels && !selects(criteria.namespaceSelector, labels)) return undefined;
  }
  if (!isEmpty(criteria.objectSelector)) {
    const either = [object, old].some(
      (each) => each?.metadata !== undefined && selects(criteria.objectSelector, each.metadata.labels ?? {}),
    );
    if (!either) return undefined;
  }
  const [convertedObject, convertedOld] = await Promise.all([
    convert(object, resource, matched),
    convert(old, resource, matched),
  ]);
  return { resource: matched, object: convertedObject, old: convertedOld };
}
