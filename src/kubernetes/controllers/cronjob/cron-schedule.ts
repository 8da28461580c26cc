// Computes when a cron schedule fires. If day-of-month and day-of-week are both restricted, either may match; otherwise
// both must. Times skipped by a daylight saving change do not fire.

import { type CalendarSchedule, type CronSchedule, weekdays } from '../../api/validation/workloads/cron-schedule.ts';

const minuteMs = 60_000;
/** Five years. */
const searchLimitMs = 5 * 366 * 86_400_000;

/** The first scheduled time after `after` (cluster ms), or undefined if there is none within 5 years. */
export function nextTime(schedule: CronSchedule, after: number): number | undefined {
  if ('everyMs' in schedule) return Math.floor(after / 1000) * 1000 + schedule.everyMs;
  // A lone comma is a valid field that matches nothing.
  if (schedule.minute.allowed.size === 0) return undefined;
  const local = localClock(schedule.timeZone);
  let at = Math.floor(after / minuteMs) * minuteMs + minuteMs;
  const end = after + searchLimitMs;
  while (at <= end) {
    const time = local(at);
    const today = schedule.month.allowed.has(time.month) && dayMatches(schedule, time);
    // Advance hour by hour, so that a daylight saving change cannot cause a match to be skipped.
    if (!today || !schedule.hour.allowed.has(time.hour)) at += (60 - time.minute) * minuteMs;
    else if (!schedule.minute.allowed.has(time.minute)) at += minuteMs;
    else return at;
  }
  return undefined;
}

interface LocalTime {
  month: number;
  day: number;
  weekday: number;
  hour: number;
  minute: number;
}

function dayMatches({ dayOfMonth, dayOfWeek }: CalendarSchedule, { day, weekday }: LocalTime): boolean {
  const byDate = dayOfMonth.allowed.has(day);
  const byWeekday = dayOfWeek.allowed.has(weekday);
  if (dayOfMonth.any || dayOfWeek.any) return byDate && byWeekday;
  return byDate || byWeekday;
}

function localClock(timeZone: string): (at: number) => LocalTime {
  if (timeZone === 'UTC') {
    return (at) => {
      const date = new Date(at);
      return {
        month: date.getUTCMonth() + 1,
        day: date.getUTCDate(),
        weekday: date.getUTCDay(),
        hour: date.getUTCHours(),
        minute: date.getUTCMinutes(),
      };
    };
  }
  const format = new Intl.DateTimeFormat('en-US', {
    timeZone,
    hourCycle: 'h23',
    month: 'numeric',
    day: 'numeric',
    weekday: 'short',
    hour: 'numeric',
    minute: 'numeric',
  });
  return (at) => {
    const parts = new Map(format.formatToParts(at).map(({ type, value }) => [type as string, value]));
    return {
      month: Number(parts.get('month')),
      day: Number(parts.get('day')),
      weekday: weekdays.indexOf((parts.get('weekday') ?? '').toLowerCase()),
      hour: Number(parts.get('hour')),
      minute: Number(parts.get('minute')),
    };
  };
}
