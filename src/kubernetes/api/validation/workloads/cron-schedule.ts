// The cron parser of both validation and the CronJob controller, with the dialect and messages of upstream's
// (robfig/cron v3: ParseStandard).

import { parseDuration } from '../../../../base/lib/go-duration.ts';
import { isKnownTimeZone, isSupportedTimeZone } from './time-zone.ts';

interface Field {
  allowed: Set<number>;
  /** "*" or "?": not a restriction. */
  any: boolean;
}

export interface CalendarSchedule {
  minute: Field;
  hour: Field;
  dayOfMonth: Field;
  month: Field;
  dayOfWeek: Field;
  timeZone: string;
}

/** Five fields, or the fixed interval of "@every 90s". */
export type CronSchedule = CalendarSchedule | { everyMs: number };

export class CronError extends Error {}

/** The `timeZone` argument is unknown. An unknown zone in a TZ= prefix is an error in the schedule. */
export class UnknownTimeZoneError extends CronError {}

const descriptors: Record<string, string> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};
const months = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');
export const weekdays = 'sun mon tue wed thu fri sat'.split(' ');

const timeZonePrefix = /^(?<prefix>(?:CRON_)?TZ=(?<zone>[^ ]*))/;
/** Skips a duration's valid terms, and captures the unit of the next one. */
const invalidUnitPattern = /^[-+]?(?:[\d.]+(?:[nuµμm]?s|m|h))*[\d.]+(?<unit>[^\d.]*)/;

/** Throws a CronError. A TZ= or CRON_TZ= prefix overrides `timeZone`. The control plane's local time is UTC. */
export function parseCron(schedule: string, timeZone = 'UTC'): CronSchedule {
  if (schedule === '') throw new CronError('empty spec string');
  const { prefix, zone } = timeZonePrefix.exec(schedule)?.groups ?? {};
  if (zone && !isKnownTimeZone(zone)) throw new CronError(`provided bad location ${zone}: unknown time zone ${zone}`);
  // Laxer than validation, so that a stored CronJob with a name such as "PST" keeps running.
  if (!isSupportedTimeZone(timeZone)) throw new UnknownTimeZoneError(`unknown time zone ${timeZone}`);
  const text = prefix ? schedule.slice(prefix.length).trim() : schedule;
  if (text.startsWith('@every ')) return { everyMs: parseInterval(text.slice('@every '.length)) };

  const expanded = text.startsWith('@') ? descriptors[text] : text;
  if (expanded === undefined) throw new CronError(`unrecognized descriptor: ${text}`);
  const fields = expanded.split(/\s+/).filter(Boolean);
  if (fields.length !== 5)
    throw new CronError(`expected exactly 5 fields, found ${fields.length}: [${fields.join(' ')}]`);
  const [minute = '', hour = '', dayOfMonth = '', month = '', dayOfWeek = ''] = fields;
  const isLocalZone = zone === '' || zone === 'Local';
  return {
    minute: parseField(minute, 0, 59),
    hour: parseField(hour, 0, 23),
    dayOfMonth: parseField(dayOfMonth, 1, 31),
    month: parseField(month, 1, 12, months),
    dayOfWeek: parseField(dayOfWeek, 0, 6, weekdays),
    timeZone: isLocalZone ? 'UTC' : (zone ?? timeZone),
  };
}

/** The parser's error message, or undefined for a valid schedule. */
export function cronScheduleError(schedule: string): string | undefined {
  try {
    parseCron(schedule);
    return undefined;
  } catch (error) {
    if (error instanceof CronError) return error.message;
    throw error;
  }
}

/** Milliseconds, in whole seconds and at least one. */
function parseInterval(duration: string): number {
  const milliseconds = parseDuration(duration);
  if (milliseconds !== undefined) return Math.max(1, Math.floor(milliseconds / 1000)) * 1000;
  const unit = invalidUnitPattern.exec(duration)?.groups?.['unit'];
  let problem = 'invalid';
  if (unit === '') problem = 'missing unit in';
  else if (unit !== undefined) problem = `unknown unit ${JSON.stringify(unit)} in`;
  throw new CronError(
    `failed to parse duration @every ${duration}: time: ${problem} duration ${JSON.stringify(duration)}`,
  );
}

function parseInteger(text: string): number {
  const atoiError = (problem: string) =>
    new CronError(`failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: ${problem}`);
  if (!/^[+-]?\d+$/.test(text)) throw atoiError('invalid syntax');
  const value = Number(text);
  if (value >= 2 ** 63) throw atoiError('value out of range');
  if (value < 0) throw new CronError(`negative number (${value}) not allowed: ${text}`);
  return value;
}

/** A comma-separated list of "*", "5", "1-5" or "10-30/5". `names` stand for the numbers from `min` on. */
function parseField(text: string, min: number, max: number, names: string[] = []): Field {
  const parseValue = (word: string) => {
    const index = names.indexOf(word.toLowerCase());
    return index >= 0 ? min + index : parseInteger(word);
  };
  const field: Field = { allowed: new Set(), any: false };
  for (const part of text.split(',').filter(Boolean)) {
    const [range = '', stepText, ...extraSteps] = part.split('/');
    const [first = '', last, ...extraEnds] = range.split('-');
    const wildcard = first === '*' || first === '?';
    const start = wildcard ? min : parseValue(first);
    if (!wildcard && extraEnds.length > 0) throw new CronError(`too many hyphens: ${part}`);
    // "5/15" runs from 5 to the maximum.
    const isOpenEnded = last === undefined && stepText !== undefined;
    const end = wildcard || isOpenEnded ? max : parseValue(last ?? first);
    if (extraSteps.length > 0) throw new CronError(`too many slashes: ${part}`);
    const step = parseInteger(stepText ?? '1');
    if (start < min) throw new CronError(`beginning of range (${start}) below minimum (${min}): ${part}`);
    if (end > max) throw new CronError(`end of range (${end}) above maximum (${max}): ${part}`);
    if (start > end) throw new CronError(`beginning of range (${start}) beyond end of range (${end}): ${part}`);
    if (step === 0) throw new CronError(`step of range should be a positive number: ${part}`);
    for (let value = start; value <= end; value += step) field.allowed.add(value);
    if (wildcard && step === 1) field.any = true;
  }
  return field;
}
