// Brings a scenario's tasks into the state to test. A CronJob is suspended, and its Jobs are created here as
// `kubectl create job --from` would, so that neither its schedule nor the date affects an experiment or its replay.

import type { CronJob, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { hasRunTime, runTimeAnnotation } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { collectionPath } from '../../../kubernetes/api/paths.ts';
import { findKind } from '../../../kubernetes/api/resources.ts';
import { isForbidden, isInvalid } from '../../../kubernetes/api/status.ts';
import { cronJobs, newControllerRef, pods } from '../../../kubernetes/client/index.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { jobSpecOf, templateOf } from '../input/workloads.ts';
import type { ScenarioTask } from '../scenario.ts';
import { clientOf, wasRefused } from './create-objects.ts';
import { forHollowNodes } from './objects.ts';
import { settle } from './settle.ts';
import type { World } from './world.ts';

/** For the Job controller to create its pods, and for the statuses that follow theirs. */
const reactionMs = 1500;
/** Enough to preempt a pod with the default grace period, and well below a task's run time. */
const maxStartMs = 45_000;

/** Undefined if a quota, a policy or a webhook refuses it. It then has no pods in a real cluster either. */
async function create(world: World, object: KubeObject): Promise<KubeObject | undefined> {
  const path = collectionPath(findKind(object.apiVersion, object.kind)!, object.metadata.namespace ?? 'default');
  const request = clientOf(world).request<KubeObject>('POST', path, { body: object });
  return world.simulation.finish(request).catch((error) => {
    if (isForbidden(error) || isInvalid(error) || wasRefused(world, object)) return undefined;
    throw error;
  });
}

/** As long as the controller's suffixes, so that a run does not take the name of a Job such as backup-1. */
const firstRun = 10_000_000;

function jobOf(cronJob: CronJob, number: number): KubeObject {
  const { name, namespace } = cronJob.metadata;
  const { metadata, spec } = structuredClone(cronJob.spec.jobTemplate);
  const ownerReferences = [newControllerRef(cronJob, cronJobs)];
  const identity = { name: `${name}-${number}`, namespace, ownerReferences };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata: { ...metadata, ...identity }, spec } as unknown as KubeObject;
}

/** The Jobs or the Pod of a task, with the finished ones first. */
async function runsOf(world: World, { object, finishedRuns, isRunning }: ScenarioTask): Promise<KubeObject[]> {
  const copy = forHollowNodes(object);
  const count = finishedRuns + Number(isRunning);
  if (copy.kind !== 'CronJob') return count > 0 ? [copy] : [];
  const cronJob = await create(world, { ...copy, spec: { ...copy.spec, suspend: true } });
  return cronJob
    ? Array.from({ length: count }, (_, index) => jobOf(cronJob as unknown as CronJob, firstRun + index))
    : [];
}

/** Call it on a World at rest. It leaves the World with the tasks' pods running, unless they cannot. */
export async function startTasks(world: World, tasks: readonly ScenarioTask[]): Promise<void> {
  const finished: KubeObject[] = [];
  const running: KubeObject[] = [];
  for (const task of tasks) {
    const runs = await runsOf(world, task);
    finished.push(...runs.slice(0, task.finishedRuns));
    running.push(...runs.slice(task.finishedRuns));
  }

  for (const job of finished) {
    templateOf(job).metadata!.annotations![runTimeAnnotation] = '0s';
    await create(world, job);
  }
  if (finished.length > 0) await settle(world);
  if (running.length === 0) return;

  const countReady = () => world.all(pods).filter((pod) => !hasRunTime(pod) && isReady(pod)).length;
  const readyBefore = countReady();
  const isWaiting = (pod: Pod) => hasRunTime(pod) && pod.status?.phase === 'Pending';
  for (const run of running) await create(world, run);
  await world.simulation.run(reactionMs);
  // Preempted pods get time to start elsewhere.
  await world.simulation.runUntil(() => !world.all(pods).some(isWaiting) && countReady() >= readyBefore, maxStartMs);
  await world.simulation.run(reactionMs);
}

export function controllersOfTask({ object, finishedRuns }: ScenarioTask): string[] {
  const job = jobSpecOf(object);
  if (!job) return [];
  const expires = job.ttlSecondsAfterFinished !== undefined;
  const isTrimmed = object.spec?.['successfulJobsHistoryLimit'] === finishedRuns;
  return [
    'job-controller',
    ...(object.kind === 'CronJob' ? ['cronjob-controller'] : []),
    ...(expires ? ['ttl-after-finished-controller'] : []),
    ...(expires || isTrimmed ? ['garbage-collector-controller'] : []),
  ];
}
