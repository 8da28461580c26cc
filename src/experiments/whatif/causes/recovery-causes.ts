// Why a workload's replacement pods came late, or never.

import type { DaemonSet, StatefulSet, Toleration } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { scaledValue } from '../../../kubernetes/api/util/int-or-string.ts';
import { tolerates } from '../../../kubernetes/client/index.ts';
import { admissionCause } from './admission-causes.ts';
import { overlapsBadTime } from './bad-time.ts';
import type { Cause } from './cause.ts';
import type { PodHistory } from './history.ts';
import { unknownProbePortCause } from './network-causes.ts';
import { maxUnavailablePath } from './outage-causes.ts';
import { confinementCause } from './placement-causes.ts';
import { lateProbeCause, probeKillCause } from './probe-causes.ts';
import { refusalCauses } from './refusal-causes.ts';
import { schedulingCauses } from './scheduling-causes.ts';
import {
  allPods,
  isOnLostNode,
  keepsData,
  noticeableMs,
  podField,
  remains,
  type Subject,
  workloadField,
} from './subject.ts';
import type { SchedulingRule } from './types/placement.ts';
import { attachmentCause, hasSingleNodeVolume } from './volume-causes.ts';

const toleratesUnreachable = (toleration: Toleration) =>
  tolerates(toleration, { key: 'node.kubernetes.io/unreachable', effect: 'NoExecute' });

/** Nothing replaces a lost pod before its eviction, so it cannot have prolonged what was over by then. */
function outlastedEviction(subject: Subject, { deletedAt }: PodHistory): boolean {
  const evictedAt = deletedAt ?? subject.evidence.history.durationMs;
  return overlapsBadTime(subject, evictedAt);
}

/** What held up the replacement of a pod on a lost node. */
function lostPodCause(subject: Subject): Cause | undefined {
  const { name, podSpec } = subject;
  // Until a lost node is NotReady, the scheduler also sends new pods there.
  const lost = allPods(subject).find((each) => isOnLostNode(subject, each) && outlastedEviction(subject, each));
  if (!lost || name.kind === 'DaemonSet' || name.kind === 'Pod') return undefined;
  if (name.kind === 'StatefulSet' && lost.goneAt === undefined) {
    return { type: 'statefulPodOnLostNode', object: name, field: 'kind', value: name.kind };
  }
  // The first toleration that matches a taint counts. Admission adds one if the template has none.
  const toleration = lost.pod.spec.tolerations?.find(toleratesUnreachable);
  const index = podSpec.tolerations?.findIndex(toleratesUnreachable) ?? -1;
  const seconds = toleration?.tolerationSeconds;
  if (toleration && seconds === undefined)
    return { type: 'neverEvicted', ...podField(subject, `tolerations[${index}]`) };
  // A rollout deletes the pod without waiting for its eviction.
  if (seconds === undefined || seconds * 1000 < noticeableMs || (lost.deletedAt ?? 0) < seconds * 1000)
    return undefined;
  const field = podField(subject, index < 0 ? 'tolerations' : `tolerations[${index}].tolerationSeconds`);
  return { type: 'evictionDelay', seconds, isDefault: index < 0, ...field };
}

function controlPlaneCause(subject: Subject): Cause | undefined {
  const { controlPlane } = subject.losses;
  if (controlPlane === 'none' || !subject.oldPods.some((each) => isOnLostNode(subject, each))) return undefined;
  return { type: controlPlane === 'permanent' ? 'quorumLost' : 'controlPlaneDown', object: subject.name };
}

function orderedReadyCause(subject: Subject): Cause | undefined {
  const { replicas = 1, podManagementPolicy } = (subject.object as StatefulSet).spec;
  if (subject.name.kind !== 'StatefulSet' || podManagementPolicy === 'Parallel') return undefined;
  const present = allPods(subject).filter(({ goneAt }) => goneAt === undefined);
  const lacksPods = present.length < replicas && present.some(({ pod }) => !isReady(pod));
  const waitsForGood = lacksPods && overlapsBadTime(subject, subject.evidence.history.durationMs);
  const createdLate = subject.newPods.some(({ pod, createdAt }) => {
    const goneAt = subject.oldPods.find((old) => old.pod.metadata.name === pod.metadata.name)?.goneAt;
    return goneAt !== undefined && createdAt - goneAt >= noticeableMs && overlapsBadTime(subject, goneAt, createdAt);
  });
  const waited = waitsForGood || (createdLate && subject.losses.controlPlane === 'none');
  return waited ? { type: 'orderedReady', ...workloadField(subject, 'spec.podManagementPolicy') } : undefined;
}

