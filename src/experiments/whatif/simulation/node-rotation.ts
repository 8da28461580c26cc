// Makes successive seeds place a workload on different nodes, wherever the scheduler has a real choice.
//
// Invariant: a pod gets a node that the scheduler could have chosen, at least if other pods had been created later.

import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf } from '../../../kubernetes/client/index.ts';
import type { NodeInfo } from '../../../kubernetes/scheduler/cache/node-info.ts';
import { podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import type { Scored } from '../../../kubernetes/scheduler/framework/framework.ts';
import type { SelectNode } from '../../../kubernetes/scheduler/scheduling/algorithm.ts';
import { isSchedulerConfig } from '../input/scheduler-config.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { workloadOf } from './placement.ts';
import type { World } from './world.ts';

/** Their scores only reflect which pods came to a node earlier. */
const loadPlugins = ['NodeResourcesFit', 'NodeResourcesBalancedAllocation', 'ImageLocality'];

/** Beyond this, ignoring the load would often leave no room for a later pod. If it does, baseline.ts starts again. */
const lightLoad = 0.5;

function staysLightlyLoaded({ requested, allocatable }: NodeInfo, pod: Pod): boolean {
  const requests = podRequests(pod);
  return ['cpu', 'memory'].every((resource) => {
    const total = (requested.get(resource) ?? 0) + (requests.get(resource) ?? 0);
    return total <= lightLoad * (allocatable.get(resource) ?? 0);
  });
}

/** The load of a pod's own replicas is no accident of the order of workloads, so it always counts. */
function hasReplicaOf({ pods }: NodeInfo, { metadata }: Pod): boolean {
  const owner = getControllerOf(metadata)?.uid;
  return owner !== undefined && [...pods.values()].some(({ pod }) => getControllerOf(pod.metadata)?.uid === owner);
}

function highestScoring(nodes: readonly NodeInfo[], scores: readonly number[]): NodeInfo[] {
  const highest = Math.max(...scores);
  return nodes.filter((_, index) => scores[index] === highest);
}

/** The nodes that are best for spreading, affinity and taints, and whose load is no reason to avoid them. */
function bestIgnoringLoad(pod: Pod, { nodes, totals, parts }: Scored): NodeInfo[] {
  const loadScore = (index: number) => loadPlugins.reduce((sum, name) => sum + (parts.get(name)?.[index] ?? 0), 0);
  const scores = totals.map((total, index) => total - loadScore(index));
  return highestScoring(nodes, scores).filter((node) => staysLightlyLoaded(node, pod) && !hasReplicaOf(node, pod));
}

/** Undefined once every node has had its turn. Further seeds find other combinations by the scheduler's own choices. */
export function nodeRotation(world: World, scenario: Scenario, seed: number): SelectNode | undefined {
  const names = scenario.nodes.map(({ name }) => name);
  if (seed > names.length) return undefined;
  // A custom configuration may pack pods on purpose.
  const ignoresLoad = !scenario.objects.some(isSchedulerConfig);

  /** The node names, from the one that the workload has in the learner's cluster. Others start on different nodes. */
  function turnsOf(pod: Pod): string[] {
    const key = keyOf(workloadOf(world, pod));
    const index = scenario.workloads.findIndex((workload) => keyOf(workload) === key);
    const current = scenario.workloads[index]?.placement?.[0];
    const first = current === undefined ? index % names.length : names.indexOf(current);
    return [...names.slice(first), ...names.slice(0, first)];
  }

  return (pod, scored) => {
    const best = highestScoring(scored.nodes, scored.totals);
    const candidates = ignoresLoad ? [...best, ...bestIgnoringLoad(pod, scored)] : best;
    const choices = turnsOf(pod).filter((name) => candidates.some((node) => node.name === name));
    return choices[(seed - 1) % choices.length]!;
  };
}
