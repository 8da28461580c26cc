// Builds the pod for an ordinal from a revision. Upstream: newVersionedStatefulSetPod, initIdentity, updateStorage.

import type { ControllerRevision, Pod, PodSpec, StatefulSet } from '../../api/generated/types.ts';
import { type Draft, newControllerRef, statefulSets } from '../../client/index.ts';
import { podFromTemplate } from '../shared/pod-control.ts';
import { revisionHashLabel, templateOf } from '../shared/revision-history.ts';
import { claimName, podIndexLabel, podName, podNameLabel, startOrdinal } from './identity.ts';

export const revisionOf = (pod: Pod): string => pod.metadata.labels?.[revisionHashLabel] ?? '';

/** PVCs from volumeClaimTemplates replace volumes of the same name. */
export function withClaims(set: StatefulSet, spec: PodSpec, ordinal: number): PodSpec {
  const templates = set.spec.volumeClaimTemplates ?? [];
  if (templates.length === 0) return spec;
  const claims = templates.map((template) => ({
    name: template.metadata.name,
    persistentVolumeClaim: { claimName: claimName(set, template, ordinal) },
  }));
  const others = (spec.volumes ?? []).filter(({ name }) => !claims.some((claim) => claim.name === name));
  return { ...spec, volumes: [...claims, ...others] };
}

export function newStatefulPod(set: StatefulSet, revision: ControllerRevision, ordinal: number): Draft<Pod> {
  const name = podName(set, ordinal);
  const pod = podFromTemplate(templateOf(revision), name, newControllerRef(set, statefulSets));
  const labels = {
    ...pod.metadata.labels,
    [podNameLabel]: name,
    [podIndexLabel]: String(ordinal),
    [revisionHashLabel]: revision.metadata.name,
  };
  const subdomain = set.spec.serviceName ? { subdomain: set.spec.serviceName } : {};
  return {
    ...pod,
    metadata: {
      ...pod.metadata,
      name,
      generateName: `${set.metadata.name}-`,
      namespace: set.metadata.namespace,
      labels,
    },
    spec: withClaims(set, { ...pod.spec, hostname: name, ...subdomain }, ordinal),
  };
}

/**
 * Picks the revision for a missing pod: the current one below the partition (or, if rollingUpdate is unset, for the
 * first `currentReplicas` ordinals), and otherwise the update revision.
 */
export function revisionFor(
  set: StatefulSet,
  revisions: { current: ControllerRevision; update: ControllerRevision },
  ordinal: number,
  currentReplicas: number,
): ControllerRevision {
  const { type = 'RollingUpdate', rollingUpdate } = set.spec.updateStrategy ?? {};
  if (type !== 'RollingUpdate') return revisions.update;
  const partition = rollingUpdate ? (rollingUpdate.partition ?? 0) : currentReplicas;
  return ordinal < startOrdinal(set) + partition ? revisions.current : revisions.update;
}
