// Decides, from their selectors, which Services and PodDisruptionBudgets the simulation can judge.

import { addonLabel } from '../../../kubernetes/api/addon-state.ts';
import type { PodDisruptionBudget, Service } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type NotModelled, type NotModelledReason, type ObjectName } from '../scenario.ts';
import { nameOf, ofKind, type PodTemplate, podCountOf, templateOf } from './workloads.ts';

/** Pods that are not simulated, and the object that they belong to. */
export interface OtherPods {
  owner: ObjectName;
  namespace: string | undefined;
  labels: Record<string, string> | undefined;
}

const specOf = (service: KubeObject) => (service.spec ?? {}) as NonNullable<Service['spec']>;

function selects(service: KubeObject, { namespace, labels }: Omit<OtherPods, 'owner'>): boolean {
  const { selector = {} } = specOf(service);
  const hasSelector = Object.keys(selector).length > 0;
  return hasSelector && service.metadata.namespace === namespace && matches({ matchLabels: selector }, labels);
}

/** The labels that the StatefulSet controller adds, by which a Service can select one replica. */
function podLabelSets(workload: KubeObject): (Record<string, string> | undefined)[] {
  const { metadata }: PodTemplate = templateOf(workload);
  if (workload.kind !== 'StatefulSet') return [metadata?.labels];
  const first = Number(at(workload, 'spec', 'ordinals', 'start') ?? 0);
  return Array.from({ length: Math.max(1, podCountOf(workload, 0)) }, (_, index) => ({
    ...metadata?.labels,
    'statefulset.kubernetes.io/pod-name': `${workload.metadata.name}-${first + index}`,
    'apps.kubernetes.io/pod-index': String(first + index),
  }));
}

export const selectsWorkload = (service: KubeObject, workload: KubeObject): boolean =>
  podLabelSets(workload).some((labels) => selects(service, { namespace: workload.metadata.namespace, labels }));

/** The label that the workload's pods lack, if they have the others of the selector. */
function unsetLabel(service: KubeObject, workload: KubeObject): string | undefined {
  if (service.metadata.namespace !== workload.metadata.namespace) return undefined;
  const [labels = {}] = podLabelSets(workload);
  const selected = Object.entries(specOf(service).selector ?? {});
  const differing = selected.filter(([key, value]) => labels[key] !== value).map(([key]) => key);
  const onlyLacksSome = differing.length < selected.length && differing.every((key) => !Object.hasOwn(labels, key));
  return onlyLacksSome ? differing[0] : undefined;
}

/** A selector that matches no pod template need not be a mistake. */
function unmatchedReason(service: KubeObject, workloads: readonly KubeObject[]): NotModelledReason {
  for (const workload of workloads) {
    const label = unsetLabel(service, workload);
    if (label) return { type: 'selectsUnsetLabel', workload: nameOf(workload), label };
  }
  return { type: service.metadata.namespace === 'kube-system' ? 'selectsSystemPods' : 'selectsNoModelledPods' };
}

export function unmodelledService(
  service: KubeObject,
  workloads: readonly KubeObject[],
  others: readonly OtherPods[],
): NotModelled | undefined {
  const object = nameOf(service);
  const blocking = (reason: NotModelledReason) => ({ object, reason, blocksVerdict: true });
  const { type, selector = {} } = specOf(service);
  // It is only a DNS record, which no disruption affects.
  if (type === 'ExternalName') return { object, reason: { type: 'externalName' }, blocksVerdict: false };
  if (Object.keys(selector).length === 0) return blocking({ type: 'noSelector' });
  const other = others.find((pods) => selects(service, pods));
  if (other) return blocking({ type: 'selectsUnmodelledPods', workload: other.owner });
  const hasPods = workloads.some((workload) => selectsWorkload(service, workload));
  return hasPods ? undefined : blocking(unmatchedReason(service, workloads));
}

/** The budgets that protect no simulated pod. One for pods that are left out may still block a real drain. */
export function unmodelledBudgets(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[],
  others: readonly OtherPods[],
  listed: readonly NotModelled[],
): NotModelled[] {
  const simulated = workloads.flatMap((workload) =>
    podLabelSets(workload).map((labels) => ({ namespace: workload.metadata.namespace, labels })),
  );
  return ofKind(objects, 'PodDisruptionBudget').flatMap((budget) => {
    const selector = (budget as unknown as PodDisruptionBudget).spec?.selector;
    const isSelected = ({ namespace, labels }: Omit<OtherPods, 'owner'>) =>
      namespace === budget.metadata.namespace && matches(selector, labels);
    if (budget.metadata.labels?.[addonLabel] !== undefined || simulated.some(isSelected)) return [];
    const workload = others.find(isSelected)?.owner;
    const reason: NotModelledReason = workload
      ? { type: 'selectsUnmodelledPods', workload }
      : { type: 'selectsNoModelledPods' };
    // A workload that blocks the verdict itself stands for its budget too.
    const isListed = workload && listed.some((each) => each.blocksVerdict && keyOf(each.object) === keyOf(workload));
    return { object: nameOf(budget), reason, blocksVerdict: workload !== undefined && !isListed };
  });
}

/** Removes, in place, the addresses that are valid only in the network of the cluster that it was written for. */
export function removeAddresses(service: KubeObject): void {
  const spec = specOf(service);
  if (spec.clusterIP !== 'None' && spec.clusterIPs?.[0] !== 'None') {
    delete spec.clusterIP;
    delete spec.clusterIPs;
  }
  delete spec.ipFamilies;
  delete spec.ipFamilyPolicy;
}
