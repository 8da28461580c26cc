// Why a workload had no working pod for a while.

import type { Deployment } from '../../../kubernetes/api/generated/types.ts';
import { keyOf } from '../scenario.ts';
import { overlapsBadTime } from './bad-time.ts';
import { missingProtectionCause } from './budget-causes.ts';
import type { Cause, DecidingField } from './cause.ts';
import type { PodHistory } from './history.ts';
import { confinementCause, placementCause } from './placement-causes.ts';
import { earlyReadinessCause } from './probe-causes.ts';
import { isOnLostNode, keepsData, podField, type Subject, subjectOfPod, workloadField } from './subject.ts';
import { hasSingleNodeVolume } from './volume-causes.ts';

type Fate = 'lost' | 'preempted' | 'drained' | 'replaced' | 'deleted';

const wasPreempted = ({ pod }: PodHistory) =>
  pod.status?.conditions?.some(({ type, reason }) => type === 'DisruptionTarget' && reason === 'PreemptionByScheduler');

function fateOf(subject: Subject, victim: PodHistory): Fate {
  if (isOnLostNode(subject, victim)) return 'lost';
  if (wasPreempted(victim)) return 'preempted';
  if (subject.disruptedNodes.has(victim.pod.spec.nodeName ?? '')) return 'drained';
  return subject.isRolledOut ? 'replaced' : 'deleted';
}

export function preemptionCause(subject: Subject): Cause | undefined {
  const victim = subject.oldPods.find((old) => wasPreempted(old) && overlapsBadTime(subject, old.deletedAt ?? 0))?.pod;
  if (!victim) return undefined;
  const preemptor = subject.evidence.history.pods.find(({ existed, pod }) => {
    const node = pod.spec.nodeName ?? pod.status?.nominatedNodeName;
    return !existed && node === victim.spec.nodeName && (pod.spec.priority ?? 0) > (victim.spec.priority ?? 0);
  });
  const by = preemptor && subjectOfPod(subject.evidence, preemptor)?.name;
  const isOther = by && keyOf(by) !== keyOf(subject.name);
  return { type: 'preempted', ...(isOther && { by }), ...podField(subject, 'priorityClassName') };
}

export const maxUnavailablePath = ({ name }: Subject): string =>
  `spec.${name.kind === 'Deployment' ? 'strategy' : 'updateStrategy'}.rollingUpdate.maxUnavailable`;

function strategyCause(subject: Subject, victims: readonly PodHistory[]): Cause | undefined {
  if ((subject.object as Deployment).spec.strategy?.type === 'Recreate') {
    const field = workloadField(subject, 'spec.strategy.type');
    return { type: 'recreate', hasSingleNodeVolume: hasSingleNodeVolume(subject, victims[0]!), ...field };
  }
  const field = workloadField(subject, maxUnavailablePath(subject));
  // A StatefulSet always stops a pod before it replaces it, and by default only one.
  const stopsOne = subject.name.kind === 'StatefulSet' && (victims.length === 1 || (field.value ?? 1) === 1);
  return stopsOne ? replicasCause(subject, victims) : { type: 'maxUnavailable', ...field };
}

/** An autoscaler overwrites `spec.replicas`. */
function replicasField(subject: Subject): DecidingField {
  for (const assumption of subject.evidence.scenario.assumptions) {
    if (keyOf(assumption.object) !== keyOf(subject.name)) continue;
    if (assumption.type === 'customScaler') {
      return { object: assumption.scaler, field: assumption.field, value: assumption.minimum };
    }
    if (assumption.type !== 'fixedReplicas') continue;
    const { minimumOf, replicas } = assumption;
    if (minimumOf) return { object: minimumOf, field: 'spec.minReplicas', value: replicas };
  }
  return workloadField(subject, 'spec.replicas');
}

function replicasCause(subject: Subject, victims: readonly PodHistory[]): Cause | undefined {
  // A DaemonSet has as many pods as there are nodes for it.
  if (subject.name.kind === 'DaemonSet') return confinementCause(subject) ?? { type: 'fewNodes', object: subject.name };
  const replicas = { keepsData: keepsData(subject), ...replicasField(subject) };
  // More replicas would not help if some of them never worked.
  if (victims.length < (subject.object.spec?.replicas ?? 1)) return undefined;
  if (victims.length > 1) return { type: 'tooFewReplicas', ...replicas };
  return { type: 'singleReplica', hasSingleNodeVolume: hasSingleNodeVolume(subject, victims[0]!), ...replicas };
}

export function outageCauses(subject: Subject): (Cause | undefined)[] {
  const victims = subject.oldPods.filter(({ servingAt }) => servingAt === 0);
  if (victims.length === 0 || subject.name.kind === 'Pod') return [];
  // No number of replicas helps against the loss of them all.
  const isLost = subject.evidence.disruptions.some(
    (each) => each.type === 'loseAllPods' && keyOf(each.workload) === keyOf(subject.name),
  );
  if (isLost) return [];
  const lastStop = Math.max(...victims.map(({ stoppedAt = Number.POSITIVE_INFINITY }) => stoppedAt));
  const lastDeletion = Math.max(...victims.map(({ deletedAt = Number.POSITIVE_INFINITY }) => deletedAt));
  const fates = new Set(victims.map((victim) => fateOf(subject, victim)));

  // The rollout or drain did wait for a ready replacement, which did not serve yet.
  const waited = subject.newPods.some(({ readyAt }) => readyAt !== undefined && readyAt <= lastDeletion);
  const earlyReadiness = waited && !fates.has('lost') ? earlyReadinessCause(subject) : undefined;
  if (earlyReadiness) return [earlyReadiness];
  if (lastStop === Number.POSITIVE_INFINITY) return [];

  const isOnly = (...kinds: Fate[]) => [...fates].every((fate) => kinds.includes(fate));
  if (isOnly('preempted')) return [preemptionCause(subject)];
  if (isOnly('replaced')) return [strategyCause(subject, victims)];
  if (fates.has('replaced')) return [strategyCause(subject, victims), replicasCause(subject, victims)];
  if (!isOnly('lost', 'drained') || subject.name.kind === 'DaemonSet') {
    return [preemptionCause(subject), replicasCause(subject, victims)];
  }
  // An upgrade went on to this node while the pods from the last one were still starting.
  const wasStarting = ({ servingAt, isReplacement }: PodHistory) => isReplacement && servingAt !== 0;
  if (isOnly('drained') && subject.oldPods.some(wasStarting)) return [missingProtectionCause(subject, victims[0]!.pod)];
  // More replicas do not help while they can only run on the same nodes.
  if (victims.length === 1) return [confinementCause(subject), replicasCause(subject, victims)];
  const protection = isOnly('drained') ? missingProtectionCause(subject, victims[0]!.pod) : undefined;
  return [protection, placementCause(subject, victims)];
}
