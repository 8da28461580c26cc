// Diagnoses the last run of a CronJob if it failed and its Job has been deleted.

import type { CoreV1Event, CronJob, Job } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { patchOf } from '../../causes/edit.ts';
import { causeIn, withFindings } from '../../causes/ranking.ts';
import { type ClusterReader, eventsAbout, type KubeObject, keyOf } from '../../cluster-reader.ts';
import { type Explanation, joinSentences, sentence } from '../../explanation.ts';
import { eventObservation, field, locatedAt } from '../../observation.ts';
import { asHistory } from './deleted-pods.ts';
import { explainJob, trueCondition } from './job.ts';
import { workloadCauses } from './workload-causes.ts';

/** The reasons of a Job's Failed condition, each of which is also that of an Event. */
const failureReason = /^(?:BackoffLimitExceeded|DeadlineExceeded|PodFailurePolicy|(?:Max)?FailedIndexes(?:Exceeded)?)$/;

/** The setting that deletes a failed Job. */
function cleanupOf(cron: CronJob): Cause | undefined {
  const { failedJobsHistoryLimit, jobTemplate } = cron.spec;
  if (failedJobsHistoryLimit === 0) {
    const edit = patchOf(keyOf(cron), { spec: { failedJobsHistoryLimit: 1 } });
    return workloadCauses.cronJobKeepsNoFailure({ ...locatedAt(field(cron, 'spec.failedJobsHistoryLimit', 0)), edit });
  }
  const seconds = jobTemplate.spec?.ttlSecondsAfterFinished;
  if (seconds === undefined) return undefined;
  return workloadCauses.cronJobsExpire({
    ...locatedAt(field(cron, 'spec.jobTemplate.spec.ttlSecondsAfterFinished', seconds)),
    seconds,
    edit: patchOf(keyOf(cron), { spec: { jobTemplate: { spec: { ttlSecondsAfterFinished: null } } } }),
  });
}

/** Lists the Job again, so that the checks of its pods find their owners. */
const including = (reader: ClusterReader, job: Job): ClusterReader => ({
  ...reader,
  async list<T extends KubeObject>(kind: string, namespace?: string) {
    const objects = await reader.list<T>(kind, namespace);
    return kind === 'Job' ? [...objects, job as KubeObject as T] : objects;
  },
});

/** From etcd's history, or else from Events. Undefined if neither shows that the Job failed. */
async function explainFailure(reader: ClusterReader, cron: CronJob, name: string): Promise<Explanation | undefined> {
  const { namespace, resourceVersion } = cron.metadata;
  // The CronJob's own Events are rate-limited after a few runs, so those of the Job come first.
  const events = (await reader.list<CoreV1Event>('Event', namespace)).filter(
    ({ involvedObject }) => involvedObject.kind === 'Job' && involvedObject.name === name,
  );
  const firstRevision = Math.min(...events.map(({ metadata }) => Number(metadata.resourceVersion)));
  const job = await reader.lastVersion<Job>({ kind: 'Job', namespace, name }, firstRevision, Number(resourceVersion));
  if (job && trueCondition(job, 'Failed')) return asHistory(job, await explainJob(including(reader, job), job));

  const event =
    events.find(({ reason = '' }) => failureReason.test(reason)) ??
    (await eventsAbout(reader, cron)).find(({ message }) => message?.endsWith(`${name}, condition: Failed`));
  return event && { state: 'stuck', sentence: sentence(event.message ?? ''), observations: [eventObservation(event)] };
}

/** `jobs` are those that the CronJob still has. */
export async function explainDeletedRun(
  reader: ClusterReader,
  cron: CronJob,
  jobs: readonly Job[],
): Promise<Explanation | undefined> {
  const { lastScheduleTime: scheduled, lastSuccessfulTime = '', active = [] } = cron.status ?? {};
  if (!scheduled || lastSuccessfulTime >= scheduled || active.length > 0) return undefined;
  if (jobs.some(({ metadata }) => (metadata.creationTimestamp ?? '') >= scheduled)) return undefined;

  const name = `${cron.metadata.name}-${Math.floor(Date.parse(scheduled) / 60_000)}`;
  const failure = await explainFailure(reader, cron, name);
  const cleanup = cleanupOf(cron);
  // The controller records every success, unless a TTL deletes the Job first.
  if (!failure && !workloadCauses.cronJobKeepsNoFailure.is(cleanup)) return undefined;
  const outcome = failure ? 'failed and has been deleted' : 'has been deleted, and no success was recorded';
  const why: Explanation = {
    ...failure,
    state: 'ok',
    warning: true,
    sentence: joinSentences(`Its last Job, ${name}, ${outcome}.`, failure?.sentence),
  };
  // The missing log matters only while the cause is not known.
  const cause = causeIn(why);
  return cause && !workloadCauses.jobLogDeleted.is(cause) ? why : withFindings(why, cleanup);
}
