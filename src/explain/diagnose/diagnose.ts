// The entry point for diagnosing any object. Used by the inspector, the warning banner and the `why` command.

import { splitKind } from '../../base/lib/qualified-kind.ts';
import type {
  CronJob,
  DaemonSet,
  Deployment,
  Job,
  Namespace,
  NetworkPolicy,
  Node,
  PersistentVolume,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  Role,
  RoleBinding,
  Service,
  StatefulSet,
  V2HorizontalPodAutoscaler,
} from '../../kubernetes/api/generated/types.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import { extendCause, ranked } from '../causes/ranking.ts';
import { type Concluded, conclude, describeCause } from '../causes/render.ts';
import { type ClusterReader, find, type KubeObject, uninspectedNote } from '../cluster-reader.ts';
import { withEvidence } from '../evidence/collect.ts';
import { withDefaultEvidence } from '../evidence/default-evidence.ts';
import { subjectOf } from '../evidence/subject.ts';
import { type Explanation, formatList, type ObjectKey, withFacts } from '../explanation.ts';
import { withFaults } from '../faults/fault-rules.ts';
import { redact } from '../masking/redact.ts';
import { causesOf, resultsOf } from '../rules/rule.ts';
import { explainConfiguration } from './configuration.ts';
import { withControllerError } from './controller-error.ts';
import { explainDeletion } from './deletion.ts';
import { explainBudget } from './disruption-budget.ts';
import { explainPolicy } from './network/network-policy.ts';
import { explainService } from './network/service.ts';
import { explainNode } from './node.ts';
import { explainNamespace, explainVolume } from './other-kinds.ts';
import { explainPod } from './pods/pod.ts';
import { explainBinding, explainRole } from './rbac.ts';
import { explainClaim } from './storage/pvc.ts';
import { withWarnings } from './warnings.ts';
import { explainAutoscaler } from './workloads/autoscaler.ts';
import { explainCronJob } from './workloads/cron-job.ts';
import { explainJob } from './workloads/job.ts';
import { explainDaemonSet, explainDeployment, explainReplicas, explainStatefulSet } from './workloads/workload.ts';

export type { ClusterReader } from '../cluster-reader.ts';
export type { Explanation, Fix, ObjectKey } from '../explanation.ts';

type Explain = (reader: ClusterReader, object: KubeObject) => Explanation | Promise<Explanation>;

const byKind: Readonly<Record<string, Explain>> = {
  Pod: (reader, object) => explainPod(reader, object as Pod),
  Deployment: (reader, object) => explainDeployment(reader, object as Deployment),
  ReplicaSet: (reader, object) => explainReplicas(reader, object as ReplicaSet),
  ReplicationController: (reader, object) => explainReplicas(reader, object as ReplicationController),
  StatefulSet: (reader, object) => explainStatefulSet(reader, object as StatefulSet),
  DaemonSet: (reader, object) => explainDaemonSet(reader, object as DaemonSet),
  Job: (reader, object) => explainJob(reader, object as Job),
  CronJob: (reader, object) => explainCronJob(reader, object as CronJob),
  Service: (reader, object) => explainService(reader, object as Service),
  NetworkPolicy: (reader, object) => explainPolicy(reader, object as NetworkPolicy),
  Role: (_, object) => explainRole(object as Role),
  ClusterRole: (_, object) => explainRole(object as Role),
  RoleBinding: (reader, object) => explainBinding(reader, object as RoleBinding),
  ClusterRoleBinding: (reader, object) => explainBinding(reader, object as RoleBinding),
  ResourceQuota: () => ({
    state: 'ok',
    sentence: 'It is enforced when objects are created or updated; it evicts no running pods.',
  }),
  LimitRange: () => ({
    state: 'ok',
    sentence: 'It applies to new pods and PersistentVolumeClaims, not to existing ones.',
  }),
  ConfigMap: explainConfiguration,
  Secret: explainConfiguration,
  PersistentVolumeClaim: explainClaim,
  PersistentVolume: (_, object) => explainVolume(object as PersistentVolume),
  Node: (reader, object) => explainNode(reader, object as Node),
  Namespace: (reader, object) => explainNamespace(reader, object as Namespace),
  HorizontalPodAutoscaler: (reader, object) => explainAutoscaler(reader, object as V2HorizontalPodAutoscaler),
  PodDisruptionBudget: (reader, object) => explainBudget(reader, object as PodDisruptionBudget),
};

