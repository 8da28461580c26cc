// Diagnoses a workload that lacks its desired replicas, usually because a pod fails or cannot be created.

import type {
  DaemonSet,
  Deployment,
  Node,
  Pod,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '../../../api/generated/types.ts';
import { byRevision, revisionOf } from '../../../api/helpers/deployment-revision.ts';
import { isReady } from '../../../api/helpers/readiness.ts';
import { elapsedSince } from '../../../lib/async/date-steps.ts';
import { pluralize } from '../../../lib/pluralize.ts';
import { type ClusterReader, eventsAbout, find, type KubeObject, keyOf, ownedBy } from '../../cluster-reader.ts';
import { type Explanation, namespaceFlag } from '../../explanation.ts';
import { explainStopped } from '../control-plane.ts';
import { explainDeletion } from '../deletion.ts';
import { isWarmingUp } from '../network/listeners.ts';
import { explainPod } from '../pods/pod.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { explainRefusal } from './pod-refusal.ts';
import { outdatedPod, resumeRollout } from './pod-replacement.ts';
import { revisionChanges, type Workload } from './pod-template.ts';
import { rolloutDeadlock } from './rollout-deadlock.ts';

const reconcileDelayMs = 30_000;
const maxCheckedPods = 10;

interface Counts {
  wanted: number;
  ready: number;
  /** What to call the pods: "new pod" during a rollout. */
  what?: string;
}

export async function explainDeployment(reader: ClusterReader, deployment: Deployment): Promise<Explanation> {
  const deletion = explainDeletion(deployment);
  if (deletion) return deletion;
  const { metadata, spec, status = {} } = deployment;
  const wanted = spec?.replicas ?? 1;
  const sets = ownedBy(await reader.list<ReplicaSet>('ReplicaSet', metadata.namespace), deployment);
  const newest = [...sets].sort((a, b) => byRevision(b, a))[0];
  const isRolledOut = (status.updatedReplicas ?? 0) >= wanted && (status.replicas ?? 0) === wanted;
  const isUnobserved = (status.observedGeneration ?? 0) < (metadata.generation ?? 0);
  if (spec?.paused && (!isRolledOut || isUnobserved || !newest)) {
    return {
      state: 'stuck',
      sentence: 'It is paused: changes to its pod template are not rolled out until it is resumed.',
      fix: resumeRollout(deployment),
    };
  }
  if (!newest || isUnobserved) return explainUnreconciled(reader, deployment, 'Deployment');

  const pods = await podsOf(reader, newest);
  // During a rollout, only the new pods count.
  const rolling = (status.replicas ?? 0) > (newest.status?.replicas ?? 0);
  const ready = Math.min(wanted, newest.status?.readyReplicas ?? 0);
  const why = await explainPods(reader, newest, pods, { wanted, ready, what: rolling ? 'new pod' : 'pod' });
  if (why.state === 'ok') return why;
  const oldReady = (status.readyReplicas ?? 0) - pods.filter(isReady).length;
  const be = oldReady === 1 ? 'is' : 'are';
  const oldPodsNote =
    sets.length > 1 && oldReady > 0
      ? ` The ${pluralize(oldReady, 'pod')} of the previous revision ${be} still ready.`
      : '';
  // The revision just before this one may have failed too.
  const working = sets.filter((set) => set !== newest && set.status?.readyReplicas).sort((a, b) => byRevision(b, a))[0];
  if (!working || why.state !== 'stuck' || spec?.paused || oldReady <= 0) {
    return { ...why, sentence: why.sentence + oldPodsNote };
  }

  const back = `kubectl rollout undo deployment/${metadata.name}${namespaceFlag(metadata.namespace)} --to-revision=${revisionOf(working)}`;
  const changes = revisionChanges(working, newest);
  const pending = pods.find((pod) => !pod.spec.nodeName && pod.metadata.name === why.about?.name);
  const deadlock = pending && (await rolloutDeadlock(reader, deployment, pending, await podsOf(reader, working)));
  const deadlockNote = deadlock ? ` ${deadlock.text}` : '';
  return {
    ...why,
    sentence: `${why.sentence}${oldPodsNote}${deadlockNote}`,
    ...(deadlock && { fix: deadlock.fix }),
    facts: [
      ...(why.facts ?? []),
      changes
        ? `The pod spec differs from that of the working revision ${revisionOf(working)} in ${changes}.`
        : `The pod spec is the same as in the working revision ${revisionOf(working)}.`,
      `To roll back to the last working revision: ${back}`,
    ],
  };
}

export async function explainReplicas(
  reader: ClusterReader,
  set: ReplicaSet | ReplicationController,
): Promise<Explanation> {
  const deletion = explainDeletion(set);
  if (deletion) return deletion;
  const { spec, status } = set;
  if ((status?.observedGeneration ?? 0) < (set.metadata.generation ?? 0)) {
    return explainUnreconciled(reader, set, set.kind ?? 'ReplicaSet');
  }
  return explainPods(reader, set, await podsOf(reader, set), {
    wanted: spec?.replicas ?? 1,
    ready: status?.readyReplicas ?? 0,
  });
}

export async function explainStatefulSet(reader: ClusterReader, set: StatefulSet): Promise<Explanation> {
  const deletion = explainDeletion(set);
  if (deletion) return deletion;
  const { metadata, spec, status } = set;
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) {
    return explainUnreconciled(reader, set, 'StatefulSet');
  }
  const pods = await podsOf(reader, set);
  const counts = { wanted: spec?.replicas ?? 1, ready: status?.readyReplicas ?? 0 };
  const why = await explainPods(reader, set, pods, counts);
  if (why.state === 'ok') {
    const dns = await describeMissingService(reader, set);
    return { ...why, warning: why.warning === true || dns !== '', sentence: why.sentence + dns };
  }
  const blocked = counts.wanted - pods.length;
  if (blocked <= 0 || pods.length === 0 || spec?.podManagementPolicy === 'Parallel') return why;
  const others = blocked === 1 ? 'pod is' : `${blocked} pods are`;
  return {
    ...why,
    sentence: `${why.sentence} The other ${others} created only after it is ready: a StatefulSet starts its pods in order.`,
  };
}

