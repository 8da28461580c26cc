// Formats and parses CEL's timestamps and durations.

import { parseDurationNanos } from '../../../base/lib/go-duration.ts';
import { Duration, Timestamp } from './values.ts';

const second = 1_000_000_000n;

function formatFraction(nanos: bigint): string {
  if (nanos === 0n) return '';
  const digits = nanos.toString().padStart(9, '0').replace(/0+$/, '');
  return `.${digits}`;
}

export function formatTimestamp({ nanos }: Timestamp): string {
  // Division truncates, but a time before the epoch must round down.
  let seconds = nanos / second;
  if (nanos % second < 0n) seconds--;
  const rest = nanos - seconds * second;
  const base = new Date(Number(seconds) * 1000).toISOString().slice(0, 19);
  return `${base}${formatFraction(rest)}Z`;
}

/** CEL's text of a duration: seconds with an s. */
export function formatDuration({ nanos }: Duration): string {
  const sign = nanos < 0n ? '-' : '';
  const absolute = nanos < 0n ? -nanos : nanos;
  const fraction = formatFraction(absolute % second);
  return `${sign}${absolute / second}${fraction}s`;
}

const rfc3339 =
  /^(?<date>\d{4}-\d{2}-\d{2})T(?<time>\d{2}:\d{2}:\d{2})(?:\.(?<fraction>\d+))?(?<zone>Z|[+-]\d{2}:\d{2})$/;

function offsetMinutes(zone: string): number {
  if (zone === 'Z') return 0;
  const [hours, minutes] = zone.slice(1).split(':');
  const total = Number(hours) * 60 + Number(minutes);
  return zone.startsWith('-') ? -total : total;
}

/** RFC 3339, or undefined. */
export function parseTimestamp(text: string): Timestamp | undefined {
  const { date, time, fraction = '', zone } = rfc3339.exec(text)?.groups ?? {};
  if (!date || !zone) return undefined;
  const localMs = Date.parse(`${date}T${time}Z`);
  // Date.parse may roll a day such as February 30 over into the next month.
  if (Number.isNaN(localMs) || !new Date(localMs).toISOString().startsWith(date)) return undefined;
  const utcMs = localMs - offsetMinutes(zone) * 60_000;
  const fractionNanos = BigInt(fraction.slice(0, 9).padEnd(9, '0'));
  return new Timestamp(BigInt(utcMs) * 1_000_000n + fractionNanos);
}

/** Go's time.ParseDuration, or undefined. */
export function parseDurationText(text: string): Duration | undefined {
  const nanos = parseDurationNanos(text);
  return nanos === undefined || nanos !== BigInt.asIntN(64, nanos) ? undefined : new Duration(nanos);
}

const day = 86_400n * second;
const durationUnits = [
  { pattern: /ns\b|nano/, nanos: 1n },
  { pattern: /[uµ]s\b|micro/, nanos: 1000n },
  { pattern: /ms\b|milli/, nanos: 1_000_000n },
  { pattern: /s\b|sec/, nanos: second },
  { pattern: /m\b|min/, nanos: 60n * second },
  { pattern: /hr?\b|hour/, nanos: 3600n * second },
  { pattern: /d\b|day/, nanos: day },
  { pattern: /wk?\b|week/, nanos: 7n * day },
];
const groupPerUnit = durationUnits.map(({ pattern }) => `(${pattern.source})`).join('|');
const countAndUnit = new RegExp(String.raw`(?<!\d)(\d{1,19})\s*(?:${groupPerUnit})`, 'gi');
const betweenUnitAndCount = /(?<=[a-z])(?=\d)/gi;

/**
 * A string of the OpenAPI format "duration", which also allows "3 days" and "1w2d" (strfmt.ParseDuration), or
 * undefined.
 */
export function parseSchemaDuration(text: string): Duration | undefined {
  const goDuration = parseDurationText(text);
  if (goDuration) return goDuration;

  const parts = [...text.replace(betweenUnitAndCount, ' ').matchAll(countAndUnit)];
  if (parts.length === 0) return undefined;
  let total = 0n;
  for (const [, count = '', ...unitGroups] of parts) {
    const unit = durationUnits.find((_, index) => unitGroups[index] !== undefined);
    if (unit) total += BigInt(count) * unit.nanos;
  }
  return new Duration(BigInt.asIntN(64, total));
}
