// Deletes Jobs that ended ttlSecondsAfterFinished ago. Upstream: pkg/controller/ttlafterfinished.

import { elapsedSince, type Instant, instantOf } from '../../../base/lib/async/date-steps.ts';
import type { Job } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import {
  isNotFound,
  jobs,
  type ReconcileContext,
  type ReconcileResult,
  referenceTo,
  splitKey,
  WorkQueue,
} from '../../client/index.ts';
import { isFinished } from '../job/job-controller.ts';
import type { InitController } from '../shared/context.ts';

const name = 'ttl-after-finished-controller';

export const initTtlAfterFinishedController: InitController = ({ env, client, informers, controller }) => {
  const queue = new WorkQueue({ clock: env.clock });
  const jobInformer = informers.of(jobs);
  const enqueue = (job: Job) => {
    if (job.spec?.ttlSecondsAfterFinished !== undefined && isFinished(job)) queue.addObject(job);
  };
  jobInformer.addHandler({ onAddOrUpdate: enqueue });

  async function reconcile(key: string, context: ReconcileContext): Promise<ReconcileResult> {
    const cached = jobInformer.lister.getByKey(key);
    const wait = cached && timeLeft(cached, instantOf(env.clock));
    if (wait === undefined) return {};
    if (wait > 0) return { requeueAfterMs: wait };
    try {
      // A live read, because the TTL may have been extended.
      const job = await client.get(jobs, splitKey(key), { trace: context.trace });
      const left = timeLeft(job, instantOf(env.clock));
      if (left === undefined) return {};
      if (left > 0) return { requeueAfterMs: left };
      await context.plan({
        subject: referenceTo(job),
        intent: { type: 'delete', kind: 'Job', name: key, reason: 'TTLExpired' },
      });
      const options = { propagationPolicy: 'Foreground', preconditions: { uid: job.metadata.uid } };
      await client.delete(jobs, job.metadata, options, { trace: context.trace });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    return {};
  }

  return controller(name, { queue, reconcile });
};

/** Milliseconds until the Job's TTL expires, or undefined if no TTL applies. */
function timeLeft(job: Job, now: Instant): number | undefined {
  const ttl = job.spec?.ttlSecondsAfterFinished;
  if (ttl === undefined || !isFinished(job) || job.metadata.deletionTimestamp) return undefined;
  const ended = job.status?.conditions?.find(
    ({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'),
  );
  const at = parseTime(ended?.lastTransitionTime ?? '');
  return at === undefined ? undefined : ttl * 1000 - elapsedSince(at, now);
}