/** A sentence with a leading space if the governing Service is missing, which Kubernetes does not check; else empty. */
async function describeMissingService(
  reader: ClusterReader,
  { metadata: { namespace }, spec }: StatefulSet,
): Promise<string> {
  const name = spec?.serviceName;
  if (!name || (await find(reader, { kind: 'Service', namespace, name })) || reader.unread?.has('Service')) return '';
  return ` Its pods have no DNS records: its serviceName is \`${name}\`, and there is no such Service.`;
}

export async function explainDaemonSet(reader: ClusterReader, set: DaemonSet): Promise<Explanation> {
  const deletion = explainDeletion(set);
  if (deletion) return deletion;
  const { metadata, status } = set;
  if ((status?.observedGeneration ?? 0) < (metadata.generation ?? 0)) {
    return explainUnreconciled(reader, set, 'DaemonSet');
  }
  const wanted = status?.desiredNumberScheduled ?? 0;
  if (wanted === 0) {
    const nodes = await reader.list<Node>('Node');
    return {
      state: 'stuck',
      sentence: `It has no eligible nodes: none of the ${pluralize(nodes.length, 'node')} matches its nodeSelector, affinity and tolerations.`,
      fix: { text: 'Label a node accordingly, or relax the rule.', command: 'kubectl get nodes --show-labels' },
    };
  }
  return explainPods(reader, set, await podsOf(reader, set), { wanted, ready: status?.numberReady ?? 0 });
}

const podsOf = async (reader: ClusterReader, owner: KubeObject) =>
  ownedBy(await reader.list<Pod>('Pod', owner.metadata.namespace), owner).filter(
    ({ metadata }) => !metadata.deletionTimestamp,
  );

