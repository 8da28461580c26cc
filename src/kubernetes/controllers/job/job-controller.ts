// Runs pods until enough of them have succeeded. Upstream: pkg/controller/job.
// Invariants: at most `parallelism` pods are active; each finished pod is counted once (job-tracking.ts); failed pods
// are replaced with exponential backoff; once the outcome is decided (job-verdict.ts), the pods are terminated before
// the Job is marked Complete or Failed.

import { rfc3339 } from '../../../base/env/clock.ts';
import { instantOf } from '../../../base/lib/async/date-steps.ts';
import type { Job, JobCondition, JobStatus, Pod } from '../../api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../api/selection/labels.ts';
import { findCondition, setCondition } from '../../client/conditions.ts';
import { semanticEqual, withoutZeros } from '../../client/equality.ts';
import {
  claimObjects,
  controllerUidIndex,
  Expectations,
  isTransient,
  jobs,
  keyOf,
  OwnWrites,
  pods as podResource,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import { type InitController, together } from '../shared/context.ts';
import { CurrentPods } from '../shared/current-pods.ts';
import { ownedPodHandler, podsByController } from '../shared/owned-pods.ts';
import { isPodReady, isPodTerminating } from '../shared/pods.ts';
import { soonest } from '../shared/soonest.ts';
import { JobBackoff } from './job-backoff.ts';
import { newPodManager } from './job-manage.ts';
import { initOrphanPods } from './job-orphans.ts';
import { trackingFinalizer } from './job-pods.ts';
import { surveyOf } from './job-survey.ts';
import { track } from './job-tracking.ts';
import { completed, untilDeadline, type Verdict, verdictOf } from './job-verdict.ts';
import { ReleasedPods } from './released-pods.ts';

const name = 'job-controller';
const selectorOf = ({ spec }: Job) => labelSelectorAsSelector(spec?.selector);

export const initJobController: InitController = (manager) => {
  const { env, client, informers, config, controller } = manager;
  const queue = new WorkQueue({ clock: env.clock });
  const backoff = new JobBackoff();
  const writes = new OwnWrites();
  const recorder = manager.recorder(name);
  const jobInformer = informers.of(jobs);
  const podInformer = informers.of(podResource);
  const expectations = new Expectations(env.clock, podInformer);
  podInformer.addIndex(podsByController, controllerUidIndex);
  const currentPods = new CurrentPods(client, podInformer);
  /** The status that this controller manager last wrote or reconciled from, by key of each running Job. */
  const knownStatuses = new Map<string, JobStatus>();
  const forget = (job: Job) => {
    backoff.forget(job);
    currentPods.forget(job);
    knownStatuses.delete(keyOf(job));
  };
  jobInformer.addHandler({
    onAddOrUpdate: queue.addObject,
    onDelete: (job) => {
      expectations.delete(keyOf(job));
      forget(job);
    },
  });
  podInformer.addHandler(ownedPodHandler(jobInformer, queue, expectations, selectorOf));
  const released = new ReleasedPods(client, podInformer);
  const podManager = newPodManager({ env, client, recorder, expectations, backoff });

  /** The Job's pods, after adopting what it selects and releasing what it no longer does. */
  async function claimPods(job: Job, { trace }: ReconcileContext): Promise<Pod[]> {
    // The API server gives every Job a selector. Without one, fall back to owner references.
    if (!job.spec?.selector) return podInformer.lister.byIndex(podsByController, job.metadata.uid ?? '');
    const selector = selectorOf(job);
    const matches = (pod: Pod) => selectorMatches(selector, pod.metadata.labels);
    return claimObjects(
      {
        client,
        owner: job,
        ownerResource: jobs,
        dependentResource: podResource,
        matches,
        finalizer: trackingFinalizer,
        trace,
      },
      await currentPods.of(job, selector, matches, trace),
    );
  }

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const cached = jobInformer.lister.getByKey(key);
    if (writes.awaited(key, cached)) return {};
    if (!cached || !isOurs(cached)) return {};
    if (isFinished(cached)) {
      forget(cached);
      return {};
    }
    const { completions = 1, parallelism = 1 } = cached.spec ?? {};
    context.allowBurst({ metadata: cached.metadata, pods: Math.max(completions, parallelism) });
    // Another controller manager updated the counts. A stale pod cache would make this one count the same pods again.
    if (cached.status?.startTime && !statusEqual(knownStatuses.get(key), cached.status)) currentPods.doubt(cached);
    knownStatuses.set(key, cached.status ?? {});
    const instant = instantOf(env.clock);
    const now = instant.date;
    const suspended = cached.spec?.suspend === true;
    const startTime = cached.status?.startTime ?? (suspended ? undefined : rfc3339(now));
    const job: Job = { ...cached, status: { ...cached.status, ...(startTime ? { startTime } : {}) } };
    // Capture both before reading the pods, so that the pods read include everything observed.
    const expectationsMet = expectations.satisfied(job);
    const applyReleases = released.known();
    const pods = (await claimPods(cached, context)).map(applyReleases);
    const survey = surveyOf(job, pods);
    backoff.note(job, pods);

    let verdict = verdictOf(job, survey, instant);
    let suspensionStatus: JobStatus = {};
    let { deleted, error, requeueAfterMs } = podManager.nothing;
    if (verdict) {
      ({ deleted, error } = await podManager.end(job, survey.active, verdict, context));
      // Pods that could not be deleted, or are not in the cache yet, would go uncounted.
      if (error !== undefined || !expectationsMet) verdict = undefined;
    } else {
      const managed = expectationsMet && !job.metadata.deletionTimestamp;
      if (managed) ({ deleted, error, requeueAfterMs } = await podManager.manage(job, survey, context));
      const { completions } = job.spec ?? {};
      const enough = completions === undefined ? survey.succeeded > 0 : survey.succeeded >= completions;
      if (enough && survey.active.length === deleted.length) verdict = completed;
      else if (managed) suspensionStatus = noteSuspension(job, now);
    }

    // A create request that got no response may still have succeeded.
    if (isTransient(error)) currentPods.doubt(job);

    const tracked = track(job, survey, verdict);
    const status: JobStatus = { ...tracked.status, ...suspensionStatus };
    const stillActive = survey.active.filter((pod) => !deleted.includes(pod));
    status.active = stillActive.length;
    status.ready = stillActive.filter(isPodReady).length;
    status.terminating = pods.filter(isPodTerminating).length + deleted.length;
    let final: JobCondition | undefined;
    if (verdict) {
      const common = { status: 'True', reason: verdict.reason, message: verdict.message };
      status.conditions = withCondition(status.conditions, { type: verdict.type, ...common }, now);
      if (tracked.settled && status.active === 0 && status.terminating === 0) {
        final = { type: verdict.type === 'FailureTarget' ? 'Failed' : 'Complete', ...common };
        status.conditions = withCondition(status.conditions, final, now);
        if (final.type === 'Complete') status.completionTime = rfc3339(now);
      }
    }
    if (!statusEqual(cached.status, status)) {
      if (final) {
        const saw = { succeeded: status.succeeded ?? 0, failed: status.failed ?? 0, verdict: final.reason ?? '' };
        await context.plan({ subject: referenceTo(job), saw, intent: { type: 'finishJob', condition: final.type } });
      }
      writes.note(await client.updateStatus(jobs, { ...job, status }, { trace: context.trace }));
      knownStatuses.set(key, status);
      if (final && verdict) recordEnd(job, status, verdict, context);
    }
    // Remove finalizers only after the UIDs are recorded. Await every removal, because the next reconcile would treat
    // one still in flight as complete.
    const releases = await Promise.allSettled(tracked.release.map((pod) => released.release(pod, context.trace)));
    error ??= releases.find((release) => release.status === 'rejected')?.reason;
    if (error !== undefined) throw error;
    const deadline = verdict ? undefined : untilDeadline({ ...job, status }, pods, instant);
    const waits = [requeueAfterMs, deadline, expectations.expiresIn(job), currentPods.recheckIn(job)];
    return { requeueAfterMs: soonest(waits) };
  }

  /** The status changes for suspending or resuming a Job. */
  function noteSuspension(job: Job, now: number): JobStatus {
    const hasCondition = findCondition(job.status?.conditions, 'Suspended')?.status === 'True';
    const suspended = job.spec?.suspend === true;
    if (suspended === hasCondition) return {};
    const [event, reason, message] = suspended
      ? ['Suspended', 'JobSuspended', 'Job suspended']
      : ['Resumed', 'JobResumed', 'Job resumed'];
    const condition = { type: 'Suspended', status: suspended ? 'True' : 'False', reason, message };
    recorder.event(job, 'Normal', event, message);
    return {
      conditions: withCondition(job.status?.conditions, condition, now),
      // Resuming resets the activeDeadlineSeconds timer.
      ...(suspended ? {} : { startTime: rfc3339(now) }),
    };
  }

  function recordEnd(
    job: Job,
    status: JobStatus,
    { type, reason, message }: Verdict,
    { trace }: ReconcileContext,
  ): void {
    if (type === 'FailureTarget') {
      recorder.event(job, 'Warning', reason, message, { trace });
      return;
    }
    if ((status.succeeded ?? 0) > (job.spec?.completions ?? Number.POSITIVE_INFINITY)) {
      const text = 'Too many succeeded pods running after completion count reached';
      recorder.event(job, 'Warning', 'TooManySucceededPods', text, { trace });
    }
    recorder.event(job, 'Normal', 'Completed', 'Job completed', { trace });
  }

  return together(
    controller(name, { queue, reconcile, workers: config.workers }),
    initOrphanPods(manager, name, (job) => isOurs(job) && isFinished(job)),
  );
};

/** False if spec.managedBy delegates the Job to an external controller. */
const isOurs = ({ spec }: Job): boolean =>
  (spec?.managedBy ?? 'kubernetes.io/job-controller') === 'kubernetes.io/job-controller';

export function isFinished(job: Job): boolean {
  return ['Complete', 'Failed'].some((type) => findCondition(job.status?.conditions, type)?.status === 'True');
}

function withCondition(
  conditions: readonly JobCondition[] | undefined,
  condition: JobCondition,
  now: number,
): JobCondition[] {
  const time = rfc3339(now);
  const known = findCondition(conditions, condition.type);
  const lastProbeTime = known?.status === condition.status ? known.lastProbeTime : time;
  return setCondition(conditions, { ...condition, lastProbeTime }, time);
}

function statusEqual(a: JobStatus | undefined, b: JobStatus): boolean {
  const { uncountedTerminatedPods: x = {}, ...left } = a ?? {};
  const { uncountedTerminatedPods: y = {}, ...right } = b;
  return semanticEqual(x, y) && semanticEqual(withoutZeros(left), withoutZeros(right));
}
