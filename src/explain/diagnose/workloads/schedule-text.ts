// Puts a cron schedule into words. It describes the parsed values, not the text, because a step is not an interval:
// a step of 45 minutes runs at minutes 0 and 45.

import { formatDuration } from '../../../base/lib/go-duration.ts';
import type { CalendarSchedule, CronSchedule } from '../../../kubernetes/api/validation/workloads/cron-schedule.ts';
import { formatList } from '../../explanation.ts';

type Field = CalendarSchedule['minute'];

const weekdays = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
const months = 'January February March April May June July August September October November December'.split(' ');
const maxListedTimes = 4;
const minRangeLength = 3;

const valuesOf = ({ allowed }: Field) => [...allowed].sort((a, b) => a - b);
const twoDigits = (value: number) => String(value).padStart(2, '0');
const timeOfDay = (hour = 0, minute = 0) => `${twoDigits(hour)}:${twoDigits(minute)}`;

/** "1 to 5 and 9" */
function formatValues(field: Field, nameOf: (value: number) => string | undefined = String): string {
  const runs: number[][] = [];
  for (const value of valuesOf(field)) {
    const run = runs.at(-1);
    if (run?.at(-1) === value - 1) run.push(value);
    else runs.push([value]);
  }
  const parts = runs.flatMap((run) => {
    const names = run.map((value) => nameOf(value) ?? '');
    return run.length < minRangeLength ? names : `${names[0]} to ${names.at(-1)}`;
  });
  return formatList(parts, Infinity);
}

/** "minute 5", "hours 9 to 17" */
const numbered = (unit: string, field: Field) => `${unit}${field.allowed.size > 1 ? 's' : ''} ${formatValues(field)}`;

/** "every 5 minutes", if several minutes start at 0 and have a constant gap. */
function describeStep(minute: Field): string | undefined {
  const gap = 60 / minute.allowed.size;
  const isRegular = minute.allowed.size > 1 && valuesOf(minute).every((value, i) => value === i * gap);
  if (!isRegular) return undefined;
  return gap === 1 ? 'every minute' : `every ${gap} minutes`;
}

function describeTimes({ minute, hour }: CalendarSchedule): string {
  const step = describeStep(minute);
  const minutes = step ?? `at ${numbered('minute', minute)}`;
  const isOncePerHour = minute.allowed.size === 1;
  if (hour.allowed.size === 24) {
    if (step) return step;
    return isOncePerHour ? `once an hour, ${minutes}` : `${minutes} of every hour`;
  }
  if (minute.allowed.size * hour.allowed.size <= maxListedTimes) {
    const times = valuesOf(hour).flatMap((h) => valuesOf(minute).map((m) => timeOfDay(h, m)));
    return `at ${formatList(times, Infinity)}`;
  }
  return `${minutes} during ${numbered('hour', hour)}`;
}

/** Undefined for every day. */
function describeDays({ dayOfMonth, dayOfWeek, month }: CalendarSchedule): string | undefined {
  const days = [];
  // A lone comma is a valid field that matches nothing.
  const restricts = ({ any, allowed }: Field) => !any && allowed.size > 0;
  if (restricts(dayOfMonth)) days.push(`on ${numbered('day', dayOfMonth)} of the month`);
  if (restricts(dayOfWeek)) days.push(`on ${formatValues(dayOfWeek, (day) => `${weekdays[day]}s`)}`);
  // If both fields are restricted, either may match.
  const parts = days.length > 0 ? [days.join(' and also ')] : [];
  if (month.allowed.size < months.length) parts.push(`in ${formatValues(month, (number) => months[number - 1])}`);
  return parts.join(', ') || undefined;
}

/** Completes "It runs ...", without the time zone. */
export function describeSchedule(schedule: CronSchedule): string {
  if ('everyMs' in schedule) return `every ${formatDuration(schedule.everyMs)}`;
  const times = describeTimes(schedule);
  const days = describeDays(schedule);
  if (days) return `${times}, ${days}`;
  const isDaily = schedule.minute.allowed.size === 1 && schedule.hour.allowed.size === 1;
  return isDaily ? `once a day, ${times}` : times;
}
