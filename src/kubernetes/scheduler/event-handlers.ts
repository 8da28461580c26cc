// Updates the cache and queue from informers, and requeues pods on cluster events. Upstream: eventhandlers.go.

import type { Node, Pod, ResourceV1ResourceClaim } from '../api/generated/types.ts';
import { isPodTerminal } from '../api/helpers/phase.ts';
import {
  csiNodes,
  deviceClasses,
  type InformerFactory,
  type KubernetesObject,
  namespaces,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  resourceClaims,
  resourceSlices,
  storageClasses,
  usedClaim,
} from '../client/index.ts';
import type { SchedulerCache } from './cache/cache.ts';
import type { Nominator } from './framework/nominator.ts';
import type { ClusterEvent } from './framework/types.ts';
import type { SchedulingQueue } from './queue/scheduling-queue.ts';

export function addEventHandlers(
  informers: InformerFactory,
  isOurs: (pod: Pod) => boolean,
  cache: SchedulerCache,
  queue: SchedulingQueue,
  nominator: Nominator,
): void {
  const onPod = (old: Pod | undefined, pod: Pod) => {
    const uid = pod.metadata.uid ?? '';
    if (isPodTerminal(pod)) {
      onPodGone(pod);
      return;
    }
    if (pod.spec.nodeName) {
      nominator.delete(uid);
      queue.delete(uid);
      queue.done(uid);
      const clusterEvent = boundPodEvent(old, pod);
      const requestsChanged = old?.spec.nodeName && requestsOf(old) !== requestsOf(pod);
      cache.setPod(pod);
      if (clusterEvent) queue.happened(clusterEvent);
      if (requestsChanged) queue.happened('pod scale down');
    } else if (isOurs(pod) && !cache.isAssumed(uid)) {
      nominator.follow(old, pod);
      if (pod.metadata.deletionTimestamp) queue.delete(uid);
      else queue.set(pod);
    }
  };
  const onPodGone = (pod: Pod) => {
    const uid = pod.metadata.uid ?? '';
    nominator.delete(uid);
    queue.delete(uid);
    cache.removePod(uid);
    queue.happened('pod delete');
  };
  informers.of(pods).addHandler({
    onAdd: (pod) => onPod(undefined, pod),
    onUpdate: (old, pod) => onPod(old, pod),
    onDelete: onPodGone,
  });
  informers.of(nodes).addHandler({
    onAdd: (node) => {
      cache.setNode(node);
      queue.happened('node add');
    },
    onUpdate: (old, node) => {
      cache.setNode(node);
      for (const event of nodeChanges(old, node)) queue.happened(event);
    },
    onDelete: (node) => cache.removeNode(node.metadata.name),
  });
  // Namespace labels affect the namespaceSelector of affinity terms.
  const onNamespace = () => {
    cache.journal.reset();
    queue.happened('namespace');
  };
  informers.of(namespaces).addHandler({ onAdd: onNamespace, onUpdate: onNamespace });
  const onStorage = () => queue.happened('storage');
  for (const resource of [persistentVolumeClaims, persistentVolumes, storageClasses, csiNodes])
    informers.of<KubernetesObject>(resource).addHandler({ onAdd: onStorage, onUpdate: onStorage });
  const onDevice = () => queue.happened('device');
  for (const resource of [deviceClasses, resourceSlices])
    informers.of<KubernetesObject>(resource).addHandler({ onAdd: onDevice, onUpdate: onDevice });
  informers.of(resourceClaims).addHandler({
    onAdd: (claim) => queue.happened('claim', usersOf(claim)),
    onUpdate(old, claim) {
      // Deallocated devices may help any pod.
      if (old.status?.allocation && !claim.status?.allocation) onDevice();
      else if (JSON.stringify(old.status) !== JSON.stringify(claim.status)) queue.happened('claim', usersOf(claim));
    },
    onDelete: (claim) => claim.status?.allocation && onDevice(),
  });
}

const usersOf =
  ({ metadata }: ResourceV1ResourceClaim) =>
  (pod: Pod): boolean =>
    pod.metadata.namespace === metadata.namespace &&
    (pod.spec.resourceClaims ?? []).some((entry) => usedClaim(pod, entry)?.name === metadata.name);

const labelsOf = (pod: Pod) => JSON.stringify(pod.metadata.labels ?? {});
const requestsOf = (pod: Pod) => JSON.stringify(pod.spec.containers.map((container) => container.resources?.requests));

function boundPodEvent(old: Pod | undefined, pod: Pod): ClusterEvent | undefined {
  if (!old?.spec.nodeName) return 'pod add';
  return labelsOf(old) !== labelsOf(pod) ? 'pod label' : undefined;
}

/** The node changes that may make a pod schedulable. Heartbeats produce no events. */
function nodeChanges(old: Node, node: Node): ClusterEvent[] {
  const changed = (of: (node: Node) => unknown) => JSON.stringify(of(old)) !== JSON.stringify(of(node));
  const events: ClusterEvent[] = [];
  if (changed(({ status }) => status?.allocatable)) events.push('node allocatable');
  if (changed(({ metadata }) => metadata.labels)) events.push('node label');
  if (changed(({ metadata }) => metadata.annotations)) events.push('node annotation');
  if (changed(({ spec }) => spec.taints)) events.push('node taint');
  if (changed(({ spec }) => spec.unschedulable)) events.push('node unschedulable');
  return events;
}
