// Every simulated node is hollow, so the label drydock.dev/hollow no longer separates the nodes that were hollow in the
// learner's cluster from the others. A second label does, and pods select by that one instead.

import type { NodeSelectorRequirement, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import { hollowNodeLabel } from '../../../kubernetes/api/helpers/hollow-node.ts';

/** "hollow" or "real". */
const standInLabel = 'hollow.drydock.dev/stands-in-for';

/** A node of a replay already has the label, and keeps it. */
export function withStandInLabel(labels: Record<string, string>): Record<string, string> {
  return { [standInLabel]: hollowNodeLabel in labels ? 'hollow' : 'real', ...labels };
}

/** Changes the spec in place. */
export function selectByStandInLabel({ nodeSelector, affinity }: PodSpec): void {
  if (nodeSelector?.[hollowNodeLabel] === 'true') nodeSelector[standInLabel] = 'hollow';

  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  const preferred = affinity?.nodeAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
  for (const term of [...required, ...preferred.map(({ preference }) => preference)])
    if (term.matchExpressions) term.matchExpressions = term.matchExpressions.map(translate);
}

function translate(requirement: NodeSelectorRequirement): NodeSelectorRequirement {
  const { key, operator, values } = requirement;
  // Any other requirement on the label holds for all nodes or for none.
  if (key !== hollowNodeLabel || (values?.length && !values.includes('true'))) return requirement;
  const wantsHollow = operator === 'Exists' || operator === 'In';
  return { key: standInLabel, operator: 'In', values: [wantsHollow ? 'hollow' : 'real'] };
}
