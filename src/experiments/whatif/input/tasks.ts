// Tasks are Jobs, CronJobs and Pods that run to completion. They are not columns, but their pods can affect those that
// are. This chooses the state in which each is tested: one run in progress, and the finished ones that remain.

import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import type { CronJob, Job, Pod, PodDisruptionBudget } from '../../../kubernetes/api/generated/types.ts';
import { isPodTerminal } from '../../../kubernetes/api/helpers/phase.ts';
import { runTimeAnnotation } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { matches } from '../../../kubernetes/api/selection/requirement.ts';
import { parseCron } from '../../../kubernetes/api/validation/workloads/cron-schedule.ts';
import { nextTime } from '../../../kubernetes/controllers/cronjob/cron-schedule.ts';
import { isFinished } from '../../../kubernetes/controllers/job/job-controller.ts';
import { at, type KubeObject } from '../../../tools/kubectl/object.ts';
import {
  keyOf,
  type NotModelled,
  type NotModelledReason,
  type ScenarioTask,
  type ScenarioWorkload,
} from '../scenario.ts';
import { dependenciesOf } from './dependencies.ts';
import { outermostOwners } from './owners.ts';
import { selectsWorkload } from './services.ts';
import { isPreemptible, parallelismOf } from './task-room.ts';
import { annotateTiming } from './timing.ts';
import { allContainers, hasKind, isWorkload, jobSpecOf, nameOf, objectKey, ofKind, templateOf } from './workloads.ts';

/** What the learner's cluster shows of a task. */
export interface TaskFacts {
  hasEnded: boolean;
  hasFinishedPods: boolean;
}

/** Beyond the start-up of the slowest workload. */
const assumedRunMs = 120_000;
/** A run must end within an experiment's horizon. */
const maxRunMs = 3_600_000;
const maxFinishedRuns = 5;
const maxParallelism = 30;

/** A Pod that is not restarted is a task, unless a Service sends it traffic. */
export function isTask(object: KubeObject, services: readonly KubeObject[]): boolean {
  if (hasKind(object, 'Job', 'CronJob')) return true;
  if (!isWorkload(object) || (templateOf(object).spec.restartPolicy ?? 'Always') === 'Always') return false;
  return !services.some((service) => selectsWorkload(service, object));
}

/** `task` has its status. */
export function observeTask(task: KubeObject, objects: readonly KubeObject[]): TaskFacts {
  const ownerOf = outermostOwners(objects);
  const finishedPods = ofKind(objects, 'Pod').filter((pod) => isPodTerminal(pod as unknown as Pod));
  const hasFinishedPods = finishedPods.some((pod) => keyOf(ownerOf(pod)) === objectKey(task));
  const hasEnded = task.kind === 'Pod' ? hasFinishedPods : isFinished(task as unknown as Job);
  return { hasEnded, hasFinishedPods };
}

/** A Service for the pods of a task alone. A headless one only lets them find each other. */
export function taskService(
  service: KubeObject,
  workloads: readonly KubeObject[],
  tasks: readonly KubeObject[],
): NotModelled | undefined {
  const isSelected = (each: KubeObject) => selectsWorkload(service, each);
  const task = tasks.find(isSelected);
  if (!task || workloads.some(isSelected)) return undefined;
  const blocksVerdict = service.spec?.['clusterIP'] !== 'None';
  return { object: nameOf(service), reason: { type: 'selectsOnlyTask', task: nameOf(task) }, blocksVerdict };
}

/** Whether it has pods that run when a disruption begins. */
export const isRunningTask = (task: KubeObject, facts: TaskFacts | undefined): boolean =>
  !facts?.hasEnded && !task.spec?.['suspend'] && !jobSpecOf(task)?.suspend && parallelismOf(task) > 0;

export const excessiveParallelism = (task: KubeObject): NotModelledReason | undefined =>
  parallelismOf(task) > maxParallelism ? { type: 'tooManyPods', limit: maxParallelism } : undefined;

const nearby = <T = KubeObject>(task: KubeObject, objects: readonly KubeObject[], kind: string) =>
  ofKind<T>(
    objects.filter(({ metadata }) => metadata.namespace === task.metadata.namespace),
    kind,
  );

const hasBudget = (task: KubeObject, objects: readonly KubeObject[]) =>
  nearby<PodDisruptionBudget>(task, objects, 'PodDisruptionBudget').some(({ spec }) =>
    matches(spec?.selector, templateOf(task).metadata?.labels),
  );

const hasService = (task: KubeObject, objects: readonly KubeObject[]) =>
  ofKind(objects, 'Service').some((service) => selectsWorkload(service, task));

/** Only a budget, or a quota of objects, counts a pod that has finished. */
const finishedPodsMatter = (task: KubeObject, objects: readonly KubeObject[]) =>
  hasBudget(task, objects) ||
  nearby(task, objects, 'ResourceQuota').some((each) => at(each, 'spec', 'hard', 'count/pods'));

function repels(one: KubeObject, other: KubeObject): boolean {
  const { affinity, topologySpreadConstraints = [] } = templateOf(one).spec;
  const terms = affinity?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  const labels = templateOf(other).metadata?.labels;
  return [...terms, ...topologySpreadConstraints].some(({ labelSelector }) => matches(labelSelector, labels));
}

const claimsOf = (object: KubeObject) =>
  dependenciesOf(object).flatMap(({ kind, namespace, name }) =>
    kind === 'PersistentVolumeClaim' ? `${namespace}/${name}` : [],
  );

