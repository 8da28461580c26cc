// Decides which rows need more than one seed.
//
// Anything new that makes placement matter must be added to its conditions.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { hasAmpleRoom, placementSelectors, usesHostPorts } from '../input/competition.ts';
import { hasClaims, hasKind, isWorkload, templateOf } from '../input/workloads.ts';
import type { Disruption } from '../report.ts';
import type { Scenario, ScenarioNode } from '../scenario.ts';

export const disturbsNode = (disruption: Disruption): boolean => 'node' in disruption || 'nodes' in disruption;

function traitsOf({ labels, taints, unschedulable }: ScenarioNode) {
  const { 'kubernetes.io/hostname': _, ...otherLabels } = labels;
  return { otherLabels, taints, unschedulable };
}

/** Whether all nodes are alike, and no pod cares where another workload's pods or a volume are. */
function hasInterchangeableNodes(scenario: Scenario): boolean {
  const { nodes, objects, tasks = [] } = scenario;
  const withPods = [...objects.filter(isWorkload), ...tasks.map(({ object }) => object)];
  const countsOthers = (workload: KubeObject) =>
    placementSelectors(workload).some((selector) =>
      withPods.some((other) => other !== workload && matches(selector, templateOf(other).metadata?.labels)),
    );
  return (
    nodes.every((node) => deepEqual(traitsOf(node), traitsOf(nodes[0]!))) &&
    hasAmpleRoom(scenario) &&
    // It may give a pod requests, a volume or a rule that its template lacks.
    !objects.some((each) => hasKind(each, 'MutatingAdmissionPolicy')) &&
    !withPods.some((each) => hasClaims(each) || usesHostPorts(each) || countsOthers(each))
  );
}

/**
 * Returns whether a row needs only seed 1. On interchangeable nodes, seeds only rename the nodes, which matters to a row
 * that names one. An upgrade costs as much as all single drains together, and moves every pod wherever it started.
 */
export function oneSeedTest(scenario: Scenario): (row: readonly Disruption[]) => boolean {
  const isSymmetric = hasInterchangeableNodes(scenario);
  return (row) => row.some(({ type }) => type === 'upgradeNodes') || (isSymmetric && !row.some(disturbsNode));
}
