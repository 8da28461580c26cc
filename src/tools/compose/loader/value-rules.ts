// The rules for numbers, booleans, sizes, durations and paths. Each may also be a string, as interpolation yields.

import { absolute, home } from '../../../base/files/path.ts';
import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import { DeferredError, fail, failSchema, type Rule, scalar, text } from './rules.ts';
import { decimalNumber } from './scalars.ts';

export const number: Rule<number> = (value, scope) => {
  const digits = typeof value === 'number' ? String(value) : scalar(value, scope);
  if (!/^\+?\d{1,15}$/.test(digits)) fail(scope, 'must be a whole number');
  return Number(digits);
};

/** A limit, for which -1 means none. */
export const integer: Rule<number> = (value, scope) => (scalar(value, scope) === '-1' ? -1 : number(value, scope));

/** Has the precision of Go's float32. */
export const decimal: Rule<number> = (value, scope) => {
  const given = scalar(value, scope);
  const float32 = Math.fround(Number(given));
  if (!decimalNumber.test(given) || !Number.isFinite(float32)) fail(scope, 'must be a number, such as 0.5');
  for (let digits = 1; ; digits++) {
    const shortest = Number(float32.toPrecision(digits));
    if (Math.fround(shortest) === float32) return shortest;
  }
};

const sizeParts = /^(?<amount>-\d+$|\+?[\d.]+) ?(?:(?<prefix>[kmgtp])(?:i?b)?|b)?$/i;

/** Returns the number of bytes, in decimal digits. Every prefix is a power of 1024. */
export const byteSize: Rule<string> = (value, scope) => {
  const { amount, prefix } = sizeParts.exec(scalar(value, scope))?.groups ?? {};
  const power = prefix ? 'kmgtp'.indexOf(prefix.toLowerCase()) + 1 : 0;
  const bytes = Math.trunc(Number(amount) * 1024 ** power);
  if (!Number.isSafeInteger(bytes)) throw new DeferredError(scope.path, 'must be a size, such as 512m or 1g');
  return String(bytes);
};

export const flag: Rule<boolean> = (value, scope) => {
  const word = scalar(value, scope).toLowerCase();
  if (['true', 'yes', 'y', 'on'].includes(word)) return true;
  if (['false', 'no', 'n', 'off'].includes(word)) return false;
  return fail(scope, 'must be a boolean');
};

export function resolveHostPath(path: string, folder: string): string {
  return absolute(path.startsWith('~') ? `${home}/${path.slice(1)}` : path, folder);
}

export const hostPath: Rule<string> = (value, scope) => resolveHostPath(text(value, scope), scope.folder);

const maxDurationLength = 100;
/** Compose adds days and weeks to Go's units. */
const daysOrWeeks = /(?<count>[\d.]+)(?<unit>[dw])/g;
const hoursPerUnit = { d: 24, w: 168 };
/** Go's durations are int64 nanoseconds. */
const maxMilliseconds = 2 ** 63 / 1e6;

function parseLongDuration(given: string): number | undefined {
  if (given.length > maxDurationLength) return undefined;
  const inHours = given.replace(daysOrWeeks, (_, count, unit: 'd' | 'w') => `${count * hoursPerUnit[unit]}h`);
  return parseDuration(inHours);
}

export const duration: Rule<string> = (value, scope) => {
  const problem = 'must be a duration, such as 30s or 1m30s';
  if (typeof value !== 'string') failSchema(scope, problem);
  const milliseconds = parseLongDuration(value);
  if (milliseconds === undefined || Math.abs(milliseconds) > maxMilliseconds) {
    throw new DeferredError(scope.path, problem);
  }
  return formatDuration(milliseconds);
};
