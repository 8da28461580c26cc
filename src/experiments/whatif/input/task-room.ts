// Whether tasks that cannot be simulated could take the room on the nodes that the tested pods need.

import type { PriorityClass } from '../../../kubernetes/api/generated/types.ts';
import { podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { ScenarioNode } from '../scenario.ts';
import { expectedPod } from './expected-pod.ts';
import { jobSpecOf, ofKind, podCountOf, templateOf } from './workloads.ts';

const resources = ['cpu', 'memoryBytes', 'pods'] as const;

export function parallelismOf(task: KubeObject): number {
  const { parallelism = 1, completions = parallelism } = jobSpecOf(task) ?? {};
  return Math.min(parallelism, completions);
}

function priorityClassOf(object: KubeObject, objects: readonly KubeObject[]): PriorityClass | undefined {
  const { priorityClassName } = templateOf(object).spec;
  return ofKind<PriorityClass>(objects, 'PriorityClass').find(({ metadata, globalDefault }) =>
    priorityClassName ? metadata.name === priorityClassName : globalDefault,
  );
}

/** Whether the pods of every workload can preempt the task's. A class that is not in the input may be any. */
export function isPreemptible(task: KubeObject, workloads: readonly KubeObject[], objects: readonly KubeObject[]) {
  const own = priorityClassOf(task, objects);
  if (!own && templateOf(task).spec.priorityClassName) return false;
  return workloads.every((workload) => {
    const { value = 0, preemptionPolicy } = priorityClassOf(workload, objects) ?? {};
    return value > (own?.value ?? 0) && preemptionPolicy !== 'Never';
  });
}

function requestsOf(object: KubeObject, objects: readonly KubeObject[]): ScenarioNode['allocatable'] {
  const requests = podRequests(expectedPod(object, objects));
  return { cpu: (requests.get('cpu') ?? 0) / 1000, memoryBytes: requests.get('memory') ?? 0, pods: 1 };
}

/**
 * Those of the tasks that request something of which a node may then have too little for the workloads. Each node gets
 * an even share of all pods while another node is missing, and one more pod of each workload for a rollout.
 */
export function crowdingTasks(
  tasks: readonly KubeObject[],
  workloads: readonly KubeObject[],
  { objects, nodes }: { objects: readonly KubeObject[]; nodes: readonly ScenarioNode[] },
): KubeObject[] {
  const shareOf = (pods: number) => Math.ceil(pods / Math.max(1, nodes.length - 1));
  const rivals = tasks
    .filter((task) => !isPreemptible(task, workloads, objects))
    .map((task) => ({ task, pods: shareOf(parallelismOf(task)), requests: requestsOf(task, objects) }));
  if (rivals.length === 0) return [];
  const tested = workloads.map((workload) => ({
    pods: shareOf(podCountOf(workload, 1)) + 1,
    requests: requestsOf(workload, objects),
  }));

  const crowding = nodes.flatMap(({ allocatable }) => {
    const fitting = rivals.filter(({ requests }) => resources.every((each) => requests[each] <= allocatable[each]));
    const scarce = resources.filter((resource) => {
      const demand = [...tested, ...fitting].reduce((sum, { pods, requests }) => sum + pods * requests[resource], 0);
      return demand > allocatable[resource] && tested.some(({ requests }) => requests[resource] > 0);
    });
    return fitting.filter(({ pods, requests }) => scarce.some((resource) => pods * requests[resource] > 0));
  });
  return [...new Set(crowding.map(({ task }) => task))];
}
