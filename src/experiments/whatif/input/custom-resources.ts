// Whether a custom resource could decide an outcome. Its controller never runs and its schema is unknown, so this goes
// by the conventions of Kubernetes APIs: how they name, select and describe pods.

import { attempt } from '../../../base/lib/errors.ts';
import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { at, groupVersion, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { NotModelledReason } from '../scenario.ts';
import type { Tested, Treatment } from './treatment.ts';
import { isWorkload, nameOf, ofKind, templateOf } from './workloads.ts';

/** These API groups, and those below them, only observe pods or supply Secrets and certificates. */
const passiveGroups = [
  'bitnami.com',
  'cert-manager.io',
  'external-secrets.io',
  'grafana.integreatly.org',
  'monitoring.coreos.com',
  'monitoring.googleapis.com',
  'operator.victoriametrics.com',
  'secrets-store.csi.x-k8s.io',
  'snapshot.storage.k8s.io',
  'telemetry.istio.io',
  'wgpolicyk8s.io',
];

/** A policy applies to everything in its scope, unless it has a target. */
const policyKind = /Policy$|^(Sidecar|EnvoyFilter)$/;
const policyGroup = /\b(policy|policies|security|gatekeeper|kyverno)\b/;
const clusterKind = /^(Cluster|Global)[A-Z]|Clusterwide/;

const selectorField = /(?<!node|namespace)selectors?$/i;
const targetField = /targetRefs?$/i;
const nameField = /(name|host|service|workload|deployment|target|ref)s?$/i;
const kindField = /^(kinds|resources)$/;

type Fields = Record<string, unknown>;

/** A value at any depth. Each item of a list counts as a value of the list's field. */
interface Field {
  key: string;
  value: unknown;
  parent: Fields;
}

const isMap = (value: unknown): value is Fields => typeof value === 'object' && value !== null && !Array.isArray(value);

function* fieldsOf(parent: Fields): Iterable<Field> {
  for (const [key, values] of Object.entries(parent)) {
    for (const value of [values].flat()) {
      yield { key, value, parent };
      // A label is no reference, even if its key is "name".
      if (isMap(value) && !/labels$/i.test(key)) yield* fieldsOf(value);
    }
  }
}

const contentOf = (object: KubeObject): Fields => ({ ...object, kind: undefined, metadata: {}, status: {} });

/** A custom resource with a pod template or replicas stands for a workload. */
export const describesPods = (object: KubeObject): boolean =>
  Array.isArray(at(object, 'spec', 'template', 'spec', 'containers')) || at(object, 'spec', 'replicas') !== undefined;

/** The reader of files gives a namespace to every kind that it does not know. */
function isClusterScoped({ apiVersion, kind, metadata }: KubeObject, { objects }: Tested): boolean {
  const { group } = groupVersion(apiVersion);
  const definition = ofKind(objects, 'CustomResourceDefinition').find(
    (each) => at(each, 'spec', 'group') === group && at(each, 'spec', 'names', 'kind') === kind,
  );
  if (definition) return at(definition, 'spec', 'scope') === 'Cluster';
  return !metadata.namespace || clusterKind.test(kind) || group.endsWith('gatekeeper.sh');
}

/** A label selector, or a plain set of labels. One in another form, such as an expression, may select anything. */
function maySelect(selector: unknown, target: KubeObject): boolean {
  if (!isMap(selector)) return typeof selector === 'string';
  const labels = selector['labels'] ?? selector['labelSelectors'] ?? selector;
  const isLabelSet = isMap(labels) && Object.values(labels).every((value) => typeof value === 'string');
  const isStandard = 'matchLabels' in selector || 'matchExpressions' in selector;
  if (!isLabelSet && !isStandard) return !Object.keys(selector).some((key) => selectorField.test(key));
  const standard = (isStandard ? selector : { matchLabels: labels }) as LabelSelector;
  const labelSets = [target.metadata.labels, ...(isWorkload(target) ? [templateOf(target).metadata?.labels] : [])];
  return labelSets.some((each) => attempt(() => matches(standard, each)) ?? true);
}

/** "web.shop", "web.shop.svc.cluster.local:80" or a URL with such a host. */
function isHostOf(text: string, { kind, metadata }: KubeObject): boolean {
  const [name, namespace, suffix = 'svc'] = text.replace(/^\w+:\/\/|[:/][^.]*$/g, '').split('.');
  return kind === 'Service' && name === metadata.name && namespace === metadata.namespace && suffix === 'svc';
}

function refersTo({ key, value, parent }: Field, target: KubeObject, isInScope: boolean): boolean {
  const { name, namespace } = target.metadata;
  const isNear = typeof parent['namespace'] === 'string' ? parent['namespace'] === namespace : isInScope;
  if (selectorField.test(key)) return isNear && maySelect(value, target);
  if (typeof value !== 'string') return false;
  if (isHostOf(value, target)) return true;
  if (!isNear) return false;
  if (kindField.test(key)) {
    const plural = findKind(target.apiVersion, target.kind)?.plural;
    return [target.kind, plural, 'Pod', 'pods'].includes(value);
  }
  const hasOtherKind = typeof parent['kind'] === 'string' && parent['kind'] !== target.kind;
  return value === name && nameField.test(key) && !hasOtherKind && !/secret|configmap/i.test(key);
}

function decidingReason(object: KubeObject, tested: Tested): NotModelledReason | undefined {
  if (describesPods(object)) return { type: 'customResource' };
  const { group } = groupVersion(object.apiVersion);
  if (passiveGroups.some((passive) => `.${group}`.endsWith(`.${passive}`))) return undefined;
  // An autoscaler in this mode only recommends.
  if (at(object, 'spec', 'updatePolicy', 'updateMode') === 'Off') return undefined;

  const isPolicy = policyKind.test(object.kind) || policyGroup.test(group);
  const { namespace = '' } = object.metadata;
  // A mesh applies the policies in its own namespace to all others.
  const isClusterWide = isClusterScoped(object, tested) || (isPolicy && namespace.endsWith('-system'));
  const isInScope = ({ metadata }: KubeObject) => isClusterWide || metadata.namespace === namespace;
  const targets = [...tested.workloads, ...tested.services];
  const fields = [...fieldsOf(contentOf(object))];
  const target = targets.find((each) => fields.some((field) => refersTo(field, each, isInScope(each))));
  if (target) return { type: 'refersToTested', target: nameOf(target) };

  const hasTarget = Object.keys(object.spec ?? {}).some((key) => selectorField.test(key) || targetField.test(key));
  return (isPolicy || isClusterWide) && !hasTarget && targets.some(isInScope) ? { type: 'broadPolicy' } : undefined;
}

export function treatCustomResource(object: KubeObject, tested: Tested): Treatment {
  const reason = decidingReason(object, tested);
  return { reason: reason ?? { type: 'customResource' }, blocksVerdict: reason !== undefined };
}
