// Decides which HorizontalPodAutoscalers are simulated, and how many replicas their targets get.

import type { ResourceQuota, V2HorizontalPodAutoscaler } from '../../../kubernetes/api/generated/types.ts';
import { groupVersion, type KubeObject } from '../../../tools/kubectl/object.ts';
import type { Assumption, Autoscaling, BoundsConflict, NotModelled } from '../scenario.ts';
import type { ScenarioInput } from './build-scenario.ts';
import { expectedPod } from './expected-pod.ts';
import { expectedRoomIn, maxReplicasForQuota } from './quota-room.ts';
import type { Tested, Treatment } from './treatment.ts';
import { hasKind, nameOf, ofKind, podCountOf } from './workloads.ts';

type Spec = V2HorizontalPodAutoscaler['spec'];

/** The most pods that scaling up adds to one workload, unless there are so many nodes that it takes more to fill them. */
const maxAddedPods = 20;
/** The pods that the autoscaled workloads share at their common peak. Each gets at least one. */
const peakPods = 30;

const specOf = (autoscaler: KubeObject) => autoscaler.spec as unknown as Spec;

export function isTargetOf(autoscaler: KubeObject, object: KubeObject): boolean {
  const { apiVersion = '', kind, name } = specOf(autoscaler).scaleTargetRef;
  return (
    object.kind === kind &&
    object.metadata.name === name &&
    object.metadata.namespace === autoscaler.metadata.namespace &&
    groupVersion(object.apiVersion).group === groupVersion(apiVersion).group &&
    !hasKind(object, 'DaemonSet', 'Pod')
  );
}

export function withinBounds(autoscaler: KubeObject, replicas: number): number {
  const { minReplicas = 1, maxReplicas } = specOf(autoscaler);
  return Math.min(Math.max(replicas, minReplicas, 1), maxReplicas);
}

/** For an autoscaler without a target: a workload that has the default replicas, and a similar name or no rival. */
function intendedTarget(autoscaler: KubeObject, { source, objects, workloads }: Tested): KubeObject | undefined {
  const { name } = specOf(autoscaler).scaleTargetRef;
  const near = workloads.filter(
    (each) => each.metadata.namespace === autoscaler.metadata.namespace && !hasKind(each, 'DaemonSet', 'Pod'),
  );
  const hasDefault = (each: KubeObject) =>
    source === 'cluster' ? podCountOf(each, 0) === 1 : each.spec?.['replicas'] === undefined;
  const autoscalers = ofKind(objects, 'HorizontalPodAutoscaler');
  const unscaled = near.filter((each) => hasDefault(each) && !autoscalers.some((other) => isTargetOf(other, each)));
  const named = (wanted: string | undefined) => unscaled.find(({ metadata }) => metadata.name === wanted);
  const similar = unscaled.filter(({ metadata: { name: own = '' } }) => own.includes(name) || name.includes(own));
  const isClear = similar.length === 1 || near.length === 1;
  return named(name) ?? named(autoscaler.metadata.name) ?? (isClear ? (similar[0] ?? unscaled[0]) : undefined);
}

export function treatAutoscaler(autoscaler: KubeObject, tested: Tested): Treatment {
  const isTarget = (object: KubeObject) => isTargetOf(autoscaler, object);
  if (tested.workloads.some(isTarget)) return 'create';
  if (tested.objects.some(isTarget)) return { reason: { type: 'autoscaler' }, blocksVerdict: false };
  const { kind, name } = specOf(autoscaler).scaleTargetRef;
  const missingTarget = { kind, namespace: autoscaler.metadata.namespace, name };
  const intended = intendedTarget(autoscaler, tested);
  return {
    reason: { type: 'autoscaler', missingTarget, ...(intended && { intended: nameOf(intended) }) },
    blocksVerdict: intended !== undefined,
  };
}

/** The resources whose utilization the autoscaler follows, in one container or in all. The default is the CPU. */
function utilizationsOf(autoscaler: KubeObject): { name: string; container?: string }[] {
  const { metrics = [] } = specOf(autoscaler);
  if (metrics.length === 0) return [{ name: 'cpu' }];
  return metrics
    .flatMap(({ resource, containerResource }) => resource ?? containerResource ?? [])
    .filter(({ target }) => target.averageUtilization !== undefined);
}

function missingRequests(workload: KubeObject, autoscaler: KubeObject, objects: readonly KubeObject[]): Assumption[] {
  const { spec } = expectedPod(workload, objects);
  return utilizationsOf(autoscaler).flatMap(({ name: resource, container }): Assumption[] => {
    const lacking = spec.containers.find(({ name, resources }) => {
      const lists = [resources?.requests, spec.resources?.requests];
      return name === (container ?? name) && lists.every((list) => list?.[resource] === undefined);
    });
    return lacking
      ? [{ object: nameOf(workload), type: 'autoscalerLacksRequest', container: lacking.name, resource }]
      : [];
  });
}

