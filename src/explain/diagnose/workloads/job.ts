// Diagnoses a Job: why it failed, or what it waits for.

import { pluralize } from '../../../base/lib/pluralize.ts';
import type { CoreV1Event, Job, JobCondition, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isStartingSlowly } from '../../../kubernetes/api/slow-start.ts';
import { getControllerOf } from '../../../kubernetes/client/controller/owner-references.ts';
import { patchOf } from '../../causes/edit.ts';
import { causeIn, stuckOn, withFindings } from '../../causes/ranking.ts';
import { type ClusterReader, eventsAbout, keyOf, newest, ownedBy, timeOfEvent } from '../../cluster-reader.ts';
import { code, type Explanation, formatList, joinSentences, sentence } from '../../explanation.ts';
import { eventObservation, field, locatedAt } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { conditionField } from '../conditions.ts';
import { explainStoppedManager } from '../control-plane.ts';
import { controllerErrorOf, explainError } from '../controller-error.ts';
import { explainPod } from '../pods/pod.ts';
import { startingSlowly } from '../pods/slowness.ts';
import { asHistory, beforeRestart, createdPods, lastPods } from './deleted-pods.ts';
import { throughPod } from './pod-counts.ts';
import { explainRefusal } from './pod-refusal.ts';
import { workloadsOf } from './pod-template.ts';
import { workloadCauses } from './workload-causes.ts';

const startFailureReason = /^Failed(?:Create\w*|Scheduling|Mount|AttachVolume)?$/;
/** These Events only follow the one that has the error. */
const pullState = /^Error: (?:ErrImagePull|ImagePullBackOff)$/;

const backoffLimitOf = ({ spec }: Job) => spec.backoffLimit ?? 6;

export const trueCondition = ({ status }: Job, type: string) =>
  status?.conditions?.find((each) => each.type === type && each.status === 'True');

const isUnfinished = ({ status }: Pod) => status?.phase === 'Pending' || status?.phase === 'Running';

function describeFailure(job: Job, { reason, message }: JobCondition): string {
  const { spec, status } = job;
  if (reason === 'DeadlineExceeded') {
    return `It exceeded its activeDeadlineSeconds (${spec?.activeDeadlineSeconds}) and was terminated.`;
  }
  if (reason !== 'BackoffLimitExceeded') return `It has failed: ${sentence(message ?? reason ?? '')}`;
  if (spec.template.spec?.restartPolicy === 'OnFailure')
    return `Its container failed until backoffLimit (${backoffLimitOf(job)}) was reached.`;
  return `It has failed after ${pluralize(status?.failed ?? 0, 'failed pod')}: backoffLimit is ${backoffLimitOf(job)}.`;
}

/** The last failure to create or start a pod, unless a container started later. Events outlast a deleted pod. */
async function startFailure(reader: ClusterReader, job: Job): Promise<CoreV1Event | undefined> {
  const own = await eventsAbout(reader, job);
  const created = await createdPods(reader, job);
  const isOwnPod = (name: string | undefined) => created.some((each) => each.name === name);
  const all = await reader.list<CoreV1Event>('Event', job.metadata.namespace);
  const events = [...own, ...all.filter(({ involvedObject: { kind, name } }) => kind === 'Pod' && isOwnPod(name))];
  const lastStart = Math.max(...events.filter(({ reason }) => reason === 'Started').map(timeOfEvent));
  return events
    .filter(({ reason = '', message = '' }) => startFailureReason.test(reason) && !pullState.test(message))
    .sort((a, b) => timeOfEvent(b) - timeOfEvent(a))
    .find((event) => timeOfEvent(event) > lastStart);
}