async function explainKind(reader: ClusterReader, kind: string, object: KubeObject): Promise<Explanation | undefined> {
  for (const addon of await addonDiagnoses(reader, kind)) {
    const why = await addon.byKind[kind]?.(reader, object);
    if (why) return why;
  }
  return byKind[kind]?.(reader, object);
}

const pausedNote = 'The cluster is paused, so logs, sockets and connections were not read. Press Resume to check them.';

export type Diagnosis = Concluded<Explanation>;

/** Diagnoses an object. Undefined if it does not exist or its kind has no diagnosis. */
export async function explain(
  reader: ClusterReader,
  key: ObjectKey,
  options?: { warnings?: boolean },
): Promise<Diagnosis | undefined> {
  const why = await examine(reader, key, options);
  return why && redact(reader, conclude(why), key.namespace);
}

/** The checks of an object's kind, and the rules that find a deeper cause of any failure. */
async function explainStatus(reader: ClusterReader, kind: string, object: KubeObject) {
  const own = explainDeletion(object) ?? (await explainKind(reader, kind, object));
  const why = await withControllerError(reader, object, own);
  if (!why || why.state === 'ok') return why;
  const [deeper] = ranked(await causesOf(reader, 'failingObject', object));
  return deeper ? extendCause({ ...why, state: 'stuck' }, deeper) : why;
}

async function factsAboutAdvice(reader: ClusterReader, object: KubeObject, why: Explanation): Promise<string[]> {
  const hasAdvice = why.fix || why.findings?.some((each) => describeCause(each).fix);
  if (!hasAdvice || (why.state === 'ok' && !why.warning)) return [];
  const faulty = (why.about && (await find(reader, why.about))) ?? object;
  return (await resultsOf(reader, 'advisedChange', { object, faulty })).facts;
}

/** Adds what the status does not show. `own` is undefined for a kind without checks. */
async function investigate(reader: ClusterReader, kind: string, object: KubeObject, own: Explanation | undefined) {
  const subject = await subjectOf(reader, kind, object);
  const recorded = await withEvidence(reader, subject, await withWarnings(reader, subject, own));
  if (!recorded) return undefined;
  const shown = await withDefaultEvidence(reader, subject, recorded);
  const why = withFacts(shown, ...(await factsAboutAdvice(reader, object, shown)), uninspectedNote(reader));
  return reader.isPaused ? { ...why, facts: [pausedNote, ...(why.facts ?? [])] } : why;
}

function unreadNotes({ silentNodes = new Set(), unread = new Set() }: ClusterReader, why: Explanation): string[] {
  const nodes = formatList([...silentNodes].sort());
  const kinds = why.state === 'ok' ? '' : formatList([...unread].sort());
  return [
    nodes &&
      `${nodes} did not respond in time, so the checks could not tell whether logs, sockets or connections there show a problem.`,
    kinds && `Objects of kind ${kinds} could not be read, so this diagnosis may be incomplete.`,
  ].filter(Boolean);
}

/** Runs an object's checks, for a diagnosis that builds on them. Warnings and evidence cost requests to the node. */
export async function examine(
  reader: ClusterReader,
  key: ObjectKey,
  { warnings = true } = {},
): Promise<Explanation | undefined> {
  const found = await find(reader, key);
  if (!found) return undefined;
  const object = { ...found, kind: splitKind(key.kind).kind };
  const own = await explainStatus(reader, key.kind, object);
  const why = warnings ? await investigate(reader, key.kind, object, own) : own;
  return why && withFacts(await withFaults(reader, key.kind, object, why), ...unreadNotes(reader, why));
}
