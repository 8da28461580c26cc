// Compares cron schedules by the times at which they run.

import { memoize } from '../../src/base/lib/memoize.ts';
import type { CronJob } from '../../src/kubernetes/api/generated/types.ts';
import { parseCron } from '../../src/kubernetes/api/validation/workloads/cron-schedule.ts';
import { nextTime } from '../../src/kubernetes/controllers/cronjob/cron-schedule.ts';

/** No required schedule runs more than three times a day. */
const maxRuns = 4 * 366;

/**
 * The times at which a schedule runs in 2028, as text that is equal for equivalent schedules. That leap year has every
 * date, and both standard and daylight saving time. The key is the schedule, then optionally a newline and a time zone.
 */
const runsInYear = memoize((key) => {
  const [text = '', timeZone] = key.split('\n');
  const schedule = parseCron(text, timeZone);
  const end = Date.UTC(2029, 0);
  let time = Date.UTC(2028, 0);
  const times = [time];
  while (time < end && times.length < maxRuns) {
    time = nextTime(schedule, time) ?? end;
    times.push(time);
  }
  return times.join();
});

/** Whether a CronJob runs at the times of a schedule in UTC. */
export const runsAt = ({ schedule, timeZone = 'UTC' }: CronJob['spec'], wanted: string): boolean =>
  runsInYear(`${schedule}\n${timeZone}`) === runsInYear(wanted);
