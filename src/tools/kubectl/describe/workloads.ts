// `describe` of workloads and PodDisruptionBudgets.

import { messageOf } from '../../../base/lib/errors.ts';
import type {
  CronJob,
  DaemonSet,
  Deployment,
  Job,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '../../../kubernetes/api/generated/types.ts';
import { humanDuration } from '../../../kubernetes/api/human-duration.ts';
import { apiPath } from '../../../kubernetes/api/paths.ts';
import { formatLabelSelector } from '../../../kubernetes/api/selection/labels.ts';
import type { KubeObject } from '../object.ts';
import {
  controllerOf,
  optionalBooleanText,
  selectorText,
  writeEvents,
  writeLabels,
  writeLabelsAndAnnotations,
} from './common.ts';
import { writePodTemplate } from './pod.ts';
import { type DescribeContext, longTime } from './writer.ts';

/** Counts the selected pods that the object with `uid` controls, by phase. */
async function podCounts({ kube }: DescribeContext, namespace: string, selector: string, uid: string) {
  const list = await kube.client.json<{ items: Pod[] }>(apiPath`/api/v1/namespaces/${namespace}/pods`, {
    query: { labelSelector: selector },
  });
  const controlled = list.items.filter((pod) =>
    pod.metadata.ownerReferences?.some((owner) => owner.controller && owner.uid === uid),
  );
  const count = (phase: string) => controlled.filter((pod) => pod.status?.phase === phase).length;
  return {
    running: count('Running'),
    waiting: count('Pending'),
    succeeded: count('Succeeded'),
    failed: count('Failed'),
  };
}

async function writePodCounts(on: DescribeContext, object: KubeObject, selector: string): Promise<void> {
  const { namespace = '', uid = '' } = object.metadata;
  try {
    const { running, waiting, succeeded, failed } = await podCounts(on, namespace, selector, uid);
    on.w.write(
      0,
      `Pods Status:\t${running} Running / ${waiting} Waiting / ${succeeded} Succeeded / ${failed} Failed\n`,
    );
  } catch (error) {
    on.w.write(0, `Pods Status:\terror in fetching pods: ${messageOf(error)}\n`);
  }
}

const replicaSetText = ({ metadata, spec, status }: ReplicaSet): string =>
  `${metadata.name} (${status?.replicas ?? 0}/${spec.replicas ?? 0} replicas created)`;

const replicaSetsText = (sets: ReplicaSet[]): string => sets.map(replicaSetText).join(', ') || '<none>';

/** Sorts keys and drops creationTimestamp, at any depth. */
function normalize(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalize);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([key]) => key !== 'creationTimestamp');
  return Object.fromEntries(entries.sort().map(([key, each]) => [key, normalize(each)]));
}

/** The pod template as comparable text, without the hash label that only a ReplicaSet has. */
function templateKey({ spec }: ReplicaSet | Deployment): string {
  const labels = { ...spec.template?.metadata?.labels };
  delete labels['pod-template-hash'];
  const metadata = { ...spec.template?.metadata, labels };
  return JSON.stringify(normalize({ ...spec.template, metadata }));
}

/** A Deployment's old and new ReplicaSets, for `describe` and `rollout`. */
export async function replicaSetsOf(
  on: Pick<DescribeContext, 'kube'>,
  deployment: Deployment,
): Promise<{ old: ReplicaSet[]; fresh: ReplicaSet | undefined; all: ReplicaSet[] }> {
  const path = apiPath`/apis/apps/v1/namespaces/${deployment.metadata.namespace}/replicasets`;
  const selector = formatLabelSelector(deployment.spec.selector);
  const list = await on.kube.client.json<{ items: ReplicaSet[] }>(path, { query: { labelSelector: selector } });
  const all = list.items.filter((set) =>
    set.metadata.ownerReferences?.some((owner) => owner.uid === deployment.metadata.uid),
  );
  const revision = deployment.metadata.annotations?.['deployment.kubernetes.io/revision'];
  const fresh =
    all.find((set) => templateKey(set) === templateKey(deployment)) ??
    all.find((set) => revision && set.metadata.annotations?.['deployment.kubernetes.io/revision'] === revision);
  return { old: all.filter((set) => set !== fresh), fresh, all };
}

