// Merges matchLabelKeys and mismatchLabelKeys into a new pod's affinity and topology spread selectors
// (pkg/registry/core/pod: mutatePodAffinity, mutateTopologySpreadConstraints).

import type { LabelSelector, Pod, PodAffinityTerm } from '../../api/generated/types.ts';

function merge(
  selector: LabelSelector | undefined,
  keys: readonly string[] | undefined,
  operator: 'In' | 'NotIn',
  labels: Record<string, string> | undefined,
): void {
  // A missing selector matches nothing, regardless of the keys.
  if (!selector || !keys) return;
  const added = keys.flatMap((key) => {
    const value = labels?.[key];
    return value === undefined ? [] : [{ key, operator, values: [value] }];
  });
  if (added.length > 0) selector.matchExpressions = [...(selector.matchExpressions ?? []), ...added];
}

export function mergeLabelKeys({ metadata: { labels }, spec }: Pod): void {
  const mergeTerm = ({ labelSelector, matchLabelKeys, mismatchLabelKeys }: PodAffinityTerm) => {
    merge(labelSelector, matchLabelKeys, 'In', labels);
    merge(labelSelector, mismatchLabelKeys, 'NotIn', labels);
  };
  for (const kind of [spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity]) {
    for (const each of kind?.preferredDuringSchedulingIgnoredDuringExecution ?? [])
      if (each.podAffinityTerm) mergeTerm(each.podAffinityTerm);
    for (const each of kind?.requiredDuringSchedulingIgnoredDuringExecution ?? []) mergeTerm(each);
  }
  for (const { labelSelector, matchLabelKeys } of spec.topologySpreadConstraints ?? [])
    merge(labelSelector, matchLabelKeys, 'In', labels);
}
