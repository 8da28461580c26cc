// Creates a Job's missing pods and deletes excess ones. Upstream: manageJob in pkg/controller/job.

import type { Env } from '../../../base/env/env.ts';
import { podCreations, podDeletions } from '../../../base/env/trace-payloads/access.ts';
import { elapsedSince, type Instant, instantOf } from '../../../base/lib/async/date-steps.ts';
import type { Job, Pod } from '../../api/generated/types.ts';
import {
  type Draft,
  type EventRecorder,
  type Expectations,
  jobs,
  keyOf,
  newControllerRef,
  type ReconcileContext,
  type RestClient,
  referenceTo,
} from '../../client/index.ts';
import { comparePods } from '../replicaset/pod-ranking.ts';
import { createExpected } from '../shared/expected-pods.ts';
import { deletePod, podFromTemplate } from '../shared/pod-control.ts';
import { isPodTerminating } from '../shared/pods.ts';
import type { JobBackoff } from './job-backoff.ts';
import {
  earlierFailures,
  failureAnnotations,
  hasLimitPerIndex,
  indexAnnotation,
  indexOf,
  isIndexed,
  validIndex,
} from './job-indexes.ts';
import { removeTrackingFinalizer } from './job-orphans.ts';
import { backoffMs, failureCounts, finishedAt, replacesFailedOnly, trackingFinalizer } from './job-pods.ts';
import type { Survey } from './job-survey.ts';
import type { Verdict } from './job-verdict.ts';

export interface Managed {
  /** Pods deleted in this reconcile. */
  deleted: readonly Pod[];
  error?: unknown;
  /** The remaining backoff before new pods can be created. */
  requeueAfterMs?: number | undefined;
}

interface Tools {
  env: Env;
  client: RestClient;
  recorder: EventRecorder;
  expectations: Expectations;
  backoff: JobBackoff;
}

export function newPodManager({ env, client, recorder, expectations, backoff }: Tools) {
  const nothing: Managed = { deleted: [] };

  async function remove(
    job: Job,
    pods: readonly Pod[],
    context: ReconcileContext,
    { uncounted }: { uncounted: boolean },
  ): Promise<Managed> {
    const control = { client, recorder, trace: context.trace };
    const results = await Promise.allSettled(
      pods.map(async (pod) => {
        if (uncounted) await removeTrackingFinalizer(client, pod, context.trace);
        await deletePod(control, job, pod);
      }),
    );
    return {
      deleted: pods.filter((_, i) => results[i]?.status === 'fulfilled'),
      error: results.find((result) => result.status === 'rejected')?.reason,
    };
  }

  /** Deletes the active pods of a finishing Job. They are counted once they terminate. */
  async function end(
    job: Job,
    active: readonly Pod[],
    { reason, message }: Verdict,
    context: ReconcileContext,
  ): Promise<Managed> {
    if (active.length === 0) return nothing;
    await context.plan({
      subject: referenceTo(job),
      saw: { active: active.length },
      intent: { type: 'deletePods', count: active.length, reason, message },
      reads: ['Pod'],
      writes: podDeletions(active),
    });
    return remove(job, active, context, { uncounted: false });
  }

  /** Deletes excess pods, which count as neither succeeded nor failed. */
  async function reduce(job: Job, victims: readonly Pod[], context: ReconcileContext): Promise<Managed> {
    expectations.expectDeletions(job, victims.map(keyOf));
    const result = await remove(job, victims, context, { uncounted: true });
    for (const pod of victims) if (!result.deleted.includes(pod)) expectations.deletionObserved(keyOf(job), keyOf(pod));
    return result;
  }

  async function manage(job: Job, survey: Survey, context: ReconcileContext): Promise<Managed> {
    const { active, pods, succeeded } = survey;
    const now = instantOf(env.clock);
    const wanted = wantedPods(job, survey);
    const saw = { active: active.length, succeeded, completions: job.spec?.completions ?? null };
    const victims = superfluous(job, active, active.length - wanted, now.date);
    if (victims.length > 0) {
      const why = job.spec?.suspend && { reason: 'JobSuspended', message: 'the Job is suspended' };
      await context.plan({
        subject: referenceTo(job),
        saw,
        intent: { type: 'deletePods', count: victims.length, ...why },
        reads: ['Pod'],
        writes: podDeletions(victims),
      });
      return reduce(job, victims, context);
    }
    const terminating = replacesFailedOnly(job) ? pods.filter(isPodTerminating) : [];
    const missing = wanted - active.length - terminating.length;
    if (missing <= 0) return nothing;
    const waitMs = hasLimitPerIndex(job) ? 0 : backoff.remaining(job, now);
    if (waitMs > 0) return { deleted: [], requeueAfterMs: waitMs };
    // One element per pod to create. The pods of a Job that is not Indexed have no index.
    let indexes: (number | undefined)[] = Array.from({ length: missing }, () => undefined);
    if (isIndexed(job)) {
      const free = freeIndexes(job, survey, terminating, missing);
      const waits = free.map((index) => waitOf(survey.awaiting.get(index), now));
      indexes = free.filter((_, i) => (waits[i] as number) <= 0);
      if (indexes.length === 0)
        return waits.length === 0 ? nothing : { deleted: [], requeueAfterMs: Math.min(...waits) };
    }
    await context.plan({
      subject: referenceTo(job),
      saw,
      intent: { type: 'createPods', count: indexes.length },
      reads: ['Pod'],
      writes: podCreations(indexes.length),
    });
    const control = { client, recorder, trace: context.trace };
    expectations.expectCreations(job, indexes.length);
    const draftOf = (i: number) => podOf(job, indexes[i], survey);
    return { deleted: [], error: await createExpected(control, job, expectations, indexes.length, draftOf) };
  }

  return { nothing, end, manage };
}