export async function describeDeployment(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const deployment = object as unknown as Deployment;
  const { metadata, spec } = deployment;
  const status = deployment.status ?? {};
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  w.write(0, `CreationTimestamp:\t${longTime(metadata.creationTimestamp)}\n`);
  writeLabelsAndAnnotations(w, metadata);
  w.write(0, `Selector:\t${selectorText(spec.selector)}\n`);
  const counts = [
    `${spec.replicas ?? 0} desired`,
    `${status.updatedReplicas ?? 0} updated`,
    `${status.replicas ?? 0} total`,
    `${status.availableReplicas ?? 0} available`,
    `${status.unavailableReplicas ?? 0} unavailable`,
  ];
  w.write(0, `Replicas:\t${counts.join(' | ')}\n`);
  w.write(0, `StrategyType:\t${spec.strategy?.type ?? ''}\n`);
  w.write(0, `MinReadySeconds:\t${spec.minReadySeconds ?? 0}\n`);
  const rolling = spec.strategy?.rollingUpdate;
  if (rolling)
    w.write(0, `RollingUpdateStrategy:\t${rolling.maxUnavailable} max unavailable, ${rolling.maxSurge} max surge\n`);
  writePodTemplate(w, spec.template);
  if (status.conditions?.length) {
    w.write(0, 'Conditions:\n  Type\tStatus\tReason\n');
    w.write(1, '----\t------\t------\n');
    for (const each of status.conditions) w.write(1, `${each.type} \t${each.status}\t${each.reason ?? ''}\n`);
  }
  const { old, fresh } = await replicaSetsOf(on, deployment);
  if (old.length > 0 || fresh) {
    w.write(0, `OldReplicaSets:\t${replicaSetsText(old)}\n`);
    w.write(0, `NewReplicaSet:\t${replicaSetsText(fresh ? [fresh] : [])}\n`);
  }
  await writeEvents(on, object);
}

export async function describeReplicaSet(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const set = object as unknown as ReplicaSet & ReplicationController;
  const { metadata, spec } = set;
  const isReplicationController = object.kind === 'ReplicationController';
  const selector = isReplicationController
    ? Object.entries(set.spec.selector ?? {})
        .map(([key, value]) => `${key}=${String(value)}`)
        .join(',')
    : selectorText(spec.selector);
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  w.write(0, `Selector:\t${selector}\n`);
  writeLabelsAndAnnotations(w, metadata);
  const owner = controllerOf(metadata);
  if (owner) w.write(0, `Controlled By:\t${owner}\n`);
  w.write(0, `Replicas:\t${set.status?.replicas ?? 0} current / ${spec.replicas ?? 0} desired\n`);
  await writePodCounts(on, object, selector);
  writePodTemplate(w, spec.template);
  const conditions = set.status?.conditions ?? [];
  if (conditions.length > 0) {
    w.write(0, 'Conditions:\n  Type\tStatus\tReason\n');
    w.write(1, '----\t------\t------\n');
    for (const each of conditions) w.write(1, `${each.type} \t${each.status}\t${each.reason ?? ''}\n`);
  }
  await writeEvents(on, object);
}

export async function describeDaemonSet(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const set = object as unknown as DaemonSet;
  const { metadata, spec } = set;
  const status = set.status;
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  w.write(0, `Selector:\t${selectorText(spec.selector)}\n`);
  writeLabels(w, 'Node-Selector', spec.template.spec?.nodeSelector);
  writeLabelsAndAnnotations(w, metadata);
  w.write(0, `Desired Number of Nodes Scheduled: ${status?.desiredNumberScheduled ?? 0}\n`);
  w.write(0, `Current Number of Nodes Scheduled: ${status?.currentNumberScheduled ?? 0}\n`);
  w.write(0, `Number of Nodes Scheduled with Up-to-date Pods: ${status?.updatedNumberScheduled ?? 0}\n`);
  w.write(0, `Number of Nodes Scheduled with Available Pods: ${status?.numberAvailable ?? 0}\n`);
  w.write(0, `Number of Nodes Misscheduled: ${status?.numberMisscheduled ?? 0}\n`);
  await writePodCounts(on, object, selectorText(spec.selector));
  writePodTemplate(w, spec.template);
  await writeEvents(on, object);
}

