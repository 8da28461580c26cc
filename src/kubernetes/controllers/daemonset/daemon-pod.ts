// Builds daemon pods and decides which nodes should run them. Upstream: pkg/controller/daemon/util and
// NodeShouldRunDaemonPod.
// Invariant: the scheduler binds a daemon pod like any other; a required node affinity names its target node.

import type { DaemonSet, Node, Pod, PodSpec, PodTemplateSpec, Toleration } from '../../api/generated/types.ts';
import { findUntoleratedTaint, requiredNodeAffinityMatches } from '../../client/index.ts';
import { revisionHashLabel } from '../shared/revision-history.ts';

const templateGenerationAnnotation = 'deprecated.daemonset.template.generation';
const templateGenerationLabel = 'pod-template-generation';

/** Node condition taints that every daemon pod tolerates. */
const daemonTolerations: readonly Toleration[] = [
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/pid-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' },
];

const networkUnavailable: Toleration = {
  key: 'node.kubernetes.io/network-unavailable',
  operator: 'Exists',
  effect: 'NoSchedule',
};

function withDaemonTolerations({ tolerations = [], hostNetwork }: PodSpec): Toleration[] {
  const wanted = hostNetwork ? [...daemonTolerations, networkUnavailable] : daemonTolerations;
  const same = (a: Toleration, b: Toleration) =>
    a.key === b.key && a.operator === b.operator && a.effect === b.effect && (a.value ?? '') === (b.value ?? '');
  const retained = tolerations.filter((each) => !wanted.some((added) => same(each, added)));
  return [...retained, ...wanted];
}

/** The template for pods of this revision, without a node. */
export function daemonTemplate(set: DaemonSet, hash: string): PodTemplateSpec {
  const { metadata, spec = { containers: [] } } = set.spec.template;
  const generation = set.metadata.annotations?.[templateGenerationAnnotation];
  const labels = {
    ...metadata?.labels,
    [revisionHashLabel]: hash,
    ...(generation ? { [templateGenerationLabel]: generation } : {}),
  };
  return {
    metadata: { ...metadata, labels } as PodTemplateSpec['metadata'],
    spec: { ...spec, tolerations: withDaemonTolerations(spec) },
  };
}

/** Pins the template to a node. This replaces any required node affinity, which the node is known to satisfy. */
export function forNode(template: PodTemplateSpec, nodeName: string): PodTemplateSpec {
  const spec = template.spec!;
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [nodeName] }];
  const nodeAffinity = {
    ...spec.affinity?.nodeAffinity,
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchFields }] },
  };
  return { ...template, spec: { ...spec, affinity: { ...spec.affinity, nodeAffinity } } };
}

/** The node that a daemon pod is bound or pinned to. */
export function targetNode(pod: Pod): string | undefined {
  if (pod.spec.nodeName) return pod.spec.nodeName;
  const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  for (const { matchFields = [] } of terms ?? []) {
    const field = matchFields.find(({ key, operator }) => key === 'metadata.name' && operator === 'In');
    if (field?.values?.length === 1) return field.values[0];
  }
  return undefined;
}

/** Whether the pod was made from the newest revision, or from the same generation of the template. */
export function isUpdated(set: DaemonSet, pod: Pod, hash: string): boolean {
  const { labels = {} } = pod.metadata;
  const generation = set.metadata.annotations?.[templateGenerationAnnotation];
  return (
    labels[revisionHashLabel] === hash || (generation !== undefined && labels[templateGenerationLabel] === generation)
  );
}

export interface Fit {
  /** The node should run a daemon pod. */
  run: boolean;
  /** An existing daemon pod may keep running. */
  stay: boolean;
}

/** Untolerated taints block new pods, but only NoExecute taints remove existing ones. */
export function fitOf(set: DaemonSet, node: Node): Fit {
  const spec = set.spec.template.spec ?? { containers: [] };
  const elsewhere = spec.nodeName !== undefined && spec.nodeName !== '' && spec.nodeName !== node.metadata.name;
  if (elsewhere || !requiredNodeAffinityMatches({ spec }, node)) return { run: false, stay: false };
  const { taints } = node.spec ?? {};
  const tolerations = withDaemonTolerations(spec);
  if (!findUntoleratedTaint(taints, tolerations)) return { run: true, stay: true };
  return { run: false, stay: !findUntoleratedTaint(taints, tolerations, ['NoExecute']) };
}
