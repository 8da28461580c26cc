// Diagnoses a CronJob: what its schedule means, how its last run went, and when the next one is.

import { attempt } from '../../../base/lib/errors.ts';
import type { CronJob, Job } from '../../../kubernetes/api/generated/types.ts';
import { type CronSchedule, parseCron } from '../../../kubernetes/api/validation/workloads/cron-schedule.ts';
import { nextTime } from '../../../kubernetes/controllers/cronjob/cron-schedule.ts';
import { patchOf } from '../../causes/edit.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, keyOf, newest, ownedBy } from '../../cluster-reader.ts';
import { code, type Explanation, formatDuration, joinSentences } from '../../explanation.ts';
import { field, locatedAt } from '../../observation.ts';
import { causesOf, type Rule } from '../../rules/rule.ts';
import { explainStoppedManager } from '../control-plane.ts';
import { controllerErrorOf, explainError } from '../controller-error.ts';
import { explainDeletedRun } from './deleted-job.ts';
import { explainJob } from './job.ts';
import { describeSchedule } from './schedule-text.ts';
import { workloadCauses } from './workload-causes.ts';

const minuteMs = 60_000;
const dayMs = 86_400_000;
const concurrencyNotes: Record<string, string> = {
  Forbid: 'With concurrencyPolicy Forbid, no run starts while a Job is active.',
  Replace: 'With concurrencyPolicy Replace, that run deletes the Job if it is still active.',
};

const zoneOf = (schedule: CronSchedule) => ('timeZone' in schedule ? schedule.timeZone : 'UTC');

function nextRun({ metadata, status }: CronJob, schedule: CronSchedule, now: number): number | undefined {
  if (!('everyMs' in schedule)) return nextTime(schedule, now);
  // An interval counts from the last run.
  const start = Date.parse(status?.lastScheduleTime ?? metadata.creationTimestamp ?? '') || now;
  return nextTime(schedule, now - ((now - start) % schedule.everyMs));
}

/** "09:00", or "2027-01-05 09:00" on another day than that of `now`. Seconds are shown only if there are any. */
function formatTime(time: number, now: number, timeZone: string): string {
  // The Swedish format is that of ISO 8601.
  const local = (at: number) => new Date(at).toLocaleString('sv-SE', { timeZone }).split(' ');
  const [date, clock = ''] = local(time);
  const timeOfDay = clock.replace(/:00$/, '');
  return date === local(now)[0] ? timeOfDay : `${date} ${timeOfDay}`;
}

const formatWait = (milliseconds: number) =>
  milliseconds < 2 * dayMs ? formatDuration(milliseconds) : `${Math.round(milliseconds / dayMs)} days`;

function describeLastRun({ status = {} }: CronJob, job: Job | undefined, why: Explanation | undefined, now: number) {
  const { lastScheduleTime, lastSuccessfulTime = '' } = status;
  const started = job?.metadata.creationTimestamp ?? lastScheduleTime;
  if (!started) return 'It has not started a Job yet.';
  const ago = `${formatWait(now - Date.parse(started))} ago`;
  if (job) {
    const result = why?.state === 'ok' ? 'succeeded' : 'is still running';
    return `Its last Job, ${job.metadata.name}, started ${ago} and ${result}.`;
  }
  const result = lastSuccessfulTime >= started ? 'succeeded, and has been deleted' : 'has been deleted';
  return `Its last Job started ${ago}; it ${result}.`;
}

const hasProblem = (job: Job, { state, about }: Explanation) =>
  state === 'stuck' || (state === 'waiting' && Boolean(about || job.status?.failed));

async function explainRuns(reader: ClusterReader, cron: CronJob, schedule: CronSchedule): Promise<Explanation> {
  const { metadata, spec, status = {} } = cron;
  const { now } = reader;
  const zone = zoneOf(schedule);
  const due = nextRun(cron, schedule, now);
  if (due === undefined) {
    const location = locatedAt(field(cron, 'spec.schedule', spec.schedule));
    return stuckOn(workloadCauses.cronScheduleNeverDue({ ...location, schedule: spec.schedule }));
  }

  const meaning = `Its schedule ${code(spec.schedule)} runs ${describeSchedule(schedule)} (${zone}).`;
  const outage = await explainStoppedManager(reader, 'It starts no Jobs now');
  if (outage) return { ...outage, sentence: joinSentences(meaning, outage.sentence) };

  const policy = status.active?.length ? spec.concurrencyPolicy : undefined;
  const when = `The next run is in ${formatWait(due - now)}, at ${formatTime(due, now, zone)}.`;
  const next = joinSentences(when, concurrencyNotes[policy ?? '']);
  const jobs = ownedBy(await reader.list<Job>('Job', metadata.namespace), cron);
  const deleted = await explainDeletedRun(reader, cron, jobs);
  if (deleted) return { ...deleted, sentence: joinSentences(meaning, deleted.sentence), facts: [next] };
  const last = newest(jobs);
  const lastWhy = last && (await explainJob(reader, last));
  // Later runs do not replace an earlier Job that is still active.
  for (const job of new Set([...(last ? [last] : []), ...jobs.filter((each) => each.status?.active)])) {
    const why = job === last && lastWhy ? lastWhy : await explainJob(reader, job);
    if (!hasProblem(job, why)) continue;
    const { name } = job.metadata;
    const intro = job === last ? `Its latest Job is ${name}.` : `Its earlier Job ${name} is still active.`;
    return {
      ...why,
      ...(job !== last && { state: 'ok', warning: true }),
      sentence: joinSentences(meaning, intro, why.sentence),
      facts: [...(why.facts ?? []), next],
      about: why.about ?? keyOf(job),
    };
  }

  const clock = formatTime(now - (now % minuteMs), now, zone);
  return {
    state: policy === 'Forbid' ? 'waiting' : 'ok',
    sentence: joinSentences(meaning, describeLastRun(cron, last, lastWhy, now), next),
    facts: [`The cluster time is ${clock} (${zone}); +5 min in the top bar's clock menu fast-forwards it.`],
    observations: [
      field(cron, 'status.lastScheduleTime', status.lastScheduleTime),
      field(cron, 'status.lastSuccessfulTime', status.lastSuccessfulTime),
    ],
  };
}

export const suspendedCronJob: Rule<CronJob> = (_, cron) => {
  if (!cron.spec.suspend) return undefined;
  const edit = patchOf(keyOf(cron), { spec: { suspend: false } });
  return workloadCauses.cronJobSuspended({ ...locatedAt(field(cron, 'spec.suspend', true)), edit });
};

export const lacksStartingTime: Rule<CronJob> = (_, cron) => {
  if (cron.spec.startingDeadlineSeconds !== 0) return undefined;
  const edit = patchOf(keyOf(cron), { spec: { startingDeadlineSeconds: null } });
  return workloadCauses.cronJobWithoutTime({ ...locatedAt(field(cron, 'spec.startingDeadlineSeconds', 0)), edit });
};

export async function explainCronJob(reader: ClusterReader, cron: CronJob): Promise<Explanation> {
  const findings = await causesOf(reader, 'cronJob', cron);
  if (findings.length > 0) return { state: 'stuck', sentence: '', findings };
  const error = await controllerErrorOf(reader, cron);
  if (error) return explainError(error);
  const schedule = attempt(() => parseCron(cron.spec.schedule, cron.spec.timeZone));
  if (!schedule) return { state: 'stuck', sentence: 'Its schedule or time zone is not valid.' };
  return explainRuns(reader, cron, schedule);
}
