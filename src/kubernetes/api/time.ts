// Times as the API writes and prints them (metav1.Time, MicroTime).
//
// Instants are milliseconds since the epoch; nothing here reads a clock.

import { memoize } from '../../base/lib/memoize.ts';
import { humanDuration } from './human-duration.ts';

const rfc3339Pattern =
  /^(?<year>\d{4})-(?<month>\d{2})-(?<day>\d{2})T(?<hour>\d{2}):(?<minute>\d{2}):(?<second>\d{2})(?<fraction>[.,]\d+)?(?<zone>Z|[+-]\d{2}:\d{2})$/;

/** Midnight UTC in milliseconds, or undefined if the date does not exist. Months count from 1. */
function startOfDay(year: number, month: number, day: number): number | undefined {
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  const exists = date.getUTCFullYear() === year && date.getUTCMonth() === month - 1 && date.getUTCDate() === day;
  return exists ? date.getTime() : undefined;
}

/** Milliseconds of an offset such as "+05:30". */
function zoneOffset(zone: string): number {
  const sign = zone.startsWith('-') ? -1 : 1;
  const hours = Number(zone.slice(1, 3));
  const minutes = Number(zone.slice(4, 6));
  return sign * (hours * 60 + minutes) * 60_000;
}

/** Milliseconds of an RFC 3339 time, or undefined if it is not one (a real calendar date, seconds at most 59). */
export const parseTime = memoize((text): number | undefined => {
  const parts = rfc3339Pattern.exec(text)?.groups;
  if (!parts) return undefined;
  const { year, month, day, hour, minute, second, fraction, zone } = parts;
  const midnight = startOfDay(Number(year), Number(month), Number(day));
  if (midnight === undefined) return undefined;
  if (Number(hour) > 23 || Number(minute) > 59 || Number(second) > 59) return undefined;
  let at = midnight + Number(hour) * 3_600_000 + Number(minute) * 60_000 + Number(second) * 1000;
  if (fraction) at += Math.floor(Number(`0.${fraction.slice(1)}`) * 1000);
  if (zone && zone !== 'Z') at -= zoneOffset(zone);
  return at;
});

/** metav1.Time as JSON writes it: whole seconds, UTC. */
export const formatTime = (milliseconds: number): string =>
  `${new Date(milliseconds).toISOString().slice(0, 'YYYY-MM-DDThh:mm:ss'.length)}Z`;
/** metav1.MicroTime as JSON writes it: six decimals, UTC. */
export const formatMicroTime = (milliseconds: number): string =>
  `${new Date(milliseconds).toISOString().slice(0, 'YYYY-MM-DDThh:mm:ss.sss'.length)}000Z`;

/** The error Go's time.Parse gives for an invalid RFC 3339 time, as decoders report it. */
export function parseTimeError(text: string): string {
  const layout = '2006-01-02T15:04:05Z07:00';
  const parts = [
    { pattern: /^\d{4}/, element: '2006' },
    { pattern: /^-/, element: '-' },
    { pattern: /^\d{2}/, element: '01' },
    { pattern: /^-/, element: '-' },
    { pattern: /^\d{2}/, element: '02' },
    { pattern: /^T/, element: 'T' },
    { pattern: /^\d{2}/, element: '15' },
    { pattern: /^:/, element: ':' },
    { pattern: /^\d{2}/, element: '04' },
    { pattern: /^:/, element: ':' },
    { pattern: /^\d{2}([.,]\d+)?/, element: '05' },
    { pattern: /^(Z|[+-]\d{2}:\d{2})/, element: 'Z07:00' },
  ];
  const quoted = JSON.stringify(text);
  let rest = text;
  for (const { pattern, element } of parts) {
    const match = pattern.exec(rest);
    if (!match) return `parsing time ${quoted} as "${layout}": cannot parse ${JSON.stringify(rest)} as "${element}"`;
    rest = rest.slice(match[0].length);
  }
  if (rest !== '') return `parsing time ${quoted}: extra text: ${JSON.stringify(rest)}`;
  return `parsing time ${quoted}: day out of range`;
}

/** How long ago an API time was, as AGE columns print it; "<unknown>" when it is absent or zero. */
export function translateTimestampSince(time: string | undefined | null, now: number): string {
  const at = time ? parseTime(time) : undefined;
  return at === undefined ? '<unknown>' : humanDuration(now - at);
}
