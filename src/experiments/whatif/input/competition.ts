// The ways in which the pods of different workloads compete for nodes.

import type { LabelSelector } from '../../../kubernetes/api/generated/types.ts';
import { podRequests } from '../../../kubernetes/scheduler/cache/resources.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type Scenario } from '../scenario.ts';
import { expectedPod } from './expected-pod.ts';
import { allContainers, jobSpecOf, objectKey, podCountOf, templateOf } from './workloads.ts';

/** Whether every node could hold all pods, even while a rollout doubles them. */
export function hasAmpleRoom(scenario: Scenario): boolean {
  const { nodes, workloads, tasks = [] } = scenario;
  const counts = [
    ...workloads.map((workload) => {
      const object = scenario.objects.find((each) => objectKey(each) === keyOf(workload))!;
      return { object, count: 2 * (workload.autoscaling?.highest ?? podCountOf(object, 1)) };
    }),
    ...tasks.map(({ object }) => ({ object, count: jobSpecOf(object)?.parallelism ?? 1 })),
  ];
  const total = (amountOf: (requests: Map<string, number>) => number) =>
    counts.reduce(
      (sum, { object, count }) => sum + count * amountOf(podRequests(expectedPod(object, scenario.objects))),
      0,
    );
  const pods = total(() => 1);
  const cpu = total((requests) => requests.get('cpu') ?? 0) / 1000;
  const memoryBytes = total((requests) => requests.get('memory') ?? 0);
  return nodes.every(
    ({ allocatable: room }) => pods <= room.pods && cpu <= room.cpu && memoryBytes <= room.memoryBytes,
  );
}

/** Those of its affinity, anti-affinity and spread constraints. */
export function placementSelectors(workload: KubeObject): LabelSelector[] {
  const { affinity, topologySpreadConstraints = [] } = templateOf(workload).spec;
  const terms = [affinity?.podAffinity, affinity?.podAntiAffinity].flatMap((rules) => [
    ...(rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(rules?.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
  return [...terms, ...topologySpreadConstraints].flatMap(({ labelSelector }) => labelSelector ?? []);
}

export function usesHostPorts(workload: KubeObject): boolean {
  const { spec } = templateOf(workload);
  return spec.hostNetwork || allContainers(spec).some(({ ports }) => ports?.some(({ hostPort }) => hostPort));
}
