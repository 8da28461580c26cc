// The words for a cause: its field, what happened, and the change that would help.

import { formatList, sentence } from '../../explain/explanation.ts';
import type { Cause, FailureDomain, SchedulingRule, SpreadingFlaw } from '../causes/cause.ts';
import { objectText } from './names.ts';

export interface CauseWords {
  explanation: string;
  advice: string;
}

type CauseOf<Type extends Cause['type']> = Extract<Cause, { type: Type }>;

const words = (explanation: string, advice: string): CauseWords => ({ explanation, advice });

const maxValueLength = 60;

/** "Deployment web, spec.replicas: 1". Only the object, if none of its fields decided the outcome. */
export function fieldText({ object, field, value }: Cause): string {
  if (field === undefined) return objectText(object);
  if (value === undefined) return `${objectText(object)}, ${field}: not set`;
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  // A whole affinity rule would bury the sentence that explains it.
  return text.length > maxValueLength ? `${objectText(object)}, ${field}` : `${objectText(object)}, ${field}: ${text}`;
}

/** What happened, and what would help. */
export function causeText(cause: Cause): string {
  const { explanation, advice } = causeWords(cause);
  return `${explanation} ${advice}`;
}

const places: Record<FailureDomain, string> = {
  node: 'on one node',
  nodes: 'on the affected nodes',
  rack: 'in one rack',
  zone: 'in one zone',
};

const topologyKeys: Record<FailureDomain, string> = {
  node: 'the topologyKey kubernetes.io/hostname',
  nodes: 'the topologyKey kubernetes.io/hostname',
  rack: 'a topologyKey whose node label differs between racks',
  zone: 'the topologyKey topology.kubernetes.io/zone',
};

function notSpreadWords(domain: FailureDomain, flaw: SpreadingFlaw): CauseWords {
  const together = `All replicas were ${places[domain]}`;
  const addConstraint = `Add a topology spread constraint with ${topologyKeys[domain]}.`;
  switch (flaw) {
    case 'missing':
      return words(`${together}, and no rule requires the scheduler to spread them.`, addConstraint);
    case 'preferred':
      return words(
        `${together}, because this rule is only a preference.`,
        'Require it, with whenUnsatisfiable: DoNotSchedule or a required podAntiAffinity.',
      );
    case 'selectsOtherPods':
      return words(
        `${together}, because this selector does not match the workload's own pods.`,
        "Make it match the pod template's labels.",
      );
    case 'otherTopology':
      return words(`${together}, which spreading by this label allows.`, addConstraint);
    case 'allowsSkew':
      return words(`${together}, which this maxSkew allows.`, 'Lower maxSkew to 1.');
    case 'appliedEarlier':
      return words(
        `${together}. The scheduler applies this rule only when it places a pod, and never moves one.`,
        'Restart the rollout while all nodes are available. With matchLabelKeys: [pod-template-hash], old pods do not count.',
      );
  }
}

const schedulingWords: Record<SchedulingRule, CauseWords> = {
  requests: words(
    'A new pod fitted on no node, because too little of this resource was unreserved.',
    'Lower the request, or add a node.',
  ),
  podCount: words('A new pod fitted on no node, because they run as many pods as they may.', 'Add a node.'),
  podAntiAffinity: words(
    'A new pod fitted on no node, because this rule keeps it away from the pods on the available ones.',
    'Use a topology spread constraint or preferred anti-affinity instead, or add a node.',
  ),
  podAffinity: words(
    'A new pod fitted on no node, because none that was available had a pod that this rule requires.',
    'Make the affinity preferred instead of required.',
  ),
  topologySpread: words(
    'A new pod fitted on no node, because those that could take it would violate this constraint.',
    'Set whenUnsatisfiable: ScheduleAnyway, or make room in the domain with the fewest pods.',
  ),
  nodeTaintsPolicy: words(
    'A new pod fitted on no node, because this constraint keeps a share of the pods for a lost, cordoned or tainted node.',
    'Set nodeTaintsPolicy: Honor, so that such a node does not count.',
  ),
  topologyKey: words(
    'A new pod fitted on no node, because the available ones lack this label.',
    'Label the nodes, or spread by kubernetes.io/hostname.',
  ),
  minDomains: words(
    'A new pod fitted on no node, because fewer domains than this were available.',
    'Lower minDomains, or add a node in another domain.',
  ),
  nodeAffinity: words(
    'A new pod fitted on no node, because no available one matches this field.',
    'Let it match more nodes, or remove it.',
  ),
  taint: words(
    'A new pod fitted on no node, because the available ones have a taint that it does not tolerate.',
    'Add a toleration, or add a node without the taint.',
  ),
  hostPort: words(
    'A new pod fitted on no node, because its host port was in use on the available ones.',
    'Expose the pod through a Service instead of a port of the node, or add a node.',
  ),
};