function slowTerminationCause(subject: Subject): Cause | undefined {
  const firstStart = Math.min(...subject.newPods.map(({ runningAt = Number.POSITIVE_INFINITY }) => runningAt));
  const heldUp = ({ stoppedAt, goneAt }: PodHistory) =>
    stoppedAt !== undefined && goneAt !== undefined && goneAt - stoppedAt >= noticeableMs && goneAt <= firstStart;
  const wasSlow = subject.oldPods.some(
    (old) => heldUp(old) && !isOnLostNode(subject, old) && overlapsBadTime(subject, old.stoppedAt ?? 0, old.goneAt),
  );
  if (!wasSlow || firstStart === Number.POSITIVE_INFINITY) return undefined;
  const graceMs = (subject.podSpec.terminationGracePeriodSeconds ?? 30) * 1000;
  const firstGone = Math.min(...subject.oldPods.map(({ goneAt = Number.POSITIVE_INFINITY }) => goneAt));
  // A replacement that was scheduled at once, and has no volume to wait for, was only slow to launch.
  const startedMeanwhile = subject.newPods.some(
    (each) => each.scheduledAt !== undefined && each.scheduledAt < firstGone && !hasSingleNodeVolume(subject, each),
  );
  if (startedMeanwhile || graceMs < noticeableMs) return undefined;
  return { type: 'slowTermination', ...podField(subject, 'terminationGracePeriodSeconds') };
}

/** A new pod that these rules reject would fit if an old one stopped. */
const freedByOldPods: readonly SchedulingRule[] = [
  'requests',
  'podCount',
  'podAntiAffinity',
  'topologySpread',
  'nodeTaintsPolicy',
  'hostPort',
];

function deadlockCause(subject: Subject, obstacles: readonly Cause[]): Cause | undefined {
  const isFreed = (cause: Cause) =>
    cause.type === 'quota' || (cause.type === 'unschedulable' && freedByOldPods.includes(cause.rule));
  const oldPodsRun = subject.oldPods.some((old) => remains(old) && isReady(old.pod));
  if (!subject.isRolledOut || !oldPodsRun || !obstacles.some(isFreed)) return undefined;
  const field = workloadField(subject, maxUnavailablePath(subject));
  if (typeof field.value !== 'string' && typeof field.value !== 'number') return undefined;
  const isDaemonSet = subject.name.kind === 'DaemonSet';
  const total = (subject.object as DaemonSet).status?.desiredNumberScheduled ?? subject.object.spec?.replicas ?? 1;
  const allowed = scaledValue(field.value, total, /* roundUp */ isDaemonSet);
  return allowed === 0 ? { type: 'rolloutDeadlock', keepsData: keepsData(subject), ...field } : undefined;
}

const barePodCause = (subject: Subject): Cause | undefined =>
  subject.name.kind === 'Pod' && subject.oldPods.some(({ stoppedAt }) => stoppedAt !== undefined)
    ? { type: 'barePod', ...workloadField(subject, 'metadata.ownerReferences') }
    : undefined;

/** A template's nodeName bypasses the scheduler, so the replacement goes to the same lost node. */
function assignedNodeCause(subject: Subject): Cause | undefined {
  const isAssigned = subject.name.kind !== 'Pod' && subject.losses.nodes.has(subject.podSpec.nodeName ?? '');
  return isAssigned ? confinementCause(subject) : undefined;
}

const isDefined = <T>(value: T | undefined): value is T => value !== undefined;

/** The causes of a pod that has not started, or that started late. */
function waitCauses(subject: Subject, waiting: PodHistory): Cause[] {
  const { createdAt, scheduledAt = Number.POSITIVE_INFINITY } = waiting;
  const scheduling = scheduledAt - createdAt >= noticeableMs ? schedulingCauses(subject, waiting) : [];
  return [...scheduling, attachmentCause(subject, waiting)].filter(isDefined);
}

export interface Recovery {
  /** What keeps the workload from its desired state for good. */
  obstacles: Cause[];
  /** What made it take longer. */
  delays: Cause[];
}

export function recoveryCauses(subject: Subject): Recovery {
  const controlPlane = controlPlaneCause(subject);
  if (controlPlane?.type === 'quorumLost') return { obstacles: [controlPlane], delays: [] };

  const waitedMeanwhile = ({ createdAt, runningAt }: PodHistory) => overlapsBadTime(subject, createdAt, runningAt);
  const notStarted = allPods(subject).filter(
    (each) => remains(each) && each.runningAt === undefined && waitedMeanwhile(each),
  );
  // Replicas are alike, so a few stand for all.
  const waits = notStarted.slice(0, 3).flatMap((waiting) => waitCauses(subject, waiting));
  const started = subject.newPods.filter((each) => each.runningAt !== undefined && waitedMeanwhile(each));
  const pastWaits = started.slice(0, 3).flatMap((waiting) => waitCauses(subject, waiting));
  const lostPod = lostPodCause(subject);
  const isDelay = lostPod?.type === 'evictionDelay';
  const refusals = refusalCauses(subject);

  const direct = [
    barePodCause(subject),
    isDelay ? undefined : lostPod,
    assignedNodeCause(subject),
    unknownProbePortCause(subject),
    probeKillCause(subject),
    ...waits,
    ...(refusals.obstacles.length > 0 ? refusals.obstacles : [admissionCause(subject)]),
  ].filter(isDefined);
  const obstacles = [deadlockCause(subject, direct), ...direct].filter(isDefined);
  const delays = [
    isDelay ? lostPod : undefined,
    controlPlane,
    ...refusals.delays,
    ...pastWaits,
    orderedReadyCause(subject),
    slowTerminationCause(subject),
    lateProbeCause(subject),
  ].filter(isDefined);
  return { obstacles, delays };
}
