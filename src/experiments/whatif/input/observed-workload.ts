// What the pods of a workload in the learner's cluster tell: where they run, how long they take to start, and whether
// they fail for a reason that simulated containers would hide.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { byRevision } from '../../../kubernetes/api/helpers/deployment-revision.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { withoutServerFields } from '../../../tools/kubectl/export/objects.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type NotModelledReason } from '../scenario.ts';
import { webhookKinds } from './admission-webhooks.ts';
import type { WorkloadFacts } from './build-scenario.ts';
import { conditionTime, hasRestarted, observeTiming } from './observed-timing.ts';
import { finalizerOf } from './pod-support.ts';
import type { ClusterContents } from './read-cluster.ts';
import { hasKind, objectKey, ofKind, podCountOf } from './workloads.ts';

/** For this long after its scheduling, a pod that shows no error is taken to be starting. */
const startingMs = 60_000;
const startingReasons = ['ContainerCreating', 'PodInitializing'];

/** Returns a test for the pods that have the workload's current template. */
function currentRevisionTest(workload: KubeObject, objects: readonly KubeObject[]): (pod: Pod) => boolean {
  if (workload.kind === 'StatefulSet') {
    const revision = workload.status?.['updateRevision'];
    return ({ metadata }) => metadata.labels?.['controller-revision-hash'] === revision;
  }
  if (workload.kind !== 'Deployment') return () => true;
  const isOwnedBy = (
    owner: KubeObject | undefined,
    { ownerReferences = [] }: Pick<KubeObject['metadata'], 'ownerReferences'>,
  ) => ownerReferences.some(({ uid }) => uid === owner?.metadata.uid);
  const newest = ofKind(objects, 'ReplicaSet')
    .filter(({ metadata }) => isOwnedBy(workload, metadata))
    .sort(byRevision)
    .at(-1);
  return ({ metadata }) => isOwnedBy(newest, metadata);
}

/** The first reason that is an error, or else the first one. */
function containerReason({ status }: Pod): string | undefined {
  const reasons = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
    .map(({ state }) => state?.waiting?.reason ?? (state?.terminated?.exitCode ? state.terminated.reason : undefined))
    .filter((reason) => reason !== undefined);
  return reasons.find((reason) => !startingReasons.includes(reason)) ?? reasons[0];
}

const showsNoError = (pod: Pod): boolean =>
  !hasRestarted(pod) && startingReasons.includes(containerReason(pod) ?? 'ContainerCreating');

const claimsOf = ({ spec }: Pod): string[] =>
  (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);

/** The simulation also has a pod wait for a volume that a pod on another node uses. */
function waitsForVolume(pod: Pod, { runningPods }: ClusterContents): boolean {
  if (!startingReasons.includes(containerReason(pod) ?? '')) return false;
  return runningPods.some(
    ({ pod: other }) =>
      isReady(other) &&
      other.metadata.namespace === pod.metadata.namespace &&
      other.spec.nodeName !== pod.spec.nodeName &&
      claimsOf(other).some((claim) => claimsOf(pod).includes(claim)),
  );
}

/** What decides whether a scheduled pod becomes Ready. `kubectl rollout restart` changes none of it. */
function programOf(pod: Pod) {
  const { spec } = withoutServerFields({ ...pod, kind: 'Pod' } as unknown as KubeObject) as unknown as Pod;
  const { initContainers, containers, securityContext, serviceAccountName } = spec;
  // Each pod of a StatefulSet has its own PVCs.
  const volumes = spec.volumes?.filter(({ persistentVolumeClaim }) => !persistentVolumeClaim);
  return { initContainers, containers, volumes, securityContext, serviceAccountName };
}

function notReady(pod: Pod): NotModelledReason {
  const reason = containerReason(pod);
  return { type: 'notReady', pod: pod.metadata.name, ...(reason && { reason }) };
}