/** The remaining backoff of one index, with backoffLimitPerIndex. */
function waitOf(replaced: Pod | undefined, now: Instant): number {
  if (!replaced) return 0;
  const { counted, ignored } = earlierFailures(replaced);
  return backoffMs(counted + ignored + 1) - elapsedSince(finishedAt(replaced), now);
}

function wantedPods({ spec }: Job, { active, succeeded }: Survey): number {
  const { parallelism = 1, completions, suspend } = spec ?? {};
  if (suspend) return 0;
  if (completions === undefined) return succeeded > 0 ? active.length : parallelism;
  return Math.min(parallelism, Math.max(0, completions - succeeded));
}

/** At least `count` pods to delete, starting with those whose index is duplicated or out of range. */
function superfluous(job: Job, active: readonly Pod[], count: number, now: number): Pod[] {
  const equalRank = () => 0;
  const sorted = [...active].sort((a, b) => comparePods(a, b, equalRank, now));
  const out: Pod[] = [];
  if (isIndexed(job)) {
    const seenIndexes = new Set<number>();
    for (const pod of [...sorted].reverse()) {
      const index = validIndex(job, pod);
      if (index === undefined || seenIndexes.has(index)) out.push(pod);
      else seenIndexes.add(index);
    }
  }
  for (const pod of sorted) {
    if (out.length >= count) break;
    if (!out.includes(pod)) out.push(pod);
  }
  return out;
}

/** The lowest indexes that are not succeeded, failed or in progress. */
function freeIndexes(job: Job, survey: Survey, terminating: readonly Pod[], count: number): number[] {
  const { active, succeededIndexes, failedIndexes } = survey;
  const taken = new Set([...active, ...terminating].map(indexOf));
  const free: number[] = [];
  for (let index = 0; index < (job.spec?.completions ?? 0) && free.length < count; index++)
    if (!taken.has(index) && !succeededIndexes.has(index) && !failedIndexes?.has(index)) free.push(index);
  return free;
}

// The maximum length of a generateName prefix.
const maxPrefix = 58;

function podOf(job: Job, index: number | undefined, { awaiting }: Survey): Draft<Pod> {
  const owner = newControllerRef(job, jobs);
  const { name } = job.metadata;
  const maxNameLength = maxPrefix - `-${index}-`.length;
  const prefix = index === undefined ? name : `${name.slice(0, maxNameLength)}-${index}`;
  const pod = podFromTemplate(job.spec?.template ?? {}, prefix, owner);
  const identity = {
    'batch.kubernetes.io/controller-uid': job.metadata.uid ?? '',
    'batch.kubernetes.io/job-name': name,
  };
  pod.metadata.labels = { ...identity, ...pod.metadata.labels };
  pod.metadata.finalizers = [...new Set([...(pod.metadata.finalizers ?? []), trackingFinalizer])];
  if (index === undefined) return pod;
  pod.metadata.annotations = {
    ...pod.metadata.annotations,
    [indexAnnotation]: String(index),
    ...(hasLimitPerIndex(job) ? failureAnnotations(awaiting.get(index), (failed) => failureCounts(job, failed)) : {}),
  };
  pod.metadata.labels = { ...pod.metadata.labels, [indexAnnotation]: String(index) };
  pod.spec.hostname = `${name}-${index}`;
  const env = {
    name: 'JOB_COMPLETION_INDEX',
    valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: `metadata.labels['${indexAnnotation}']` } },
  };
  for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    if (!container.env?.some((each) => each.name === env.name)) container.env = [...(container.env ?? []), env];
  }
  return pod;
}