const replicationCaveat =
  'Kubernetes does not copy data between pods, so more replicas help only if the application itself replicates its data.';

const ownVolumesAdvice =
  'If the application itself replicates its data, give each replica its own volume with a StatefulSet. If its replicas can share files, use ReadWriteMany.';

/** For advice that involves more replicas. */
const withCaveat = (advice: string, keepsData = false) => (keepsData ? `${advice} ${replicationCaveat}` : advice);

function singleReplicaWords({ object, keepsData, hasSingleNodeVolume }: CauseOf<'singleReplica'>): CauseWords {
  const advice = keepsData
    ? `${replicationCaveat} If it does, run at least 2, on different nodes.`
    : 'Run at least 2 replicas, on different nodes.';
  if (object.kind === 'StatefulSet') {
    return words('There is one replica, and a StatefulSet removes a pod before it creates the replacement.', advice);
  }
  return words(
    'There is one replica, so nothing serves until a replacement is ready.',
    hasSingleNodeVolume ? `${advice} They need a volume each, as in a StatefulSet, or a ReadWriteMany volume.` : advice,
  );
}

function publishesAllWords({ isForPeers, clientService }: CauseOf<'publishNotReadyAddresses'>): CauseWords {
  if (!isForPeers) {
    return words(
      'This sends traffic to pods that are not ready, including those that are starting or dead.',
      'Unless clients must reach such pods, remove it. Peer discovery needs it only on a headless Service.',
    );
  }
  return words(
    'This keeps pods listed while they are starting or dead, which counts as dead traffic but is what peer discovery needs.',
    clientService
      ? `Keep it, and let clients use ${objectText(clientService)}.`
      : 'Keep it for the peers. Clients should use a Service without it.',
  );
}

function maxUnavailableWords(kind: string): CauseWords {
  if (kind === 'StatefulSet') {
    return words(
      'This lets a rolling update stop several pods at once. Kubernetes v1.36 does so only with the feature gate MaxUnavailableStatefulSet.',
      'Remove it, so that one pod is replaced at a time.',
    );
  }
  return words(
    'This lets a rolling update stop old pods before new ones are ready.',
    'Set maxUnavailable to 0, and maxSurge to at least 1.',
  );
}

function lostVolumeWords(isPodGone: boolean): CauseWords {
  const delay = isPodGone
    ? 'It is detached from the lost node only 6 minutes after the old pod is deleted.'
    : 'The old pod stays Terminating on the lost node and never releases it, so the replacement cannot start.';
  return words(
    `Only one node can use this volume at a time. ${delay}`,
    'Use ReadWriteMany storage. Otherwise an administrator must give the Node the taint node.kubernetes.io/out-of-service.',
  );
}

