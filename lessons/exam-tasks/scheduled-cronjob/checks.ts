import { parseCron } from '../../../src/api/validation/workloads/cron-schedule.ts';
import { nextTime } from '../../../src/controllers/cronjob/cron-schedule.ts';
import type { Check } from '../../../src/lessons/check.ts';
import { memoize } from '../../../src/lib/memoize.ts';
import { criterion, must, read, runs, same, sameImage } from '../queries-common.ts';

/** Equal for schedules that are only written differently. A leap year has every date, and both seasons of a zone. */
const runsInYear = memoize((key) => {
  const [text = '', timeZone] = key.split('\n');
  const schedule = parseCron(text, timeZone);
  const [times, end] = [[Date.UTC(2028, 0)], Date.UTC(2029, 0)];
  // No required schedule runs more than three times a day.
  while (times.at(-1)! < end && times.length < 4 * 366) times.push(nextTime(schedule, times.at(-1)!) ?? end);
  return times.join();
});

export const checks: Record<string, Check> = {
  schedule: criterion(async (look, { app, 'when.cron': cron = '' }) => {
    const { spec } = await read(look, 'CronJob', app);
    const container = spec.jobTemplate.spec!.template.spec!.containers[0]!;
    sameImage(container, 'busybox:1.36');
    runs(container, 'date');
    must(!spec.suspend, 'The CronJob is suspended.');
    must(
      runsInYear(`${spec.schedule}\n${spec.timeZone ?? 'UTC'}`) === runsInYear(cron),
      `The schedule is "${spec.schedule}" in ${spec.timeZone ?? 'UTC'}; expected the times of "${cron}" in UTC.`,
    );
  }),
  history: criterion(async (look, { app }) => {
    const ttl = (await read(look, 'CronJob', app)).spec.jobTemplate.spec?.ttlSecondsAfterFinished;
    must(
      ttl === undefined,
      `ttlSecondsAfterFinished deletes each Job after ${ttl} seconds, whatever the history limits.`,
    );
  }),
  manual: criterion(async (look, { app }) => {
    const { metadata, spec } = await read(look, 'Job', `${app}-manual`);
    same('The CronJob that the Job was created from', metadata.ownerReferences?.[0]?.name ?? app, app);
    const container = spec.template.spec!.containers[0]!;
    sameImage(container, 'busybox:1.36');
    runs(container, 'date', 'The Job');
  }),
};
