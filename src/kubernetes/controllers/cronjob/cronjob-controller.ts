// Creates Jobs on a cron schedule. Upstream: pkg/controller/cronjob.
// Invariants: a Job's name derives from its scheduled minute, so no run is duplicated, even across leader changes;
// after downtime only the latest missed run starts, and only if it is within startingDeadlineSeconds.

import { rfc3339 } from '../../../base/env/clock.ts';
import { attempt, messageOf } from '../../../base/lib/errors.ts';
import type { CronJob, Job, ObjectReference } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { type CronSchedule, parseCron, UnknownTimeZoneError } from '../../api/validation/workloads/cron-schedule.ts';
import { semanticEqual } from '../../client/equality.ts';
import {
  causeOf,
  controllerUidIndex,
  cronJobs,
  getControllerOf,
  ignoreNotFound,
  isAlreadyExists,
  isNotFound,
  jobs,
  keyOf,
  namespacedKey,
  newControllerRef,
  OwnWrites,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  WorkQueue,
} from '../../client/index.ts';
import { isFinished } from '../job/job-controller.ts';
import type { InitController } from '../shared/context.ts';
import { nextTime } from './cron-schedule.ts';

const name = 'cronjob-controller';
const jobsByOwner = 'controllerUid';
const scheduledAnnotation = 'batch.kubernetes.io/cronjob-scheduled-timestamp';
// More missed runs than this suggest clock skew.
const manyMissed = 100;
/** Beyond `manyMissed`, only the last three days are searched for the latest due time. */
const catchUpMs = 3 * 86_400_000;
const maxCountedMissed = 10_000;
/** When the date steps forward past a run, the run starts at once only if it was due within this many ms. */
const justDueMs = 10_000;
/** Time for the API servers' clocks to step too, so that no Job is dated before its scheduled time. */
const afterStepMs = 1000;
/** Added to the wait for the next run, so that the timer does not fire just before it is due. */
const timerMarginMs = 100;