export function causeWords(cause: Cause): CauseWords {
  switch (cause.type) {
    case 'singleReplica':
      return singleReplicaWords(cause);
    case 'tooFewReplicas':
      return words(
        'All replicas were disrupted at the same time.',
        withCaveat('Run more replicas, on different nodes.', cause.keepsData),
      );
    case 'fewNodes':
      return words(
        'A DaemonSet runs one pod on each matching node, and no other one was left.',
        'Add a matching node.',
      );
    case 'barePod':
      return words('No controller owns this pod, so nothing replaces it.', 'Run it in a Deployment.');
    case 'notSpread':
      return notSpreadWords(cause.domain, cause.flaw);
    case 'confinedToNodes':
      return words('This field allows the pods only on the affected nodes.', 'Let it match more nodes, or remove it.');
    case 'drawnTogether':
      return words(
        'This affinity drew all replicas to the same place, so they were lost together.',
        'Remove it, or spread the pods that it follows.',
      );
    case 'sharedVolume':
      return words(
        'All replicas mount this volume, which only one node can use at a time, so they were lost together.',
        ownVolumesAdvice,
      );
    case 'preempted':
      return words(
        `The scheduler preempted a pod to make room for ${cause.by ? objectText(cause.by) : 'a pod'}, which has a higher priority.`,
        'Raise its priority, lower the requests, or add a node.',
      );
    case 'recreate':
      return words(
        'Recreate stops all old pods before it starts a new one.',
        cause.hasSingleNodeVolume
          ? 'RollingUpdate would avoid that, but only with a volume that two nodes can mount at once (ReadWriteMany).'
          : 'Use RollingUpdate.',
      );
    case 'maxUnavailable':
      return maxUnavailableWords(cause.object.kind);
    case 'rolloutDeadlock':
      return words(
        'The new pod cannot start while the old ones run, and this value lets no old pod stop first.',
        withCaveat(
          'Make room for one more pod or, with at least 2 replicas, set maxUnavailable to 1 and maxSurge to 0.',
          cause.keepsData,
        ),
      );
    case 'noReadinessProbe':
      return words(
        'Without a readiness probe, a new pod counts as ready before it serves. It gets traffic, and a rollout moves on.',
        'Add a readinessProbe.',
      );
    case 'livenessKills':
      return words(
        'This probe fails while the container is still starting, so the kubelet restarts it again and again.',
        cause.field?.endsWith('startupProbe')
          ? 'Raise its failureThreshold, so that it allows for the start-up time.'
          : 'Add a startupProbe that allows for the start-up time.',
      );
    case 'lateProbe':
      return words(
        'The new pod could serve long before this probe let it become ready.',
        'Lower the value, so that it is probed sooner.',
      );
    case 'slowTermination':
      return words(
        'The replacement had to wait while the old pod, which no longer served, took its time to exit.',
        'Make the program exit on SIGTERM, or shorten the grace period.',
      );
    case 'noBudget':
      return words(
        'No PodDisruptionBudget covers the pods, so the drain evicted all of them at once.',
        'Add one with maxUnavailable: 1.',
      );
    case 'budgetSelectsNothing':
      return words(
        'This selector matches no pod, so the budget did not keep the drain from evicting all replicas at once.',
        "Make it match the pod template's labels.",
      );
    case 'budgetTooLoose':
      return words('This budget allowed the drain to evict all replicas at once.', 'Use maxUnavailable: 1.');
    case 'budgetBlocks':
      return words(
        'This budget allows no eviction even when every pod is healthy, so the drain never finishes.',
        withCaveat('Use maxUnavailable: 1, with at least 2 replicas.', cause.keepsData),
      );
    case 'budgetOnBarePod':
      return words(
        cause.needsController
          ? "This limit is relative to a controller's replicas. Bare pods have no controller, so it allows no eviction, and the drain never finishes."
          : 'This budget needs the pod, and nothing creates another bare pod to take its place, so the drain never finishes.',
        'Run the pods in a Deployment with at least 2 replicas, and use maxUnavailable: 1. For bare pods, only a minAvailable below their number allows an eviction.',
      );
    case 'budgetAwaitsPods':
      return words(
        'This budget allows the next eviction only when more pods are ready. They never were, so the drain never finishes.',
        'Fix what keeps the other pods from becoming ready, or relax the budget.',
      );
    case 'overlappingBudgets':
      return words(
        `The same pod is also selected by ${formatList(cause.others)}, and the API server never evicts a pod that has several budgets.`,
        'Keep one budget for each pod.',
      );
    case 'evictionDelay':
      return words(
        `A pod on an unreachable node is evicted, and so replaced, only after its tolerationSeconds: ${cause.seconds} s${cause.isDefault ? ' by default' : ''}.`,
        'To replace it sooner, tolerate node.kubernetes.io/unreachable for fewer seconds.',
      );
    case 'neverEvicted':
      return words(
        'This toleration has no tolerationSeconds, so a pod on an unreachable node is never evicted or replaced.',
        'Limit it to the taints that it is meant for, or set tolerationSeconds.',
      );
    case 'statefulPodOnLostNode':
      return words(
        'By design, a StatefulSet does not replace a pod on an unreachable node, because the pod might still be running.',
        'An administrator confirms that the machine is off, then deletes the Node or gives it the taint node.kubernetes.io/out-of-service. ' +
          'If that is your plan, pass --accept=statefulset/NAME to whatif: its Services are still judged. ' +
          'A Deployment is an alternative only if the pods need neither a stable identity nor a volume each.',
      );
    case 'orderedReady':
      return words(
        'With OrderedReady, a StatefulSet creates no pod while one with a lower ordinal is not ready.',
        'If the pods can start in any order, create the StatefulSet again with Parallel.',
      );
    case 'volumeOnLostNode':
      return lostVolumeWords(cause.isPodGone);
    case 'volumeHeldByOldPod':
      return words(
        `The new pod waits for PersistentVolumeClaim ${cause.claim}, which the old pod holds until the new one is ready.`,
        'Use the strategy Recreate, at the cost of a short outage, or ReadWriteMany storage.',
      );
    case 'volumeHeldByOtherPod':
      return words('A pod waits for this volume, which another pod holds and cannot share with it.', ownVolumesAdvice);
    case 'volumeNodeAffinity':
      return words(
        "The volume's node affinity matches no available node, so its pod cannot move.",
        'Use storage that other nodes can attach.',
      );
    case 'unboundClaim':
      return words(
        'No volume could be bound to this claim, so its pod cannot be scheduled.',
        'Name a StorageClass that can provision it, or add a matching PersistentVolume.',
      );
    case 'unschedulable':
      return schedulingWords[cause.rule];
    case 'rejectedByPlugin':
      return words(
        `A new pod fitted on no node: the scheduler's plugin ${cause.plugin} rejected the available ones.`,
        "Replay the cell in the page, and read the pod's FailedScheduling Event.",
      );
    case 'noNodeLeft':
      return words('No node was left for a new pod: all were lost or cordoned.', 'Add a node.');
    case 'quota':
      return words(
        `This quota leaves no room for another pod of ${objectText(cause.workload)}. A pod counts until it has terminated.`,
        'Raise it by what one more pod needs.',
      );
    case 'podsRejected':
      return words(
        `The API server rejected a new pod: ${sentence(cause.message)}`,
        'Change the pod template to comply.',
      );
    case 'quorumLost':
      return words(
        'etcd lost its quorum with these nodes, so no pod is replaced and no endpoint is removed.',
        'Run three control plane nodes, in different failure domains.',
      );
    case 'controlPlaneDown':
      return words(
        'No pod is replaced, and no endpoint is removed, while the control plane is down.',
        'No field of the application changes this.',
      );
    case 'serviceSelector':
      return words('This selector matches no pod.', "Make it match the pod template's labels.");
    case 'narrowSelector':
      return words(
        "This selector matches only some of the workload's pods, and none of those worked.",
        'If the Service is meant to follow one pod, pass --accept=service/NAME to whatif. Otherwise select all replicas.',
      );
    case 'scaledToZero':
      return words(
        'The workload is scaled to 0, so the Service has no endpoints.',
        'Scale it up, or leave the Service out of the input.',
      );
    case 'targetPort':
      return words(
        'The selected pods have no container port of this name, so the port has no endpoints.',
        "Name the container's port accordingly, or use its number.",
      );
    case 'publishNotReadyAddresses':
      return publishesAllWords(cause);
    case 'localTrafficPolicy':
      return words(
        "With Local, a node sends traffic only to its own pods, and drops it while it has none, although other nodes' pods work.",
        'Use Cluster, or keep a working pod on every node.',
      );
    case 'nodeFailureDetection':
      return words(
        "A lost node's pods stay endpoints until its heartbeats time out and it is marked NotReady. The cluster's --node-monitor-grace-period sets that time.",
        'More replicas do not shorten it, so clients need timeouts and retries.',
      );
    case 'unknown':
      return words(
        'The experiment did not show which field decided this.',
        "Replay the cell in the page, and read the pods' Events.",
      );
  }
}