/** The controller has not observed the object's latest generation. */
async function explainUnreconciled(reader: ClusterReader, object: KubeObject, kind: string): Promise<Explanation> {
  const managers = reader.processes.filter(({ role }) => role === 'kube-controller-manager');
  if (managers.length > 0 && managers.every(({ state }) => state !== 'running')) {
    return explainStopped(
      reader,
      managers[0]!,
      'It is stored but not reconciled: no controller manager is running.',
      'Start a controller manager.',
    );
  }
  const age = elapsedSince(Date.parse(object.metadata.creationTimestamp ?? ''), reader.instant);
  const isOverdue = age > reconcileDelayMs;
  return {
    state: isOverdue ? 'stuck' : 'waiting',
    sentence: `The ${kind} controller has not observed its latest generation yet.`,
    facts: isOverdue
      ? ['If the leading controller manager has failed, a standby takes over when its Lease expires (15 s).']
      : [],
  };
}

async function explainReady(
  reader: ClusterReader,
  { spec }: KubeObject & { spec?: object },
  pods: readonly Pod[],
  wanted: number,
): Promise<Explanation> {
  if (wanted === 0) return { state: 'ok', sentence: 'It is scaled to 0 replicas.' };
  const sentence = wanted === 1 ? 'Its pod is ready.' : `All of its ${wanted} pods are ready.`;
  for (const pod of pods) {
    if (await isWarmingUp(reader, pod)) {
      return {
        state: 'waiting',
        sentence: `${sentence} However, ${pod.metadata.name} ${startingSlowly}, and has no listening socket yet.`,
        about: keyOf(pod),
      };
    }
  }
  if ((spec as Workload['spec']).updateStrategy?.type === 'OnDelete') {
    for (const pod of pods) {
      const { text, fix } = (await outdatedPod(reader, pod)) ?? {};
      if (fix) return { state: 'ok', warning: true, sentence: `${sentence} ${pod.metadata.name}: ${text}`, fix };
    }
  }
  return { state: 'ok', sentence };
}

async function explainPods(
  reader: ClusterReader,
  owner: KubeObject,
  pods: readonly Pod[],
  { wanted, ready: reported, what = 'pod' }: Counts,
): Promise<Explanation> {
  // The controller's count lags behind the pods' own status.
  const ready = Math.max(reported, Math.min(wanted, pods.filter(isReady).length));
  if (ready >= wanted && pods.length >= wanted) return explainReady(reader, owner, pods, wanted);
  if (pods.length < wanted) {
    const refused = (await eventsAbout(reader, owner)).find(({ reason }) => reason === 'FailedCreate');
    const allReady = pods.filter(isReady).length === pods.length;
    if (refused && allReady) {
      return explainRefusal(
        reader,
        refused,
        `It has ${pods.length} of ${pluralize(wanted, 'pod')}, and the API server rejects new ones:`,
      );
    }
  }

  // A rollout creates further pods only once these are ready.
  const isRolling = what !== 'pod';
  const total = isRolling && pods.some((pod) => !isReady(pod)) ? pods.length : wanted;
  const be = ready > 1 ? 'are' : 'is';
  const share =
    total === 1 ? `Its ${what} is not ready` : `${ready || 'None'} of its ${pluralize(total, what)} ${be} ready`;
  let first: Explanation | undefined;
  for (const pod of pods.filter((each) => !isReady(each)).slice(0, maxCheckedPods)) {
    const why = await explainPod(reader, pod);
    if (why.state === 'ok') continue;
    const about = why.about ?? keyOf(pod);
    const diagnosis = {
      ...why,
      about,
      sentence: `${share}. ${pod.metadata.name}: ${why.sentence}`,
    };
    if (why.state === 'stuck') return diagnosis;
    first ??= diagnosis;
  }
  if (first) return first;

  const sentence =
    wanted === 1 ? `Its ${what} has not been created yet.` : `${share}; the others have not been created yet.`;
  return { state: 'waiting', sentence };
}