/** The simulation repeats a rejection by a quota, Pod Security or a policy, but not a webhook's decision. */
function mayBeRejected(workload: KubeObject, { objects }: ClusterContents): boolean {
  return podCountOf(workload, 0) > 0 && objects.some((object) => hasKind(object, ...webhookKinds));
}

/**
 * A StatefulSet's nodes are in the order of the ordinals, up to the first pod that has none. The others start with those
 * of the ready pods, which are then bound first, and so keep a volume that other nodes wait for.
 */
function placementOf(workload: KubeObject, pods: readonly Pod[], nodeCount: number): string[] {
  const count = podCountOf(workload, nodeCount);
  const nodeOf = ({ spec }: Pod) => spec.nodeName ?? '';
  if (workload.kind !== 'StatefulSet') {
    const placed = pods.slice(0, count);
    const waiting = placed.filter((pod) => !isReady(pod));
    return [...placed.filter(isReady).map(nodeOf).sort(), ...waiting.map(nodeOf).sort()];
  }
  const first = Number(at(workload, 'spec', 'ordinals', 'start') ?? 0);
  const nodes: string[] = [];
  while (nodes.length < count) {
    const pod = pods.find(({ metadata }) => metadata.name === `${workload.metadata.name}-${first + nodes.length}`);
    if (!pod) break;
    nodes.push(nodeOf(pod));
  }
  return nodes;
}

/** `workload` has its status. Without `now`, no pod counts as still starting. */
export function observeWorkload(workload: KubeObject, cluster: ClusterContents, now?: number): WorkloadFacts {
  const key = objectKey(workload);
  const pods = cluster.runningPods.filter(({ owner }) => keyOf(owner) === key).map(({ pod }) => pod);
  if (pods.length === 0 && workload.kind === 'Pod') return { obstacle: notReady(workload as unknown as Pod) };
  if (pods.length === 0) return mayBeRejected(workload, cluster) ? { obstacle: { type: 'notReady' } } : {};

  // A controller usually adds its finalizer to the pods, not to their template.
  const finalizer = pods.map(finalizerOf).find(Boolean);
  if (finalizer) return { obstacle: finalizer };

  const isCurrent = currentRevisionTest(workload, cluster.objects);
  const placed = pods.filter(({ spec }) => cluster.nodes.some(({ name }) => name === spec.nodeName));
  const current = placed.filter(isCurrent);
  const isStarting = (pod: Pod) =>
    now !== undefined && now - conditionTime(pod, 'PodScheduled') < startingMs && showsNoError(pod);
  const older = placed.filter((pod) => !isCurrent(pod));
  // Until a pod with the current template is Ready, nothing says that it fixes the failure of an older one.
  const unready = (current.some(isReady) ? current : [...current, ...older]).filter((pod) => !isReady(pod));
  const waiting = unready.filter((pod) => !isCurrent(pod) || !waitsForVolume(pod, cluster));
  const failing = waiting.find((pod) => !isStarting(pod));
  const hasReadyTwin = (pod: Pod) =>
    older.some((other) => isReady(other) && deepEqual(programOf(other), programOf(pod)));
  const untried = current.some(isReady) ? [] : waiting.filter((pod) => isStarting(pod) && !hasReadyTwin(pod));
  // New pods that are starting may be the fix for an older pod.
  const isBeingReplaced = failing !== undefined && !isCurrent(failing) && untried.length > 0;
  if (failing && !isBeingReplaced) return { obstacle: notReady(failing) };
  if (untried.length > 0) return { obstacle: { type: 'stillStarting' } };

  // During a rollout there are more pods than replicas, and those that serve count.
  const readyFirst = [...current, ...older].sort((a, b) => Number(isReady(b)) - Number(isReady(a)));
  return {
    observed: observeTiming(current.some(isReady) ? current : older, cluster.probeFailures),
    placement: placementOf(workload, readyFirst, cluster.nodes.length),
    isRollingOut: !pods.every(isCurrent),
  };
}
