import type { Check } from '../../../src/lessons/check.ts';
import { criterion, must, read, runs, same, sameImage } from '../../_helpers/criteria.ts';
import { runsAt } from '../../_helpers/cron-schedule.ts';

export const checks: Record<string, Check> = {
  schedule: criterion(async (look, { app, 'when.cron': cron = '' }) => {
    const { spec } = await read(look, 'CronJob', app);
    const container = spec.jobTemplate.spec!.template.spec!.containers[0]!;
    sameImage(container, 'busybox:1.36');
    runs(container, 'date');
    must(!spec.suspend, 'The CronJob is suspended.');
    must(
      runsAt(spec, cron),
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