export async function describeStatefulSet(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const set = object as unknown as StatefulSet;
  const { metadata, spec } = set;
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  w.write(0, `CreationTimestamp:\t${longTime(metadata.creationTimestamp)}\n`);
  w.write(0, `Selector:\t${selectorText(spec.selector)}\n`);
  writeLabelsAndAnnotations(w, metadata);
  w.write(0, `Replicas:\t${spec.replicas ?? 0} desired | ${set.status?.replicas ?? 0} total\n`);
  w.write(0, `Update Strategy:\t${spec.updateStrategy?.type ?? ''}\n`);
  const rolling = spec.updateStrategy?.rollingUpdate;
  if (rolling?.partition !== undefined) {
    w.write(1, `Partition:\t${rolling.partition}\n`);
    if (rolling.maxUnavailable !== undefined) w.write(1, `MaxUnavailable:\t${rolling.maxUnavailable}\n`);
  }
  await writePodCounts(on, object, selectorText(spec.selector));
  writePodTemplate(w, spec.template);
  const claims = spec.volumeClaimTemplates ?? [];
  w.write(0, claims.length === 0 ? 'Volume Claims:\t<none>\n' : 'Volume Claims:\n');
  for (const claim of claims) {
    w.write(1, `Name:\t${claim.metadata.name}\n`);
    w.write(1, `StorageClass:\t${claim.spec.storageClassName ?? ''}\n`);
    writeLabels(w, '  Labels', claim.metadata.labels);
    writeLabels(w, '  Annotations', claim.metadata.annotations);
    const capacity = claim.spec.resources?.requests?.['storage'];
    w.write(1, capacity === undefined ? 'Capacity:\t<default>\n' : `Capacity:\t${capacity}\n`);
    w.write(1, `Access Modes:\t[${(claim.spec.accessModes ?? []).join(' ')}]\n`);
  }
  await writeEvents(on, object);
}

export async function describeJob(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const job = object as unknown as Job;
  const { metadata, spec } = job;
  const status = job.status ?? {};
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  w.write(0, `Selector:\t${spec.selector ? selectorText(spec.selector) : ''}\n`);
  writeLabelsAndAnnotations(w, metadata);
  const owner = controllerOf(metadata);
  if (owner) w.write(0, `Controlled By:\t${owner}\n`);
  if (spec.parallelism !== undefined) w.write(0, `Parallelism:\t${spec.parallelism}\n`);
  w.write(0, spec.completions === undefined ? 'Completions:\t<unset>\n' : `Completions:\t${spec.completions}\n`);
  if (spec.completionMode) w.write(0, `Completion Mode:\t${spec.completionMode}\n`);
  if (spec.suspend !== undefined) w.write(0, `Suspend:\t${spec.suspend}\n`);
  if (spec.backoffLimit !== undefined) w.write(0, `Backoff Limit:\t${spec.backoffLimit}\n`);
  if (spec.ttlSecondsAfterFinished !== undefined)
    w.write(0, `TTL Seconds After Finished:\t${spec.ttlSecondsAfterFinished}\n`);
  if (status.startTime) w.write(0, `Start Time:\t${longTime(status.startTime)}\n`);
  if (status.completionTime) w.write(0, `Completed At:\t${longTime(status.completionTime)}\n`);
  if (status.startTime && status.completionTime) {
    w.write(0, `Duration:\t${humanDuration(Date.parse(status.completionTime) - Date.parse(status.startTime))}\n`);
  }
  if (spec.activeDeadlineSeconds !== undefined)
    w.write(0, `Active Deadline Seconds:\t${spec.activeDeadlineSeconds}s\n`);
  const ready = status.ready === undefined ? '' : ` (${status.ready} Ready)`;
  const counts = [
    `${status.active ?? 0} Active${ready}`,
    `${status.succeeded ?? 0} Succeeded`,
    `${status.failed ?? 0} Failed`,
  ].join(' / ');
  w.write(0, `Pods Statuses:\t${counts}\n`);
  if (spec.completionMode === 'Indexed') w.write(0, `Completed Indexes:\t${status.completedIndexes || '<none>'}\n`);
  writePodTemplate(w, spec.template);
  await writeEvents(on, object);
}

