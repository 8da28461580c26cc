// Diagnoses a workload that lacks its desired replicas, usually because a pod fails or cannot be created.

import { pluralize } from '../../../base/lib/pluralize.ts';
import type {
  DaemonSet,
  Deployment,
  Node,
  Pod,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '../../../kubernetes/api/generated/types.ts';
import { byRevision, revisionOf } from '../../../kubernetes/api/helpers/deployment-revision.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { patchOf } from '../../causes/edit.ts';
import { extendCause, stuckOn, withFindings } from '../../causes/ranking.ts';
import { argsOf, type ClusterReader, find, type KubeObject, keyOf, ownedBy, podsOf } from '../../cluster-reader.ts';
import { type Explanation, formatList, joinSentences, namespaceFlag, withFacts } from '../../explanation.ts';
import { field, locatedAt, record } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { findSimilarName } from '../../similar-objects.ts';
import { conditionOf } from '../conditions.ts';
import { explainStoppedManager } from '../control-plane.ts';
import { explainPod } from '../pods/pod.ts';
import { explainPods, throughPod } from './pod-counts.ts';
import { belowPartition, outdatedPod } from './pod-replacement.ts';
import type { Workload } from './pod-template.ts';
import { rolloutDeadlock } from './rollout-deadlock.ts';
import { workloadCauses } from './workload-causes.ts';

const allPodsOf = async (reader: ClusterReader, owner: KubeObject) =>
  ownedBy(await reader.list<Pod>('Pod', owner.metadata.namespace), owner);
const isTerminating = ({ metadata }: Pod) => metadata.deletionTimestamp !== undefined;

type Reconciled = KubeObject & { status?: { observedGeneration?: number } };

const isUnobserved = ({ metadata, status }: Reconciled) =>
  (status?.observedGeneration ?? 0) < (metadata.generation ?? 0);

/** A workload whose pods are ready can still have a defect. */
async function explainReady(reader: ClusterReader, workload: KubeObject, why: Explanation): Promise<Explanation> {
  if (why.state !== 'ok') return why;
  const findings = await causesOf(reader, 'readyWorkload', workload as Workload);
  return findings.length > 0 ? withFindings({ ...why, warning: true }, ...findings) : why;
}

export const keepsOutdatedPod: Rule<Workload> = async (reader, workload) => {
  if (workload.spec.updateStrategy?.type !== 'OnDelete') return undefined;
  for (const pod of await podsOf(reader, workload)) {
    const outdated = await outdatedPod(reader, pod);
    if (outdated?.blocker) return { ...outdated, subject: outdated.object };
  }
  return undefined;
};

export async function explainDeployment(reader: ClusterReader, deployment: Deployment): Promise<Explanation> {
  const { metadata, spec, status = {} } = deployment;
  const wanted = spec?.replicas ?? 1;
  const sets = ownedBy(await reader.list<ReplicaSet>('ReplicaSet', metadata.namespace), deployment);
  const [newest, ...older] = sets.sort((a, b) => byRevision(b, a));
  const isRolledOut = (status.updatedReplicas ?? 0) >= wanted && (status.replicas ?? 0) === wanted;
  if (spec?.paused && (!isRolledOut || isUnobserved(deployment) || !newest)) {
    const edit = patchOf(keyOf(deployment), { spec: { paused: false } });
    return stuckOn(workloadCauses.deploymentPaused({ ...locatedAt(field(deployment, 'spec.paused', true)), edit }));
  }
  if (!newest || isUnobserved(deployment)) return explainUnreconciled(reader, 'Deployment');

  const pods = await podsOf(reader, newest);
  if (spec?.strategy?.type === 'Recreate' && pods.length === 0 && wanted > 0) {
    const old = (await Promise.all(sets.map((set) => allPodsOf(reader, set)))).flat().find(isTerminating);
    const intro = 'With the strategy Recreate, new pods are created only once the old ones are gone.';
    if (old && !status.updatedReplicas) return throughPod(intro, old, await explainPod(reader, old));
  }

  // During a rollout, only the new pods count.
  const isRolling = (status.replicas ?? 0) > (newest.status?.replicas ?? 0);
  const ready = Math.min(wanted, newest.status?.readyReplicas ?? 0);
  const oldReady = older.length > 0 ? (status.readyReplicas ?? 0) - pods.filter(isReady).length : 0;
  const be = oldReady === 1 ? 'is' : 'are';
  const note = oldReady > 0 ? `The ${pluralize(oldReady, 'pod')} of the previous revision ${be} still ready.` : '';
  const own = await explainPods(reader, newest, pods, { wanted, ready, isRolling, note });
  if (own.state === 'ok') return explainReady(reader, deployment, own);

  const isOverdue = conditionOf(deployment, 'Progressing')?.reason === 'ProgressDeadlineExceeded';
  const overdue =
    'The rollout has exceeded its progressDeadlineSeconds. Its controller keeps trying, and does not roll back.';
  const why = withFacts(own, isOverdue ? overdue : undefined);
  // The revision just before this one may have failed too.
  const working = older.find((set) => set.status?.readyReplicas);
  if (!working || why.state !== 'stuck' || spec?.paused || oldReady <= 0) return why;

  const back = `kubectl rollout undo deployment/${argsOf(deployment)} --to-revision=${revisionOf(working)}`;
  const pending = pods.find((pod) => !pod.spec.nodeName && pod.metadata.name === why.about?.name);
  const deadlock = pending && (await rolloutDeadlock(reader, deployment, pending, await podsOf(reader, working)));
  return withFacts(deadlock ? extendCause(why, deadlock) : why, `To roll back to the last working revision: ${back}`);
}

export async function explainReplicas(
  reader: ClusterReader,
  set: ReplicaSet | ReplicationController,
): Promise<Explanation> {
  if (isUnobserved(set)) return explainUnreconciled(reader, set.kind ?? 'ReplicaSet');
  return explainPods(reader, set, await podsOf(reader, set), {
    wanted: set.spec?.replicas ?? 1,
    ready: set.status?.readyReplicas ?? 0,
  });
}

export async function explainStatefulSet(reader: ClusterReader, set: StatefulSet): Promise<Explanation> {
  if (isUnobserved(set)) return explainUnreconciled(reader, 'StatefulSet');
  const pods = await podsOf(reader, set);
  const wanted = set.spec?.replicas ?? 1;
  const leaving = (await allPodsOf(reader, set)).find(isTerminating);
  if (leaving && pods.length < wanted && pods.every(isReady)) {
    const intro = `It has ${pods.length} of ${pluralize(wanted, 'pod')}, and replaces a pod only once the old one of that name is gone.`;
    return throughPod(intro, leaving, await explainPod(reader, leaving));
  }

  const note = describeOrder(set, pods);
  const why = await explainPods(reader, set, pods, { wanted, ready: set.status?.readyReplicas ?? 0, note });
  return why.state === 'ok' ? explainReady(reader, set, withPartition(why, set, pods)) : why;
}

/** The next pod to be created, if it waits for an earlier one that is not ready. */
function describeOrder({ metadata, spec }: StatefulSet, pods: readonly Pod[]): string | undefined {
  if (spec?.podManagementPolicy === 'Parallel') return undefined;
  const start = spec?.ordinals?.start ?? 0;
  let isBlocked = false;
  for (let ordinal = start; ordinal < start + (spec?.replicas ?? 1); ordinal++) {
    const name = `${metadata.name}-${ordinal}`;
    const pod = pods.find((each) => each.metadata.name === name);
    if (!pod) return isBlocked ? `${name} is created only once the pods before it are ready.` : undefined;
    isBlocked ||= !isReady(pod);
  }
  return undefined;
}

/** Adds the pods that a partition keeps at an old revision. That is its purpose, so it is no warning. */
function withPartition(why: Explanation, set: StatefulSet, pods: readonly Pod[]): Explanation {
  const revision = set.status?.updateRevision;
  const kept = pods
    .filter((pod) => belowPartition(pod, set) !== undefined)
    .filter(({ metadata }) => revision && metadata.labels?.['controller-revision-hash'] !== revision)
    .map(({ metadata }) => metadata.name);
  if (kept.length === 0) return why;
  const partition = set.spec.updateStrategy?.rollingUpdate?.partition;
  const wait = `The partition of its updateStrategy is ${partition}, which keeps ${formatList(kept)} at an old revision until you lower it.`;
  return {
    ...why,
    sentence: joinSentences(why.sentence, wait),
    observations: [field(set, 'spec.updateStrategy.rollingUpdate.partition', partition)],
  };
}

/** Kubernetes does not check that the governing Service exists. */
export const lacksGoverningService: Rule<Workload> = async (reader, set) => {
  const { namespace } = set.metadata;
  const name = set.spec.serviceName;
  if (!name) return undefined;
  const key = { kind: 'Service', namespace, name };
  if ((await find(reader, key)) || reader.unread?.has('Service')) return undefined;
  const missing = record(key, 'It does not exist.', `kubectl get services${namespaceFlag(namespace)}`);
  const location = locatedAt(field(set, 'spec.serviceName', name), missing);
  return workloadCauses.governingServiceMissing({
    ...location,
    service: name,
    similar: await findSimilarName(reader, key),
  });
};

export async function explainDaemonSet(reader: ClusterReader, set: DaemonSet): Promise<Explanation> {
  if (isUnobserved(set)) return explainUnreconciled(reader, 'DaemonSet');
  const wanted = set.status?.desiredNumberScheduled ?? 0;
  if (wanted > 0) {
    const counts = { wanted, ready: set.status?.numberReady ?? 0 };
    return explainReady(reader, set, await explainPods(reader, set, await podsOf(reader, set), counts));
  }

  const nodes = await reader.list<Node>('Node');
  const spec = set.spec?.template.spec;
  const rules = (['nodeSelector', 'affinity', 'tolerations'] as const)
    .filter((name) => spec?.[name])
    .map((name) => field(set, `spec.template.spec.${name}`, spec?.[name]));
  const location = locatedAt(field(set, 'status.desiredNumberScheduled', 0), ...rules);
  return stuckOn(workloadCauses.daemonSetWithoutNodes({ ...location, nodes: nodes.length }));
}

/** The controller has not observed the object's latest generation. */
async function explainUnreconciled(reader: ClusterReader, kind: string): Promise<Explanation> {
  const outage = await explainStoppedManager(reader, 'It is stored but not reconciled');
  return outage ?? { state: 'waiting', sentence: `The ${kind} controller has not observed its latest generation yet.` };
}
