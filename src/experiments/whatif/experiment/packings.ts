// Plans the worst placements for a disruption of some nodes: each workload has as many pods there as it may.
//
// One simulation packs several workloads, unless they would keep each other off those nodes.

import type { DaemonSet, LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { fitOf } from '../../../kubernetes/controllers/daemonset/daemon-pod.ts';
import { podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { expectedPod } from '../input/expected-pod.ts';
import { asNodeObject } from '../input/nodes.ts';
import { isWorkload, objectKey, podCountOf, templateOf } from '../input/workloads.ts';
import type { Disruption, Packing } from '../report.ts';
import type { Scenario, ScenarioNode } from '../scenario.ts';
import { lostNodesOf } from './losses.ts';

type Amounts = ScenarioNode['allocatable'];

const resources = ['cpu', 'memoryBytes', 'pods'] as const;

const disruptedNodesOf = (disruption: Disruption) =>
  disruption.type === 'drainNode' ? [disruption.node] : lostNodesOf(disruption);

/** Empty if the disruptions take no node away. */
export function packingsOf(scenario: Scenario, disruptions: readonly Disruption[]): Packing[] {
  const names = new Set(disruptions.flatMap(disruptedNodesOf));
  const nodes = scenario.nodes.filter(({ name }) => names.has(name));
  if (nodes.length === 0 || nodes.length === scenario.nodes.length) return [];

  const workloads = scenario.objects.filter(isWorkload);
  const daemons = workloads.filter(({ kind }) => kind === 'DaemonSet');
  const demandsByWorkload = new Map(workloads.map((workload) => [workload, demandOf(workload, nodes, scenario)]));
  const fits = (group: readonly KubeObject[]) => {
    const demands = [...daemons, ...group].map((workload) => demandsByWorkload.get(workload)!);
    const capacities = nodes.map(({ allocatable }) => allocatable);
    return resources.every((resource) => total(demands, resource) <= total(capacities, resource));
  };

  const groups: KubeObject[][] = [];
  for (const workload of workloads) {
    // Some pod of a workload that is too large for the nodes is always elsewhere.
    if (daemons.includes(workload) || !fits([workload])) continue;
    const competes = (other: KubeObject) => avoids(workload, other) || avoids(other, workload);
    const group = groups.find((each) => !each.some(competes) && fits([...each, workload]));
    if (group) group.push(workload);
    else groups.push([workload]);
  }
  return groups.map((group) => ({ nodes: nodes.map(({ name }) => name), workloads: group.map(objectKey) }));
}

/** Rounded to thousandths, because cores are fractions. */
const total = (amounts: readonly Amounts[], resource: keyof Amounts) =>
  Math.round(1000 * amounts.reduce((sum, each) => sum + each[resource], 0));

function demandOf(workload: KubeObject, nodes: readonly ScenarioNode[], { objects }: Scenario): Amounts {
  const runsDaemon = (node: ScenarioNode) =>
    fitOf(workload as unknown as DaemonSet, { ...asNodeObject(node), spec: { taints: node.taints } }).run;
  const pods = workload.kind === 'DaemonSet' ? nodes.filter(runsDaemon).length : podCountOf(workload, 0);
  const requests = podRequests(expectedPod(workload, objects));
  return { pods, cpu: (pods * (requests.get('cpu') ?? 0)) / 1000, memoryBytes: pods * (requests.get('memory') ?? 0) };
}

/** Whether a required rule of one workload counts the pods of the other. */
function avoids(workload: KubeObject, other: KubeObject): boolean {
  const { affinity, topologySpreadConstraints = [] } = templateOf(workload).spec;
  const rules: { labelSelector?: LabelSelector }[] = [
    ...(affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...topologySpreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === 'DoNotSchedule'),
  ];
  return rules.some(({ labelSelector }) => labelSelector && matches(labelSelector, templateOf(other).metadata?.labels));
}
