import type { CronJob, Deployment, Job } from '../../src/kubernetes/api/generated/types.ts';
import { parseCron } from '../../src/kubernetes/api/validation/workloads/cron-schedule.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { must, read, runs } from '../_helpers/criteria.ts';
import { runsAt } from '../_helpers/cron-schedule.ts';
import { count, has } from '../_helpers/queries.ts';
import { asserting } from '../_helpers/troubleshooting.ts';

const minuteMs = 60_000;
const defaultBackoffLimit = 6;

const jobs = '/apis/batch/v1/namespaces/default/jobs';
const job = (look: Look, name: string) => look.get<Job>(`${jobs}/${name}`);
const cronJob = (look: Look) => look.get<CronJob>('/apis/batch/v1/namespaces/default/cronjobs/cleanup');

function isEveryMinute(text: string): boolean {
  const schedule = parseCron(text);
  if ('everyMs' in schedule) return schedule.everyMs === minuteMs;
  const { minute, hour, dayOfMonth, month, dayOfWeek } = schedule;
  return (
    minute.allowed.size === 60 &&
    hour.allowed.size === 24 &&
    dayOfMonth.allowed.size === 31 &&
    month.allowed.size === 12 &&
    dayOfWeek.allowed.size === 7
  );
}

/** The CronJob's Jobs, by how they were created. */
async function cleanupJobs(look: Look): Promise<{ scheduled: Job[]; manual: Job[] }> {
  const found = (await look.list<Job>(jobs)).filter(({ metadata }) =>
    metadata.ownerReferences?.some(({ kind, name }) => kind === 'CronJob' && name === 'cleanup'),
  );
  const isManual = ({ metadata }: Job) => metadata.annotations?.['cronjob.kubernetes.io/instantiate'] === 'manual';
  return { scheduled: found.filter((each) => !isManual(each)), manual: found.filter(isManual) };
}

export const checks: Record<string, Check> = {
  counted: async (look) => {
    if (await look.get<Deployment>('/apis/apps/v1/namespaces/default/deployments/row-counter'))
      return 'The Deployment row-counter still exists. Delete it.';
    const found = await job(look, 'batch-count');
    if (!found) return 'There is no Job named batch-count.';
    return has(found, 'Complete') ? true : 'The Job batch-count has not succeeded yet.';
  },

  'gave-up': async (look) => {
    const found = await job(look, 'batch-import');
    if (!found) return 'There is no Job named batch-import. Apply jobs-import.yaml unchanged.';
    if (has(found, 'Complete'))
      return 'The Job succeeded. Recreate it with a command that fails, or press Reset to restore the file.';
    if (has(found, 'Failed')) return true;
    const limit = found.spec?.backoffLimit ?? defaultBackoffLimit;
    return `${count(found.status?.failed ?? 0, 'pod')} failed so far. The Job fails after ${limit + 1}.`;
  },

  weighed: async (look) => {
    const found = await job(look, 'batch-import');
    if (!found) return 'There is no Job named batch-import. Apply the corrected file.';
    if (has(found, 'Complete')) return true;
    return has(found, 'Failed')
      ? 'This Job has failed and will not be retried. Delete it and apply the corrected file.'
      : 'The Job has not succeeded yet.';
  },

  'six-opened': async (look) => {
    const found = await job(look, 'batch-shards');
    if (!found) return 'There is no Job named batch-shards. Edit jobs-shards.yaml and apply it.';
    const { completions, parallelism } = found.spec ?? {};
    if (completions !== 6)
      return `spec.completions is ${completions ?? 'not set'}. Set it to 6, delete the Job and apply the file again.`;
    if (parallelism !== 3) return `spec.parallelism is ${parallelism ?? 1}, not 3.`;
    return has(found, 'Complete') ? true : `${found.status?.succeeded ?? 0} of 6 pods have succeeded.`;
  },

  swept: async (look) => {
    const cron = await cronJob(look);
    if (!cron) return 'There is no CronJob named cleanup.';
    const { schedule } = cron.spec ?? {};
    if (!schedule || !isEveryMinute(schedule)) return `Its schedule is "${schedule}". Every minute is "* * * * *".`;
    const done = (await cleanupJobs(look)).scheduled.filter((each) => has(each, 'Complete')).length;
    return done >= 2 ? true : `${done} of 2 scheduled Jobs have completed. Wait for the next minute, or fast-forward.`;
  },

  'once-more': async (look) => {
    const cron = await cronJob(look);
    if (!cron) return 'The CronJob cleanup does not exist. Create it again and suspend it.';
    const { manual } = await cleanupJobs(look);
    if (manual.length === 0) return 'No Job was created from the CronJob manually yet.';
    if (!manual.some((each) => has(each, 'Complete'))) return 'The manual Job has not completed yet.';
    return cron.spec?.suspend ? true : 'The manual Job completed, but the CronJob is not suspended.';
  },

  backup: asserting(async (look) => {
    const { spec } = await read(look, 'CronJob', 'db-backup');
    // the task allows any time zone
    must(
      runsAt({ ...spec, timeZone: 'UTC' }, '15 3 * * 1-5'),
      `"${spec.schedule}" is not 03:15 from Monday to Friday. The fields are minute, hour, day of month, month and day of week.`,
    );
    must(!spec.suspend, 'db-backup is suspended, so it starts no Jobs.');
    must(spec.concurrencyPolicy !== 'Replace', 'The policy Replace deletes a backup that is still running.');
    must(spec.concurrencyPolicy === 'Forbid', 'The concurrency policy Allow lets two backups run at once.');
    const { backoffLimit = defaultBackoffLimit, template } = spec.jobTemplate.spec!;
    must(backoffLimit === 2, `The Job's backoffLimit is ${backoffLimit}. It counts only the retries.`);
    const container = template.spec!.containers[0]!;
    must(container.image?.includes('busybox'), `The container's image is ${container.image}, not busybox.`);
    runs(container, 'echo backup complete');
  }),
};