export async function describeCronJob(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const cron = object as unknown as CronJob;
  const { metadata, spec } = cron;
  const status = cron.status ?? {};
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  writeLabelsAndAnnotations(w, metadata);
  w.write(0, `Schedule:\t${spec.schedule}\n`);
  w.write(0, `Concurrency Policy:\t${spec.concurrencyPolicy ?? ''}\n`);
  w.write(0, `Suspend:\t${optionalBooleanText(spec.suspend)}\n`);
  w.write(0, `Successful Job History Limit:\t${spec.successfulJobsHistoryLimit ?? '<unset>'}\n`);
  w.write(0, `Failed Job History Limit:\t${spec.failedJobsHistoryLimit ?? '<unset>'}\n`);
  const deadline = spec.startingDeadlineSeconds === undefined ? '<unset>' : `${spec.startingDeadlineSeconds}s`;
  w.write(0, `Starting Deadline Seconds:\t${deadline}\n`);
  const job = spec.jobTemplate.spec;
  if (job?.selector) w.write(0, `Selector:\t${selectorText(job.selector)}\n`);
  else w.write(0, 'Selector:\t<unset>\n');
  w.write(0, `Parallelism:\t${job?.parallelism ?? '<unset>'}\n`);
  w.write(0, `Completions:\t${job?.completions ?? '<unset>'}\n`);
  if (job?.activeDeadlineSeconds !== undefined) w.write(0, `Active Deadline Seconds:\t${job.activeDeadlineSeconds}s\n`);
  writePodTemplate(w, job?.template);
  const lastSchedule = status.lastScheduleTime ? longTime(status.lastScheduleTime) : '<unset>';
  w.write(0, `Last Schedule Time:\t${lastSchedule}\n`);
  const active = (status.active ?? []).map((each) => each.name ?? '');
  const activeText = active.length === 0 ? '<none>' : active.join(', ');
  w.write(0, `Active Jobs:\t${activeText}\n`);
  await writeEvents(on, object);
}

export async function describeDisruptionBudget(on: DescribeContext, object: KubeObject): Promise<void> {
  const { w } = on;
  const budget = object as unknown as PodDisruptionBudget;
  const { metadata, spec } = budget;
  w.write(0, `Name:\t${metadata.name}\n`);
  w.write(0, `Namespace:\t${metadata.namespace}\n`);
  if (spec.minAvailable !== undefined) w.write(0, `Min available:\t${spec.minAvailable}\n`);
  else if (spec.maxUnavailable !== undefined) w.write(0, `Max unavailable:\t${spec.maxUnavailable}\n`);
  w.write(0, spec.selector ? `Selector:\t${selectorText(spec.selector)}\n` : 'Selector:\t<unset>\n');
  w.write(0, 'Status:\n');
  w.write(2, `Allowed disruptions:\t${budget.status?.disruptionsAllowed ?? 0}\n`);
  w.write(2, `Current:\t${budget.status?.currentHealthy ?? 0}\n`);
  w.write(2, `Desired:\t${budget.status?.desiredHealthy ?? 0}\n`);
  w.write(2, `Total:\t${budget.status?.expectedPods ?? 0}\n`);
  await writeEvents(on, object);
}
