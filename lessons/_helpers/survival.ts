// Assertions about the fields that decide whether `whatif` reports that a Deployment survives. A check reruns on
// every change, so it cannot afford the simulation itself.

import type { Deployment, LabelSelector, Pod, Taint } from '../../src/kubernetes/api/generated/types.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import {
  isRollingUpdate,
  maxUnavailable,
  wantedReplicas,
} from '../../src/kubernetes/controllers/deployment/deployment-math.ts';
import { secondsOnNode } from '../../src/kubernetes/controllers/tainteviction/toleration.ts';
import { isReady, type Look } from '../../src/lessons/check.ts';
import { all, must } from './criteria.ts';

const unreachable: Taint = { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' };

/** Whether the pod's rules keep this many replicas from sharing the only node that is left. */
function needsSecondNode({ metadata, spec }: Pod, replicas: number): boolean {
  const antiAffinity = spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const countsReplicas = ({ labelSelector }: { labelSelector?: LabelSelector }) =>
    labelSelector && matches(labelSelector, metadata.labels);
  if (antiAffinity.some(countsReplicas)) return true;
  return (spec.topologySpreadConstraints ?? [])
    .filter(countsReplicas)
    .some(({ whenUnsatisfiable, maxSkew, nodeTaintsPolicy, minDomains = 1 }) => {
      // The lost node then counts with zero pods, so the skew is the number of pods on the other one.
      const countsLostNode = nodeTaintsPolicy !== 'Honor' || minDomains > 1;
      return whenUnsatisfiable === 'DoNotSchedule' && countsLostNode && replicas > maxSkew;
    });
}

/** Whether a required rule keeps the scheduler from putting all these replicas on one of two nodes. */
function isKeptApart({ metadata, spec }: Pod, replicas: number): boolean {
  const rules: { labelSelector?: LabelSelector; topologyKey: string; maxSkew?: number }[] = [
    ...(spec.affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(spec.topologySpreadConstraints ?? []).filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule'),
  ];
  return rules.some(
    ({ labelSelector, topologyKey, maxSkew = 1 }) =>
      topologyKey === 'kubernetes.io/hostname' &&
      maxSkew < replicas &&
      labelSelector &&
      matches(labelSelector, metadata.labels),
  );
}

/** Asserts that one of the pods outlives either of two nodes, and that the others can be replaced beside it. */
export function survivesNodeLoss(name: string, pods: readonly Pod[]): void {
  const ready = pods.filter(isReady);
  const nodes = [...new Set(ready.map(({ spec }) => spec.nodeName))];
  must(nodes.length > 0, `No pod of ${name} is ready.`);
  must(nodes.length > 1, `Losing ${nodes[0]} takes ${name} down: it has no ready pod on another node.`);
  must(
    ready.every(({ spec }) => Number.isFinite(secondsOnNode(spec.tolerations, unreachable))),
    `Losing a node leaves ${name} stuck: its pods tolerate an unreachable node for ever.`,
  );
  must(
    !ready.some((pod) => needsSecondNode(pod, ready.length)),
    `Losing a node leaves ${name} stuck: a placement rule keeps the replacement off the remaining node.`,
  );
  must(
    ready.every((pod) => isKeptApart(pod, ready.length)),
    `Losing a node can take ${name} down: its pods are apart now, but no required rule keeps them so.`,
  );
}

/** Asserts that a rollout keeps an old pod until a new one is ready. */
export function survivesRollout(deployment: Deployment): void {
  must(
    isRollingUpdate(deployment) && maxUnavailable(deployment) < wantedReplicas(deployment),
    `A rollout takes ${deployment.metadata.name} down: its strategy can stop all old pods at once.`,
  );
  must(
    deployment.spec.template.spec?.containers.some(
      ({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe,
    ),
    `A rollout can take ${deployment.metadata.name} down: without a probe, a new pod is ready before it serves.`,
  );
}

/** Asserts that one budget limits the evictions of a Deployment's pods, but allows one. Call it while all are ready. */
export async function survivesDrain(look: Look, { metadata, spec }: Deployment): Promise<void> {
  const budgets = (await all(look, 'PodDisruptionBudget')).filter(
    (budget) => budget.spec?.selector && matches(budget.spec.selector, spec.template.metadata?.labels),
  );
  must(
    budgets.length > 0,
    `An upgrade of the nodes takes ${metadata.name} down: the first drain brings its pods together, and no budget protects them from the second.`,
  );
  must(budgets.length <= 1, `A drain never finishes: several budgets select the pods of ${metadata.name}.`);
  for (const budget of budgets)
    must(
      budget.status?.disruptionsAllowed,
      `A drain never finishes: the budget ${budget.metadata.name} lets no pod of ${metadata.name} be evicted.`,
    );
  must(
    budgets.every(({ status }) => status?.desiredHealthy),
    `An upgrade of the nodes takes ${metadata.name} down: its budget lets all its pods be evicted at once.`,
  );
}
