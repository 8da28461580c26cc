// Sprig's date functions and Go's time layouts. The local time zone is UTC.

import type { Clock } from '../../../base/env/clock.ts';
import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import { type Functions, fn } from '../../../base/lib/go-template/function.ts';
import { Struct, type Value, withMethods } from '../../../base/lib/go-template/value.ts';
import { toInteger } from './numbers.ts';

export const defaultLayout = '2006-01-02 15:04:05.999999999 -0700 MST';
const months = 'January February March April May June July August September October November December'.split(' ');
const weekdays = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');
/** The placeholders of a layout, which are the parts of Go's reference time: Mon Jan 2 15:04:05 MST 2006. */
const elements = /(January|Jan|Monday|Mon|MST|2006|[Z-]07(?::?00)?|\.(?:0+|9+)(?!\d)|0[1-6]|15|_2(?!006)|[1-5]|PM|pm)/g;
const zeroTime = Date.parse('0001-01-01T00:00:00Z');

function zoneAt(time: number, timeZone: string): { offset: string; name: string } {
  const part = (timeZoneName: 'short' | 'longOffset') =>
    new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName }).formatToParts(time).at(-1)!.value;
  try {
    if (timeZone !== 'UTC') return { offset: part('longOffset').slice('GMT'.length) || '+00:00', name: part('short') };
  } catch {
    // Sprig uses UTC for an unknown zone.
  }
  return { offset: '+00:00', name: 'UTC' };
}

export function formatDate(layout: string, time: number, zone = 'UTC'): string {
  const { offset, name } = zoneAt(time, zone);
  const offsetMs = -Date.parse(`1970-01-01T00:00${offset}`);
  // The UTC fields of this date are the zone's local time.
  const date = new Date(time + offsetMs);
  const [year = '', month, day, hour = '', minute, second, fraction] = date.toISOString().split(/\D/);
  const January = months[date.getUTCMonth()]!;
  const Monday = weekdays[date.getUTCDay()]!;
  const PM = Number(hour) < 12 ? 'AM' : 'PM';
  const named: Record<string, string> = {
    January,
    Jan: January.slice(0, 3),
    Monday,
    Mon: Monday.slice(0, 3),
    MST: name,
    2006: year,
    15: hour,
    PM,
    pm: PM.toLowerCase(),
  };
  // A layout refers to these fields by the numbers 1 to 6.
  const numbered = [month, day, Number(hour) % 12 || 12, minute, second, year.slice(2)].map(Number);
  return layout.replace(elements, (element) => {
    if (element[0] === 'Z' && offset === '+00:00') return 'Z';
    if (isZoneOffset(element)) {
      const fullOffset = element.includes(':') ? offset : offset.replace(':', '');
      return fullOffset.slice(0, element.length);
    }
    if (element[0] === '.') {
      const padded = `.${fraction}000000`.slice(0, element.length);
      const trimsZeros = element[1] === '9';
      return trimsZeros ? padded.replace(/\.?0+$/, '') : padded;
    }
    if (named[element] !== undefined) return named[element];
    const fieldNumber = Number(element.at(-1));
    const padding = element[0] === '_' ? ' ' : '0';
    return String(numbered[fieldNumber - 1]).padStart(element.length, padding);
  });
}

const isZoneOffset = (element: string) => element.includes('07');

/** Matches the text that a layout element stands for. */
function patternOf(element: string): RegExp {
  if (isZoneOffset(element)) return /^(Z|[+-][\d:]+)/;
  if (element[0] === '.') return /^(\.\d+)?/;
  if (element === '2006') return /^\d{4}/;
  return /\d/.test(element) ? /^ ?\d\d?/ : /^[a-z]+/i;
}

/** One key for all forms of an element: "2" for "02" and "_2", "JAN" for "Jan" and "January", "200" for "2006". */
function keyOf(element: string): string {
  if (isZoneOffset(element)) return 'zone';
  return element.replace(/^[0_]/, '').slice(0, 3).toUpperCase();
}

