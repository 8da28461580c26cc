// The flags --since and --until, for `docker logs` and Compose alike.

import { text } from '../../../base/command/flags.ts';
import { parseDurationNanos } from '../../../base/lib/go-duration.ts';
import { parseTime } from '../../../kubernetes/api/time.ts';
import type { LogOptions } from '../../../nodes/dockerd/api.ts';
import type { Context } from '../client.ts';

export const logRangeFlags = [
  text('since', 'Show logs since a time (2030-01-02T13:23:37Z, or Unix time) or a duration ago (42m)'),
  text('until', 'Show logs until a time (2030-01-02T13:23:37Z, or Unix time) or a duration ago (42m)'),
];

const nanosPerMs = 1_000_000n;
const nanosPerSecond = 1_000_000_000n;
const fractionDigits = 9;
/** The end of the year 9999. Timestamps are compared as text, so the year must have four digits. */
const maxNanos = 253_402_300_799n * nanosPerSecond;

const unixTime = /^(?<seconds>\d+)(?:\.(?<fraction>\d+))?$/;
/** RFC 3339, of which everything after the date is optional. */
const dateTime =
  /^(?<date>\d{4}-\d\d-\d\d)(?:T(?<hour>\d\d)(?::(?<minute>\d\d)(?::(?<second>\d\d)(?:\.(?<fraction>\d+))?)?)?)?(?<zone>Z|[+-]\d\d:\d\d)?$/;

const fractionNanos = (digits = '') => BigInt(digits.slice(0, fractionDigits).padEnd(fractionDigits, '0'));

/** Nanoseconds since the epoch. */
function parseInstant(value: string, now: number): bigint | undefined {
  const unix = unixTime.exec(value)?.groups;
  if (unix) return BigInt(unix['seconds'] ?? 0) * nanosPerSecond + fractionNanos(unix['fraction']);

  const duration = parseDurationNanos(value);
  if (duration !== undefined) return BigInt(Math.floor(now)) * nanosPerMs - duration;

  const { date, hour = '00', minute = '00', second = '00', fraction, zone = 'Z' } = dateTime.exec(value)?.groups ?? {};
  const time = date ? parseTime(`${date}T${hour}:${minute}:${second}${zone}`) : undefined;
  return time === undefined ? undefined : BigInt(time) * nanosPerMs + fractionNanos(fraction);
}

function formatTimestamp(instant: bigint): string {
  let nanos = instant < 0n ? 0n : instant;
  if (nanos > maxNanos) nanos = maxNanos;
  const seconds = new Date(Number(nanos / nanosPerMs)).toISOString().replace(/\.\d+Z$/, '');
  return `${seconds}.${String(nanos % nanosPerSecond).padStart(fractionDigits, '0')}Z`;
}

/** Returns a log timestamp, or undefined for no bound. A time without a zone is in UTC. */
export function parseLogTime(flag: string, value: string, now: number): string | undefined {
  if (value === '' || value === '0') return undefined;
  const instant = parseInstant(value, now);
  if (instant !== undefined) return formatTimestamp(instant);
  throw new Error(`invalid value for "${flag}": failed to parse value as time or duration: ${JSON.stringify(value)}`);
}

export function logRange({ flags, io }: Pick<Context, 'flags' | 'io'>): Pick<LogOptions, 'since' | 'until'> {
  const bound = (flag: string) => parseLogTime(flag, flags.string(flag), io.clock.now());
  return { since: bound('since'), until: bound('until') };
}
