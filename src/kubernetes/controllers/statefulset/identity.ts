// A StatefulSet pod's identity: its ordinal and PVC names. Upstream: pkg/controller/statefulset/stateful_set_utils.go.
// Invariant: names map one-to-one to ordinals, so the API server guarantees at most one pod per ordinal.

import { maxInt32 } from '../../../base/lib/integer-limits.ts';
import type { PersistentVolumeClaim, Pod, StatefulSet } from '../../api/generated/types.ts';

export const podNameLabel = 'statefulset.kubernetes.io/pod-name';
export const podIndexLabel = 'apps.kubernetes.io/pod-index';

/** Up to ten digits, without leading zeros. */
const ordinalSyntax = /^(0|[1-9][0-9]{0,9})$/;

/** The pod's ordinal, or undefined if its name is not <set>-<ordinal>. */
export function ordinalOf(set: StatefulSet, pod: Pod): number | undefined {
  const { name } = pod.metadata;
  const digits = name.slice(set.metadata.name.length + 1);
  if (!name.startsWith(`${set.metadata.name}-`) || !ordinalSyntax.test(digits)) return undefined;
  const ordinal = Number(digits);
  return ordinal <= maxInt32 ? ordinal : undefined;
}

export const podName = (set: StatefulSet, ordinal: number): string => `${set.metadata.name}-${ordinal}`;

export const startOrdinal = ({ spec }: StatefulSet): number => spec.ordinals?.start ?? 0;

export const wantedReplicas = ({ spec }: StatefulSet): number => spec.replicas ?? 1;

/** Whether the ordinal is in the set's desired range. */
export function inRange(set: StatefulSet, ordinal: number): boolean {
  const start = startOrdinal(set);
  return ordinal >= start && ordinal < start + wantedReplicas(set);
}

/** The name of the PVC for a template and an ordinal, such as "data-web-0". */
export const claimName = (set: StatefulSet, template: PersistentVolumeClaim, ordinal: number): string =>
  `${template.metadata.name}-${podName(set, ordinal)}`;

/** Whether the pod's identity labels match its name and ordinal. */
export function identityMatches(pod: Pod, ordinal: number): boolean {
  const { labels = {}, name } = pod.metadata;
  return labels[podNameLabel] === name && labels[podIndexLabel] === String(ordinal);
}

/** Whether the pod's volumes reference the PVCs for its ordinal. */
export function storageMatches(set: StatefulSet, pod: Pod, ordinal: number): boolean {
  return (set.spec.volumeClaimTemplates ?? []).every((template) => {
    const volume = pod.spec.volumes?.find(({ name }) => name === template.metadata.name);
    return volume?.persistentVolumeClaim?.claimName === claimName(set, template, ordinal);
  });
}