/** The containers of a pod in which some have succeeded and all others still run. */
function lingering(pod: Pod) {
  const statuses = pod.status?.containerStatuses ?? [];
  const running = statuses.filter(({ state }) => state?.running);
  const exited = statuses.filter(({ state }) => state?.terminated?.exitCode === 0);
  const [first, ...others] = [...running, ...exited].map(({ name, state }) =>
    field(pod, `status.containerStatuses[${name}].state`, state),
  );
  if (!first || running.length === 0 || exited.length === 0) return undefined;
  const names = (containers: typeof statuses) => containers.map(({ name }) => name);
  return { ...locatedAt(first, ...others), running: names(running), exited: names(exited) };
}

function throughDeletedPod(job: Job, failed: JobCondition, pod: Pod, why: Explanation): Explanation {
  const intro = `${describeFailure(job, failed)} Its pod ${pod.metadata.name}, as it was before its deletion:`;
  return { ...asHistory(pod, why), sentence: joinSentences(intro, why.sentence) };
}

/** The controller deletes the pods that still run when a Job fails. Undefined unless one of them was failing. */
async function explainInterrupted(reader: ClusterReader, job: Job, failed: JobCondition) {
  for (const pod of (await lastPods(reader, job)).filter(isUnfinished)) {
    const own = await explainPod(reader, failed.reason === 'BackoffLimitExceeded' ? beforeRestart(pod) : pod);
    const containers = own.state !== 'stuck' && failed.reason === 'DeadlineExceeded' && lingering(pod);
    const why = containers ? stuckOn(workloadCauses.jobPodKeptRunning(containers)) : own;
    // With restartPolicy OnFailure, the last restart may be under way.
    const hasCrashed = pod.status?.containerStatuses?.some(({ restartCount }) => restartCount > 0);
    if (why.state !== 'stuck' && !(hasCrashed && why.state === 'waiting')) continue;
    return throughDeletedPod(job, failed, pod, why);
  }
  return undefined;
}

async function explainFailure(
  reader: ClusterReader,
  job: Job,
  failed: JobCondition,
  pod: Pod | undefined,
): Promise<Explanation> {
  const symptom = describeFailure(job, failed);
  const isOverdue = failed.reason === 'DeadlineExceeded';
  // At a deadline, the attempt that was under way says more than an earlier one.
  const interrupted = isOverdue || !pod ? await explainInterrupted(reader, job, failed) : undefined;
  if (interrupted && causeIn(interrupted)) return interrupted;
  if (pod) return { ...throughPod(symptom, pod, await explainPod(reader, pod)), state: 'stuck' };
  const deleted = lastFailed(await lastPods(reader, job));
  if (deleted) return throughDeletedPod(job, failed, deleted, await explainPod(reader, deleted));

  const event = await startFailure(reader, job);
  if (event) {
    const cause = workloadCauses.jobPodNeverStarted({
      message: event.message ?? '',
      evidence: [eventObservation(event)],
    });
    return { ...stuckOn(cause), sentence: symptom };
  }
  if (isOverdue) {
    const seconds = job.spec.activeDeadlineSeconds;
    const location = locatedAt(field(job, 'spec.activeDeadlineSeconds', seconds));
    return interrupted ?? stuckOn(workloadCauses.jobDeadlineExceeded({ ...location, seconds, relevance: 'decisive' }));
  }
  const error = failed.reason === 'BackoffLimitExceeded' ? undefined : await controllerErrorOf(reader, job);
  if (error) return explainError(error);
  if (job.spec.template.spec?.restartPolicy !== 'OnFailure') {
    return interrupted ?? { state: 'stuck', sentence: `${symptom} No failed pod is left.` };
  }
  const [cron] = await workloadsOf(reader, job);
  const keepsPods = { spec: { jobTemplate: { spec: { template: { spec: { restartPolicy: 'Never' } } } } } };
  const lostLog = workloadCauses.jobLogDeleted({
    ...locatedAt(field(job, 'spec.template.spec.restartPolicy', 'OnFailure')),
    relevance: 'onPath',
    rerun: getControllerOf(job.metadata) || job.spec.manualSelector ? undefined : keyOf(job),
    edit: cron && patchOf(keyOf(cron), keepsPods),
  });
  return withFindings(interrupted ?? { state: 'stuck', sentence: symptom }, lostLog);
}