export const initCronJobController: InitController = ({
  env,
  client,
  informers,
  recorder: newRecorder,
  controller,
}) => {
  const queue = new WorkQueue({ clock: env.clock });
  const recorder = newRecorder(name);
  const writes = new OwnWrites();
  /** UIDs of Jobs that this controller deleted and that are still in the cache. */
  const deleted = new Set<string>();
  const cronInformer = informers.of(cronJobs);
  const jobInformer = informers.of(jobs);
  jobInformer.addIndex(jobsByOwner, controllerUidIndex);
  cronInformer.addHandler({ onAddOrUpdate: queue.addObject });
  const jobChanged = (job: Job) => {
    const owner = getControllerOf(job.metadata);
    if (owner?.kind === 'CronJob') queue.add(namespacedKey(job.metadata.namespace, owner.name), causeOf(job));
  };
  jobInformer.addHandler({
    onAddOrUpdate: jobChanged,
    onDelete(job) {
      deleted.delete(job.metadata.uid ?? '');
      jobChanged(job);
    },
  });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const cached = cronInformer.lister.getByKey(key);
    if (writes.awaited(key, cached)) return {};
    if (!cached || cached.metadata.deletionTimestamp) return {};
    const cron = structuredClone(cached);
    const known = jobInformer.lister.byIndex(jobsByOwner, cron.metadata.uid ?? '');
    await trimHistory(cron, known.filter(isPresent), context);
    const own = known.filter(isPresent);
    await syncActiveJobs(cron, own, context);
    let requeueAfterMs: number | undefined;
    if (!cron.spec.suspend) requeueAfterMs = await runDue(cron, own, context);
    if (!semanticEqual(cron.status ?? {}, cached.status ?? {})) {
      writes.note(await client.updateStatus(cronJobs, cron, { trace: context.trace }));
    }
    return requeueAfterMs === undefined ? {} : { requeueAfterMs };
  }

  const isPresent = (job: Job) => !deleted.has(job.metadata.uid ?? '');

  /** Starts the latest due run, if any. Returns the ms until the next one. */
  async function runDue(cron: CronJob, own: readonly Job[], context: ReconcileContext): Promise<number | undefined> {
    const { trace } = context;
    const now = env.clock.now();
    let schedule: CronSchedule;
    try {
      schedule = scheduleOf(cron);
    } catch (error) {
      const reason =
        cron.spec.timeZone && error instanceof UnknownTimeZoneError ? 'UnknownTimeZone' : 'UnparseableSchedule';
      recorder.event(cron, 'Warning', reason, `unparseable schedule "${cron.spec.schedule}": ${messageOf(error)}`, {
        trace,
      });
      return undefined;
    }
    const { due, missed, next } = dueTime(cron, schedule, now);
    const untilNext = next === undefined ? undefined : next - now + timerMarginMs;
    if (missed > manyMissed) {
      const message = 'too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew';
      recorder.event(cron, 'Warning', 'TooManyMissedTimes', message, { trace });
    }
    if (due === undefined) return untilNext;
    const dueMinute = Math.floor(due / 60_000);
    const jobName = `${cron.metadata.name}-${dueMinute}`;
    const { namespace } = cron.metadata;
    const active = cron.status?.active ?? [];
    if (own.some((job) => job.metadata.name === jobName) || active.some((each) => each.name === jobName))
      return untilNext;
    if (cron.spec.concurrencyPolicy === 'Forbid' && active.length > 0) {
      recorder.event(
        cron,
        'Normal',
        'JobAlreadyActive',
        'Not starting job because prior execution is running and concurrency policy is Forbid',
        { trace },
      );
      return untilNext;
    }
    await context.plan({
      subject: referenceTo(cron),
      saw: { due: rfc3339(due), active: active.length },
      intent: { type: 'create', kind: 'Job', name: jobName },
      reads: ['Job'],
      writes: [{ verb: 'create', kind: 'Job', name: jobName }],
    });
    if (cron.spec.concurrencyPolicy === 'Replace') {
      for (const job of own)
        if (active.some(({ uid }) => uid === job.metadata.uid)) await deleteJob(cron, job, context);
    }
    const { metadata, spec } = cron.spec.jobTemplate;
    try {
      const job = await client.create(
        jobs,
        {
          metadata: {
            name: jobName,
            namespace,
            labels: metadata?.labels ?? {},
            annotations: { ...metadata?.annotations, [scheduledAnnotation]: rfc3339(due) },
            ownerReferences: [newControllerRef(cron, cronJobs)],
          },
          spec: spec ?? { template: {} },
        },
        { trace },
      );
      recorder.event(cron, 'Normal', 'SuccessfulCreate', `Created job ${jobName}`, { trace });
      const reference: ObjectReference = {
        apiVersion: 'batch/v1',
        kind: 'Job',
        namespace,
        name: jobName,
        uid: job.metadata.uid,
        resourceVersion: job.metadata.resourceVersion,
      };
      cron.status = { ...cron.status, active: [...(cron.status?.active ?? []), reference] };
    } catch (error) {
      if (!isAlreadyExists(error)) {
        recorder.event(cron, 'Warning', 'FailedCreate', `Error creating job: ${messageOf(error)}`, { trace });
        throw error;
      }
    }
    cron.status = { ...cron.status, lastScheduleTime: rfc3339(due) };
    return untilNext;
  }

  /** Drops finished and missing Jobs from status.active. Manually created Jobs are not listed; they cause an Event. */
  async function syncActiveJobs(cron: CronJob, own: readonly Job[], context: ReconcileContext): Promise<void> {
    const { trace } = context;
    const active: ObjectReference[] = [];
    for (const reference of cron.status?.active ?? []) {
      const job = own.find((each) => each.metadata.uid === reference.uid);
      if (job && isFinished(job)) {
        const condition = job.status?.conditions?.find(
          ({ type, status }) => status === 'True' && /^(Complete|Failed)$/.test(type),
        );
        const message = `Saw completed job: ${reference.name}, condition: ${condition?.type}`;
        recorder.event(cron, 'Normal', 'SawCompletedJob', message, { trace });
      } else if (job || (await exists(reference, context))) active.push(reference);
      else recorder.event(cron, 'Normal', 'MissingJob', `Active job went missing: ${reference.name}`, { trace });
    }
    const listed = new Set(active.map(({ uid }) => uid));
    for (const job of own) {
      if (isFinished(job) || listed.has(job.metadata.uid)) continue;
      const { namespace, name: jobName, uid, annotations } = job.metadata;
      if (annotations?.[scheduledAnnotation]) {
        active.push({ apiVersion: 'batch/v1', kind: 'Job', namespace, name: jobName, uid });
        continue;
      }
      const message = `Saw a job that the controller did not create or forgot: ${jobName}`;
      recorder.event(cron, 'Warning', 'UnexpectedJob', message, { trace });
    }
    const completions = own.flatMap((job) => (job.status?.completionTime ? [job.status.completionTime] : [])).sort();
    const lastSuccessfulTime = completions.at(-1) ?? cron.status?.lastSuccessfulTime;
    cron.status = { ...cron.status, active, ...(lastSuccessfulTime ? { lastSuccessfulTime } : {}) };
  }

  /** A live read, because a newly created Job may not be in the cache yet. */
  async function exists({ namespace, name: jobName = '', uid }: ObjectReference, { trace }: ReconcileContext) {
    if (deleted.has(uid ?? '')) return false;
    try {
      return (await client.get(jobs, { namespace, name: jobName }, { trace })).metadata.uid === uid;
    } catch (error) {
      if (isNotFound(error)) return false;
      throw error;
    }
  }

  async function trimHistory(cron: CronJob, own: readonly Job[], context: ReconcileContext): Promise<void> {
    const limits = [
      ['Complete', cron.spec.successfulJobsHistoryLimit ?? 3],
      ['Failed', cron.spec.failedJobsHistoryLimit ?? 1],
    ] as const;
    for (const [type, limit] of limits) {
      const ended = own
        .filter((job) => job.status?.conditions?.some((each) => each.type === type && each.status === 'True'))
        .filter((job) => !job.metadata.deletionTimestamp)
        .sort((a, b) => ((a.status?.startTime ?? '') < (b.status?.startTime ?? '') ? -1 : 1));
      for (const job of ended.slice(0, Math.max(0, ended.length - limit))) await deleteJob(cron, job, context);
    }
  }

  /** Deletes the Job and removes it from status.active. */
  async function deleteJob(cron: CronJob, job: Job, { trace }: ReconcileContext): Promise<void> {
    const { uid = '' } = job.metadata;
    await client.delete(jobs, job.metadata, { propagationPolicy: 'Background' }, { trace }).catch(ignoreNotFound);
    if (jobInformer.lister.get(job.metadata.namespace, job.metadata.name)?.metadata.uid === uid) deleted.add(uid);
    const active = cron.status?.active?.filter((each) => each.uid !== uid);
    cron.status = { ...cron.status, ...(active && { active }) };
    recorder.event(cron, 'Normal', 'SuccessfulDelete', `Deleted job ${job.metadata.name}`, { trace });
  }

  /**
   * Resets the timers after a clock step, which they ignore: they would be late for the next run. Runs that were missed
   * while the computer slept wait for a timer, so that they do not all start together.
   */
  function rearm(): void {
    const now = env.clock.now();
    for (const cron of cronInformer.lister.list()) {
      const schedule = cron.spec.suspend ? undefined : attempt(() => scheduleOf(cron));
      if (!schedule) continue;
      const { due = -Infinity, next } = dueTime(cron, schedule, now);
      if (now - due < justDueMs) queue.addAfter(keyOf(cron), afterStepMs);
      else if (next !== undefined) queue.addAfter(keyOf(cron), next - now + timerMarginMs);
    }
  }

  const runnable = controller(name, { queue, reconcile });
  return { run: (signal) => runnable.run(signal).finally(env.clock.timeSync?.onStep(rearm)) };
};

