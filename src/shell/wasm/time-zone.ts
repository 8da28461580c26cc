// The programs cannot read a time zone database, so a zone's name becomes a POSIX TZ string with one year's rules.

import { memoize } from '../../base/lib/memoize.ts';
import { type CommandContext, err } from '../command.ts';

const minute = 60_000;
const week = 7 * 24 * 60 * minute;
/** Each locale has only the abbreviations that are common in its region. */
const locales = ['en-US', 'en-GB', 'en-IN', 'en-AU', 'en-ZA', 'ja-JP'];

function zoneFormat(timeZone: string, timeZoneName: 'short' | 'longOffset', locale = 'en-US') {
  const format = new Intl.DateTimeFormat(locale, { timeZone, timeZoneName });
  return (time: number) => format.formatToParts(time).find(({ type }) => type === 'timeZoneName')!.value;
}

/** Converts an offset such as "+02:00". Local midnight of the epoch is that long before midnight UTC. */
const millisecondsOf = (offset: string) => -Date.parse(`1970-01-01T00:00${offset}`);

/** A local time as month, week and weekday. Week 5 is the last. */
function ruleFor(local: number): string {
  const date = new Date(local);
  const isLastWeek = new Date(local + week).getUTCMonth() !== date.getUTCMonth();
  const weekOfMonth = isLastWeek ? 5 : Math.ceil(date.getUTCDate() / 7);
  const time = date.toISOString().slice(11, 16);
  return `M${date.getUTCMonth() + 1}.${weekOfMonth}.${date.getUTCDay()}/${time}`;
}

/** Takes "YEAR ZONE". Throws for an unknown zone. */
const posixZone = memoize((key) => {
  const year = Number(key.slice(0, 4));
  const zone = key.slice(5);
  const longOffset = zoneFormat(zone, 'longOffset');
  const offsetAt = (time: number) => longOffset(time).slice('GMT'.length) || '+00:00';
  function nameAndOffset(time: number): string {
    const offset = offsetAt(time);
    const name = locales.map((each) => zoneFormat(zone, 'short', each)(time)).find((each) => /^[A-Z]+$/.test(each));
    const abbreviation = name ?? offset.replace(/:(00)?/, '');
    // POSIX offsets are positive west of Greenwich.
    const sign = offset.startsWith('+') ? '-' : '';
    return `<${abbreviation}>${sign}${offset.slice(1)}`;
  }
  const changes: { time: number; offsetBefore: number }[] = [];
  for (let from = Date.UTC(year, 0); from < Date.UTC(year + 1, 0); from += week) {
    const offsetBefore = offsetAt(from);
    if (offsetAt(from + week) === offsetBefore) continue;
    let time = from;
    while (offsetAt(time) === offsetBefore) time += 30 * minute;
    changes.push({ time, offsetBefore: millisecondsOf(offsetBefore) });
  }

  // Daylight saving time starts with the change from the smaller offset.
  const [start, end] = changes.sort((a, b) => a.offsetBefore - b.offsetBefore);
  if (!start || !end) return nameAndOffset(Date.UTC(year + 1, 0));
  const standard = nameAndOffset(end.time);
  const daylight = nameAndOffset(start.time);
  return `${standard}${daylight},${ruleFor(start.time + start.offsetBefore)},${ruleFor(end.time + end.offsetBefore)}`;
});

/** The TZ for a program that reads or prints local times. Others, such as envsubst, must see the original. */
export function timeZoneFor(name: string, args: string[], run: CommandContext): string | undefined {
  const zone = run.state.environment()['TZ']?.replace(/^:?(\/usr\/share\/zoneinfo\/)?/, '');
  const usesTime = name.endsWith('awk')
    ? args.some((arg) => /^-f|strftime|mktime/.test(arg))
    : /^(date|diff|du|find|ls|stat|tar|touch|tree|unzip)$/.test(name);
  if (!usesTime || !zone) return undefined;
  const isAlreadyPosix = /^(UTC$|[^/]*\d)/.test(zone);
  if (isAlreadyPosix) return undefined;
  try {
    return posixZone(`${new Date(run.io.clock.now()).getUTCFullYear()} ${zone}`);
  } catch {
    err(run, `warning: unknown time zone ${zone}; using UTC.\n`);
    return undefined;
  }
}
