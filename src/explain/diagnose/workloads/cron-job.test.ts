import { expect, test } from 'vitest';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { parseCron } from '../../../kubernetes/api/validation/workloads/cron-schedule.ts';
import { keyOf } from '../../cluster-reader.ts';
import { diagnose, event, type Fixture, fakeCluster, object, pod } from '../../testing/fake-cluster.ts';
import { explain } from '../diagnose.ts';
import { describeSchedule } from './schedule-text.ts';

test.each([
  ['* * * * *', 'every minute'],
  ['? * ? * ?', 'every minute'],
  ['5 * * * *', 'once an hour, at minute 5'],
  ['@hourly', 'once an hour, at minute 0'],
  ['*/5 * * * *', 'every 5 minutes'],
  ['*/45 * * * *', 'at minutes 0 and 45 of every hour'],
  ['*/90 * * * *', 'once an hour, at minute 0'],
  ['5/20 * * * *', 'at minutes 5, 25 and 45 of every hour'],
  ['30 2 * * *', 'once a day, at 02:30'],
  ['0 9,17 * * *', 'at 09:00 and 17:00'],
  ['0 */5 * * *', 'at minute 0 during hours 0, 5, 10, 15 and 20'],
  ['* 3 * * *', 'every minute during hour 3'],
  ['*/15 9-17 * * mon-fri', 'every 15 minutes during hours 9 to 17, on Mondays to Fridays'],
  ['0 0 13 * 5', 'at 00:00, on day 13 of the month and also on Fridays'],
  ['0 0 , * 5', 'at 00:00, on Fridays'],
  ['@yearly', 'at 00:00, on day 1 of the month, in January'],
  ['@every 90s', 'every 1m30s'],
])('%s runs %s', (schedule, words) => expect(describeSchedule(parseCron(schedule))).toBe(words));

// The time is 1970-01-01 00:02 UTC.
const at = (seconds: number) => new Date(seconds * 1000).toISOString();
const cron = (spec: object, status: object = {}) =>
  object('CronJob', 'sweep', { spec, status }, { creationTimestamp: at(10) });
const job = (name: string, created: number, condition?: string) =>
  object(
    'Job',
    name,
    { spec: { template: {} }, status: { conditions: condition ? [{ type: condition, status: 'True' }] : [] } },
    { creationTimestamp: at(created), ownerReferences: [{ uid: 'sweep', controller: true }] },
  );

test.each<[string, Fixture[], RegExp]>([
  [
    'a minute that was meant as an interval',
    [cron({ schedule: '5 * * * *' })],
    /^ok: .* once an hour, at minute 5 \(UTC\)\. It has not started a Job yet\. The next run is in 3 min, at 00:05\./,
  ],
  [
    'a time zone',
    [cron({ schedule: '0 9 * * *', timeZone: 'Asia/Tokyo' })],
    /\(Asia\/Tokyo\).* in 24 h, at 1970-01-02 09:00\. The cluster time is 09:02/,
  ],
  ['an interval, which counts from its creation', [cron({ schedule: '@every 5m' })], /at 00:05:10\./],
  ['no time to start a run', [cron({ schedule: '* * * * *', startingDeadlineSeconds: 0 })], /^stuck: .* as missed/],
  [
    'many missed runs, after which it runs again',
    [cron({ schedule: '* * * * *' }), { ...event('sweep', 'TooManyMissedTimes', 'too many'), ...{ type: 'Warning' } }],
    /^ok: .* The next run is in 60 s/,
  ],
  [
    'a Job that the next one replaces',
    [cron({ schedule: '* * * * *', concurrencyPolicy: 'Replace' }, { active: [{}] }), job('sweep-1', 60)],
    /^ok: .* Replace, that run deletes the Job/,
  ],
  ['a date that does not exist', [cron({ schedule: '0 0 31 2 *' })], /^stuck: .* matches no date/],
  [
    'a run that succeeded',
    [cron({ schedule: '1 * * * *' }), job('sweep-1', 60, 'Complete')],
    /Its last Job, sweep-1, started 60 s ago and succeeded\./,
  ],
  [
    'a run whose Job is gone',
    [cron({ schedule: '1 * * * *' }, { lastScheduleTime: at(60), lastSuccessfulTime: at(65) })],
    /Its last Job started 60 s ago; it succeeded, and has been deleted\./,
  ],
  [
    'a running Job after one that failed',
    [cron({ schedule: '* * * * *' }), job('sweep-1', 60, 'Failed'), job('sweep-2', 120)],
    /^ok: .* sweep-2, .* is still running\./,
  ],
  [
    'a Job that blocks the next',
    [cron({ schedule: '* * * * *', concurrencyPolicy: 'Forbid' }, { active: [{}] }), job('sweep-1', 60)],
    /^waiting: .* is still running\..* Forbid, no run starts/,
  ],
])('a CronJob with %s', async (_, fixtures, expected) => {
  expect(await diagnose(fixtures)).toMatch(expected);
});

test.each([cron({ schedule: '* * * * *' }), job('sweep-1', 60)])('a $kind needs a controller manager', async (each) => {
  const processes = [{ name: 'manager-1', role: 'kube-controller-manager', state: 'killed' }] as const;
  const why = await explain({ ...fakeCluster([each]), processes }, keyOf(each));
  expect(why?.sentence).toMatch(/no controller manager is running\. manager-1 is down\.$/);
  expect(why?.fix?.start).toBe('manager-1');
});

test('a CronJob has a warning while the pod of an earlier Job crashes', async () => {
  const active = { ...job('sweep-1', 60), status: { active: 1 } };
  const metadata = { ownerReferences: [{ uid: 'sweep-1', controller: true }] };
  const crashing = pod('sweep-1-x', { metadata, state: { terminated: { exitCode: 1 } }, log: 'boom' }) as Pod;
  crashing.status!.containerStatuses![0]!.restartCount = 3;
  expect(await diagnose([cron({ schedule: '* * * * *' }), active, crashing, job('sweep-2', 120, 'Complete')])).toMatch(
    /^warning: .*Its earlier Job sweep-1 is still active\. sweep-1-x: .*`boom`/,
  );
});