/** Whether a task that cannot be simulated could do more to a workload's pods than take room on a node for a while. */
export function mayAffect(task: KubeObject, workloads: readonly KubeObject[], objects: readonly KubeObject[]): boolean {
  const { spec, metadata } = templateOf(task);
  const usesHostPorts =
    spec.hostNetwork || allContainers(spec).some(({ ports }) => ports?.some((port) => port.hostPort));
  const mayPreempt = spec.priorityClassName && !isPreemptible(task, workloads, objects);
  if (mayPreempt || usesHostPorts || metadata?.finalizers?.length) return true;
  if (hasBudget(task, objects) || hasService(task, objects) || nearby(task, objects, 'ResourceQuota')[0]) return true;
  const sharesClaim = (workload: KubeObject) => claimsOf(workload).some((claim) => claimsOf(task).includes(claim));
  return workloads.some((workload) => repels(workload, task) || repels(task, workload) || sharesClaim(workload));
}

/** The time between two successive runs. */
function intervalOf({ spec }: CronJob): number {
  const schedule = parseCron(spec.schedule, spec.timeZone ?? 'UTC');
  const first = nextTime(schedule, 0) ?? 0;
  return (nextTime(schedule, first) ?? Number.POSITIVE_INFINITY) - first;
}

/** Changes the CronJob in place, so that its controller keeps that many. */
function keepHistory(cronJob: CronJob, job: NonNullable<Job['spec']>, facts: TaskFacts | undefined): number {
  const { successfulJobsHistoryLimit = 3 } = cronJob.spec;
  // Failed Jobs have a limit of their own.
  const limit = Math.min(Math.max(successfulJobsHistoryLimit, Number(facts?.hasFinishedPods ?? 0)), maxFinishedRuns);
  cronJob.spec.successfulJobsHistoryLimit = limit;
  const ttlMs = 1000 * (job.ttlSecondsAfterFinished ?? Number.POSITIVE_INFINITY);
  if (ttlMs < intervalOf(cronJob)) return 0;
  // The next run finishes before this one expires, so some finished pod is always there.
  delete job.ttlSecondsAfterFinished;
  return limit;
}

function chooseRuns(task: KubeObject, objects: readonly KubeObject[], facts?: TaskFacts): ScenarioTask {
  const job = jobSpecOf(task);
  const cronJob = task.kind === 'CronJob' ? (task as unknown as CronJob) : undefined;
  const isRunning = isRunningTask(task, facts);
  if (!job || !finishedPodsMatter(task, objects)) {
    // Nothing is deleted then, which spares each experiment the garbage collector.
    delete job?.ttlSecondsAfterFinished;
    delete cronJob?.spec.successfulJobsHistoryLimit;
    return { object: task, isRunning, finishedRuns: 0 };
  }
  if (cronJob) return { object: task, isRunning, finishedRuns: keepHistory(cronJob, job, facts) };
  if (deletesOnSuccess(task)) job.ttlSecondsAfterFinished = 0;
  return { object: task, isRunning, finishedRuns: Number(!isRunning && Boolean(facts?.hasFinishedPods)) };
}

/** As a hook of Helm or Argo CD. */
const deletesOnSuccess = ({ metadata: { annotations = {} } }: KubeObject) =>
  Object.entries(annotations).some(([key, value]) => key.endsWith('/hook-delete-policy') && /succeeded/i.test(value));

/** A hook that runs only before Helm's first install has ended when the application starts. */
const beforeInstall = (task: KubeObject): TaskFacts | undefined =>
  task.metadata.annotations?.['helm.sh/hook'] === 'pre-install'
    ? { hasEnded: true, hasFinishedPods: !deletesOnSuccess(task) }
    : undefined;

/** Long enough that a task still runs when the replacement of any pod starts to serve. */
export function runTimeOf(task: KubeObject, workloads: readonly ScenarioWorkload[]): number {
  const starts = workloads.map(({ timing, slowStartupMs = timing.startupMs }) => timing.launchMs + slowStartupMs);
  const assumed = assumedRunMs + 60_000 * Math.floor(Math.max(0, ...starts) / 60_000);
  const given = parseDuration(templateOf(task).metadata?.annotations?.[runTimeAnnotation] ?? '') ?? 0;
  return Math.min(Math.max(assumed, given), maxRunMs);
}

/** Adapts a task to the simulation, in place. */
export function prepareTask(
  task: KubeObject,
  runMs: number,
  objects: readonly KubeObject[],
  facts?: TaskFacts,
): ScenarioTask {
  const template = templateOf(task);
  const job = jobSpecOf(task);
  // Later completions would only repeat the first.
  if (job?.completions !== undefined) job.completions = Math.min(job.completions, Math.max(1, parallelismOf(task)));
  // These would end the run early, or refer to completions that it no longer has.
  for (const field of ['activeDeadlineSeconds', 'successPolicy', 'maxFailedIndexes', 'managedBy'] as const) {
    delete job?.[field];
  }
  for (const container of template.spec.containers) {
    delete container.livenessProbe;
    delete container.startupProbe;
  }
  // A readiness probe keeps traffic from a pod that does not serve.
  const staysUnready = hasService(task, objects) && template.spec.containers.some((each) => each.readinessProbe);
  annotateTiming(template, { launchMs: 0, startupMs: staysUnready ? runMs : 0, shutdownMs: 0 });
  template.metadata!.annotations![runTimeAnnotation] = formatDuration(runMs);
  return chooseRuns(task, objects, facts ?? beforeInstall(task));
}
