// Which objects of an application select which workloads.

import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { selectsWorkload } from '../input/services.ts';
import { hasKind, isWorkload, templateOf } from '../input/workloads.ts';
import type { Application } from './edit.ts';

export const podLabelsOf = (workload: KubeObject): Record<string, string> =>
  templateOf(workload).metadata?.labels ?? {};

/** Selects the workload's own pods. */
export function selectorOf(workload: KubeObject): LabelSelector {
  const hasLabelSelector = workload.kind !== 'Pod' && workload.kind !== 'ReplicationController';
  return hasLabelSelector
    ? (at(workload, 'spec', 'selector') as LabelSelector)
    : { matchLabels: podLabelsOf(workload) };
}

/** False unless `object` is a Service or a PodDisruptionBudget. */
export function selects(object: KubeObject, workload: KubeObject): boolean {
  if (hasKind(object, 'Service')) return selectsWorkload(object, workload);
  if (!hasKind(object, 'PodDisruptionBudget') || object.metadata.namespace !== workload.metadata.namespace)
    return false;
  const selector = at(object, 'spec', 'selector') as LabelSelector | undefined;
  return selector !== undefined && matches(selector, podLabelsOf(workload));
}

export const selectedBy = ({ objects }: Application, object: KubeObject): KubeObject[] =>
  objects.filter((each) => isWorkload(each) && selects(object, each));

export const selecting = ({ objects }: Application, kind: string, workload: KubeObject): KubeObject[] =>
  objects.filter((each) => each.kind === kind && selects(each, workload));

/** The workload for which a selector that matches nothing was probably written. */
export function intendedWorkload({ objects }: Application, { metadata, spec }: KubeObject): KubeObject | undefined {
  const near = objects.filter((each) => isWorkload(each) && each.metadata.namespace === metadata.namespace);
  if (near.length === 1) return near[0];
  const values = Object.values(at(spec, 'selector', 'matchLabels') ?? at(spec, 'selector') ?? {});
  const similar = near.filter((each) => Object.values(podLabelsOf(each)).some((value) => values.includes(value)));
  return near.find((each) => each.metadata.name === metadata.name) ?? (similar.length === 1 ? similar[0] : undefined);
}