/** NaN if the text does not match the layout. */
function parseDate(layout: string, text: string): number {
  const found = new Map<string, string>();
  let rest = text;
  for (const [i, element] of layout.split(elements).entries()) {
    // The split alternates between literal text and elements.
    const isLiteral = i % 2 === 0;
    const part = isLiteral ? element : patternOf(element).exec(rest)?.[0];
    if (part === undefined || !rest.startsWith(part)) return Number.NaN;
    if (!isLiteral) found.set(keyOf(element), part);
    rest = rest.slice(part.length);
  }
  if (rest) return Number.NaN;

  const day = found.get('2') ?? 1;
  const month = found.get('JAN') ?? months[Number(found.get('1') ?? 1) - 1];
  const year = found.get('200') ?? found.get('6') ?? 1970;
  const hour = found.get('15') ?? found.get('3') ?? 0;
  const minute = found.get('4') ?? 0;
  const second = found.get('5') ?? 0;
  const meridiem = found.get('PM') ?? '';
  const offset = found.get('zone')?.replace(/[Z:]/, '') ?? '';
  return Date.parse(`${day} ${month} ${year} ${hour}:${minute}:${second} ${meridiem} GMT${offset}`);
}

class Time extends Struct {
  readonly time: number;
  constructor(time: number) {
    super('time.Time', {}, formatDate(defaultLayout, time));
    this.time = time;
    const part = (layout: string) => fn('', () => BigInt(formatDate(layout, time)));
    withMethods(this, {
      Format: fn('string', (layout) => formatDate(layout, time)),
      UTC: fn('', () => this),
      Unix: fn('', () => BigInt(Math.floor(time / 1000))),
      UnixNano: fn('', () => BigInt(Math.floor(time)) * 1_000_000n),
      Year: part('2006'),
      Day: part('2'),
      Hour: part('15'),
    });
  }
}

/** In seconds, largest first. */
const units = Object.entries({ y: 31_536_000, mo: 2_592_000, d: 86_400, h: 3600, m: 60, s: 1 });

export function dateFunctions(clock: Clock): Functions {
  function timeOf(value: Value): number {
    if (value instanceof Time) return value.time;
    return typeof value === 'bigint' ? Number(value) * 1000 : clock.now();
  }
  return {
    now: fn('', () => new Time(clock.now())),
    date: fn('string any', (layout, date) => formatDate(layout, timeOf(date))),
    dateInZone: fn('string any string', (layout, date, zone) => formatDate(layout, timeOf(date), zone)),
    htmlDate: fn('any', (date) => formatDate('2006-01-02', timeOf(date))),
    htmlDateInZone: fn('any string', (date, zone) => formatDate('2006-01-02', timeOf(date), zone)),
    unixEpoch: fn('any', (date) => String(Math.floor(timeOf(date) / 1000))),
    dateModify: fn('string any', (change, date) => new Time(timeOf(date) + (parseDuration(change) ?? 0))),
    ago: fn('any', (date) => formatDuration(Math.round((clock.now() - timeOf(date)) / 1000) * 1000)),
    duration: fn('any', (seconds) =>
      formatDuration(typeof seconds === 'number' ? 0 : Number(toInteger(seconds)) * 1000),
    ),
    durationRound: fn('any', (value) => {
      const ms = typeof value === 'string' ? (parseDuration(value) ?? 0) : clock.now() - timeOf(value);
      const seconds = Math.abs(ms) / 1000;
      for (const [unit, unitSeconds] of units) {
        if (seconds > unitSeconds) return `${Math.floor(seconds / unitSeconds)}${unit}`;
      }
      return '0s';
    }),
    toDate: fn('string string', (layout, text) => {
      const time = parseDate(layout, text);
      return new Time(Number.isNaN(time) ? zeroTime : time);
    }),
    mustToDate: fn('string string', (layout, text) => {
      const time = parseDate(layout, text);
      if (Number.isNaN(time)) throw new Error(`cannot parse "${text}" as "${layout}"`);
      return new Time(time);
    }),
  };
}