const scheduleOf = ({ spec }: CronJob) => parseCron(spec.schedule, spec.timeZone ?? 'UTC');

interface Due {
  due?: number;
  missed: number;
  next?: number | undefined;
}

/** The latest time due since the last run, the number of missed times, and the next scheduled time. */
function dueTime(cron: CronJob, schedule: CronSchedule, now: number): Due {
  const { startingDeadlineSeconds } = cron.spec;
  let earliest = parseTime(cron.status?.lastScheduleTime ?? cron.metadata.creationTimestamp ?? '') ?? now;
  if (startingDeadlineSeconds !== undefined) earliest = Math.max(earliest, now - startingDeadlineSeconds * 1000);
  if ('everyMs' in schedule) {
    const first = nextTime(schedule, earliest) ?? now;
    if (first > now) return { missed: 0, next: first };
    const latest = now - ((now - first) % schedule.everyMs);
    return { due: latest, missed: (latest - first) / schedule.everyMs + 1, next: latest + schedule.everyMs };
  }
  const next = nextTime(schedule, now);
  let due: number | undefined;
  let missed = 0;
  for (let at = nextTime(schedule, earliest); at !== undefined && at <= now; at = nextTime(schedule, at)) {
    due = at;
    missed++;
    // Far behind: skip ahead instead of counting every missed time.
    if (missed === manyMissed + 1) at = Math.max(at, now - catchUpMs);
    if (missed > maxCountedMissed) break;
  }
  return due === undefined ? { missed, next } : { due, missed, next };
}