/** In files, `spec.replicas` is only the first number, from which the autoscaler scales down while there is no load. */
function setReplicas(workload: KubeObject, autoscalers: readonly KubeObject[], { source }: ScenarioInput): Assumption {
  const wanted = source === 'files' ? 1 : podCountOf(workload, 0);
  const replicas = autoscalers.reduce((count, each) => withinBounds(each, count), wanted);
  workload.spec!['replicas'] = replicas;
  const atMinimum = autoscalers.find((each) => withinBounds(each, 1) === replicas);
  const minimum = atMinimum && { minimumOf: nameOf(atMinimum) };
  return { object: nameOf(workload), type: 'fixedReplicas', replicas, ...minimum };
}

/** The bounds of two autoscalers that no number satisfies, if there are any. */
function conflictOf(autoscalers: readonly KubeObject[]): { conflict: BoundsConflict } | undefined {
  for (const higher of autoscalers) {
    const minReplicas = withinBounds(higher, 1);
    const lower = autoscalers.find((each) => specOf(each).maxReplicas < minReplicas);
    if (!lower) continue;
    const { maxReplicas } = specOf(lower);
    return { conflict: { higher: nameOf(higher), minReplicas, lower: nameOf(lower), maxReplicas } };
  }
  return undefined;
}

function planOf(workload: KubeObject, autoscaler: KubeObject, input: ScenarioInput, targets: number): Autoscaling {
  const { applied } = input.factsOf(workload);
  const { maxReplicas } = specOf(autoscaler);
  // An apply shows its drop only from above the manifest's number.
  const dropsTo = applied?.replicas !== undefined && applied.replicas < maxReplicas ? applied.replicas : 0;
  const base = Math.max(podCountOf(workload, 0), dropsTo);
  const highest = Math.min(maxReplicas, base + Math.max(maxAddedPods, 2 * input.nodes.length));
  const peak = Math.min(highest, base + Math.ceil(peakPods / targets));
  const minReplicas = withinBounds(autoscaler, 1);
  return { autoscaler: nameOf(autoscaler), minReplicas, maxReplicas, highest, peak, ...(applied && { applied }) };
}

/** A quota that would stop the workload before its maximum, but with more pods than can be simulated. */
function untriedQuota(
  workload: KubeObject,
  { autoscaler, highest, maxReplicas }: Autoscaling,
  workloads: readonly KubeObject[],
  { objects, nodes }: ScenarioInput,
): NotModelled[] {
  const mostTried = Math.max(highest, maxReplicasForQuota);
  if (maxReplicas <= mostTried) return [];
  const around = { workloads, objects, nodeCount: nodes.length };
  const [tightest] = ofKind(objects, 'ResourceQuota')
    .filter(({ metadata }) => metadata.namespace === workload.metadata.namespace)
    .map((quota) => ({
      quota: nameOf(quota),
      room: expectedRoomIn(quota as unknown as ResourceQuota, workload, around),
    }))
    .sort((a, b) => a.room - b.room);
  if (!tightest || tightest.room < mostTried || tightest.room >= maxReplicas) return [];
  return [{ object: autoscaler, reason: { type: 'untriedQuota', ...tightest, maxReplicas }, blocksVerdict: true }];
}

/** Sets the replicas of each workload that has an autoscaler, in place. */
export function planAutoscaling(workloads: readonly KubeObject[], input: ScenarioInput) {
  const all = ofKind(input.objects, 'HorizontalPodAutoscaler');
  const autoscalersOf = (workload: KubeObject) => all.filter((each) => isTargetOf(each, workload));
  // An autoscaler is inactive while its target has no replicas.
  const targets = workloads.filter((workload) => autoscalersOf(workload).length > 0 && podCountOf(workload, 0) > 0);
  const plans = new Map<KubeObject, Autoscaling>();
  const assumptions: Assumption[] = [];
  for (const workload of targets) {
    const object = nameOf(workload);
    const autoscalers = autoscalersOf(workload);
    const autoscaler = autoscalers[0]!;
    assumptions.push(setReplicas(workload, autoscalers, input));
    if (autoscalers.length > 1) {
      const names = autoscalers.map((each) => nameOf(each).name);
      assumptions.push({ object, type: 'ambiguousAutoscalers', autoscalers: names, ...conflictOf(autoscalers) });
      continue;
    }
    const plan = planOf(workload, autoscaler, input, targets.length);
    plans.set(workload, plan);
    const { highest, maxReplicas } = plan;
    if (highest < maxReplicas) assumptions.push({ object, type: 'limitedScaling', replicas: highest, maxReplicas });
    if (input.areNodesGenerated) assumptions.push({ object, type: 'nodesAreAdded' });
    assumptions.push(...missingRequests(workload, autoscaler, input.objects));
  }
  const notModelled = [...plans].flatMap(([workload, plan]) => untriedQuota(workload, plan, workloads, input));
  return { plans, assumptions, notModelled };
}