async function explainProgress(reader: ClusterReader, job: Job, pods: readonly Pod[]): Promise<Explanation> {
  const { spec, status = {} } = job;
  let pending: [Pod, Explanation] | undefined;
  for (const pod of pods.filter(isUnfinished)) {
    const why = await explainPod(reader, pod);
    if (why.state === 'stuck') return throughPod('', pod, why);
    const containers = lingering(pod);
    if (containers) {
      const [exited, running] = [containers.exited, containers.running].map((names) => formatList(names.map(code)));
      return {
        state: 'waiting',
        sentence: `In ${pod.metadata.name}, ${exited} exited, but not ${running}. A Job's pod completes only when all its containers have exited.`,
        findings: [workloadCauses.jobMayHaveSidecar({ ...containers, basis: 'inferred' })],
        about: keyOf(pod),
      };
    }
    if (pod.status?.phase === 'Pending') pending ??= [pod, why];
  }

  const refusal = await explainRefusal(reader, job, 'The API server rejects its pods.');
  if (refusal) return refusal;
  const retries = status.failed ? `, ${status.failed} failed (backoffLimit is ${backoffLimitOf(job)})` : '';
  const wanted = pluralize(spec?.completions ?? 1, 'pod');
  const starting = pods.find(isStartingSlowly);
  const progress = joinSentences(
    `It is in progress: ${status.succeeded ?? 0} of ${wanted} done, ${status.active ?? 0} active${retries}.`,
    starting && `${starting.metadata.name} ${startingSlowly}.`,
  );
  const retried = lastFailed(pods);
  if (retried) return { ...throughPod(progress, retried, await explainPod(reader, retried)), state: 'waiting' };
  if (!pending) return { state: 'waiting', sentence: progress };
  const [pod, why] = pending;
  return { ...throughPod(progress, pod, why), state: 'waiting', about: why.about };
}

/** A pod that the controller has deleted did not fail by itself. */
const lastFailed = (pods: readonly Pod[]) =>
  newest(pods.filter(({ metadata, status }) => status?.phase === 'Failed' && !metadata.deletionTimestamp));

export const suspendedJob: Rule<Job> = (_, job) => {
  if (!job.spec.suspend) return undefined;
  const edit = patchOf(keyOf(job), { spec: { suspend: false } });
  return workloadCauses.jobSuspended({ ...locatedAt(field(job, 'spec.suspend', true)), edit });
};

export const lacksParallelism: Rule<Job> = (_, job) =>
  job.spec.parallelism === 0
    ? workloadCauses.jobWithoutParallelism(locatedAt(field(job, 'spec.parallelism', 0)))
    : undefined;

export async function explainJob(reader: ClusterReader, job: Job): Promise<Explanation> {
  if (trueCondition(job, 'Complete')) {
    return {
      state: 'ok',
      sentence: `It is complete: ${pluralize(job.status?.succeeded ?? 0, 'pod')} exited with code 0.`,
    };
  }

  const pods = ownedBy(await reader.list<Pod>('Pod', job.metadata.namespace), job);
  const failed = trueCondition(job, 'Failed') ?? trueCondition(job, 'FailureTarget');
  if (failed) {
    const why = await explainFailure(reader, job, failed, lastFailed(pods));
    const observations = [conditionField(job, failed), ...(why.observations ?? [])];
    const [cron] = await workloadsOf(reader, job);
    return { ...why, observations, ...(!cron && { specSource: { type: 'failedJob', holder: keyOf(job) } }) };
  }
  const findings = await causesOf(reader, 'unfinishedJob', job);
  if (findings.length > 0) return { state: 'stuck', sentence: '', findings };
  const outage = pods.length === 0 && (await explainStoppedManager(reader, 'It has no pods'));
  return outage || explainProgress(reader, job, pods);
}
