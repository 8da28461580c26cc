// Plans the release of a workload whose Services select its version. A chart changes such a label in the pod template
// and in the Services together, which a restart does not.

import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { splitImage } from '../input/images.ts';
import { selectsWorkload } from '../input/services.ts';
import { allContainers, hasKind, isWorkload, nameOf, objectKey, ofKind, templateOf } from '../input/workloads.ts';
import type { Disruption } from '../report.ts';

export type Release = Extract<Disruption, { type: 'release' }>;

const wellKnownLabels = ['app.kubernetes.io/version', 'helm.sh/chart'];
const nextSuffix = '-next';
const maxValueLength = 63;

function changesWithRelease(key: string, value: string, workload: KubeObject): boolean {
  if (wellKnownLabels.includes(key)) return true;
  if (/(version|chart)$/i.test(key) && /\d\.\d/.test(value)) return true;
  // A tag such as "stable" stays, and a number such as "1" may be equal by chance.
  const isVersion = /\d/.test(value) && !/^\d{1,2}$/.test(value);
  return (
    isVersion && allContainers(templateOf(workload).spec).some(({ image = '' }) => splitImage(image).tag === value)
  );
}

/** Those of the keys that a Service's selector has. */
export const selectedKeys = (service: unknown, keys: readonly string[]): string[] =>
  keys.filter((key) => at(service, 'spec', 'selector', key) !== undefined);

/** The field of a NetworkPolicy's or a PodDisruptionBudget's spec that selects pods. */
export const selectorField = ({ kind }: { kind: string }) => (kind === 'NetworkPolicy' ? 'podSelector' : 'selector');

/** One that also selects another workload is left alone, because that workload keeps its labels. */
function policiesOf(workload: KubeObject, keys: readonly string[], objects: readonly KubeObject[]) {
  const near = objects.filter(({ metadata }) => metadata.namespace === workload.metadata.namespace);
  return near
    .filter((each) => hasKind(each, 'NetworkPolicy', 'PodDisruptionBudget'))
    .flatMap((policy) => {
      const selector = (at(policy, 'spec', selectorField(policy)) ?? {}) as LabelSelector;
      const own = keys.filter((key) => selector.matchLabels?.[key] !== undefined);
      if (own.length === 0) return [];
      const selected = near.filter((each) => isWorkload(each) && matches(selector, templateOf(each).metadata?.labels));
      const isOnlyOne = selected.length === 1 && objectKey(selected[0]!) === objectKey(workload);
      return isOnlyOne ? [{ object: nameOf(policy), keys: own }] : [];
    });
}

/** Empty if no Service selects such a label. One in the workload's own selector cannot change, as with blue and green. */
export function releasesOf(workload: KubeObject, objects: readonly KubeObject[]): Release[] {
  const { matchLabels = {}, matchExpressions = [] } = (workload.spec?.['selector'] ?? {}) as LabelSelector;
  const fixed = new Set([...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)]);
  const current = templateOf(workload).metadata?.labels ?? {};
  const keys = Object.keys(current).filter(
    (key) => !fixed.has(key) && changesWithRelease(key, current[key]!, workload),
  );
  const services = ofKind(objects, 'Service').filter(
    (service) => selectedKeys(service, keys).length > 0 && selectsWorkload(service, workload),
  );
  if (services.length === 0) return [];
  const nextValue = (key: string) => (current[key] || 'v').slice(0, maxValueLength - nextSuffix.length) + nextSuffix;
  const changed = new Set(services.flatMap((service) => selectedKeys(service, keys)));
  const labels = Object.fromEntries([...changed].map((key) => [key, nextValue(key)]));
  const release: Release = { type: 'release', workload: nameOf(workload), services: services.map(nameOf), labels };
  const policies = policiesOf(workload, [...changed], objects);
  return [policies.length > 0 ? { ...release, policies } : release];
}

/** The workloads that get a new pod template, with which they should become ready. */
export const rolledOutBy = (disruptions: readonly Disruption[]) =>
  disruptions.flatMap((each) => (each.type === 'rollout' || each.type === 'release' ? each.workload : []));
