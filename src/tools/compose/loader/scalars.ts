// Gives YAML scalars the types that Compose's YAML library gives them, and prints them as Go does.
// An integer is a bigint, so that it stays exact, and a float is a number.

import { formatFloat } from '../../../base/lib/go-template/format.ts';
import { isObject } from '../../../base/lib/is-object.ts';

export class Timestamp {
  private readonly date: string;
  private readonly time: string;
  /** Such as +02:00, or Z. */
  private readonly zone: string;

  constructor(date: string, time: string, zone: string) {
    this.date = date;
    this.time = time;
    this.zone = zone;
  }

  toString(): string {
    const offset = this.zone.replace(':', '');
    return `${this.date} ${this.time} ${offset === 'Z' ? '+0000 UTC' : `${offset} ${offset}`}`;
  }

  toJSON(): string {
    return `${this.date}T${this.time}${this.zone}`;
  }
}

export type Scalar = string | boolean | bigint | number | Timestamp | null;

export function isMapping(value: unknown): value is Record<string, unknown> {
  return isObject(value) && Object.getPrototypeOf(value) === Object.prototype;
}

/** Unlike in YAML 1.1, yes, no, on and off are strings. */
const keywords: [RegExp, Scalar][] = [
  [/^(|~|null|Null|NULL)$/, null],
  [/^(true|True|TRUE)$/, true],
  [/^(false|False|FALSE)$/, false],
  [/^\+?\.(inf|Inf|INF)$/, Infinity],
  [/^-\.(inf|Inf|INF)$/, -Infinity],
  [/^\.(nan|NaN|NAN)$/, Number.NaN],
  [/^-0$/, -0],
];

const datePart = /(?<year>\d{4})-(?<month>\d\d?)-(?<day>\d\d?)/.source;
const timePart = /(?<hour>\d\d?):(?<minute>\d\d?):(?<second>\d\d?)(?:[.,](?<fraction>\d+))?/.source;
const timestampParts = new RegExp(`^${datePart}(?:(?<separator>[Tt]| +)${timePart}(?<zone>Z|[-+]\\d\\d:\\d\\d)?)?$`);
const nanosecondDigits = 9;

function parseTimestamp(text: string): Timestamp | undefined {
  const parts = timestampParts.exec(text)?.groups;
  if (!parts) return undefined;
  const { year, month, day, separator = ' ', hour, minute, second, fraction = '', zone } = parts;
  const needsZone = !separator.startsWith(' ');
  if (needsZone !== (zone !== undefined)) return undefined;

  const twoDigits = (digits = '') => digits.padStart(2, '0');
  const date = [year, month, day].map(twoDigits).join('-');
  const time = [hour, minute, second].map(twoDigits).join(':');
  // Date turns 30 February into a day in March.
  const exists = new Date(`${date}T${time}Z`).toJSON()?.startsWith(`${date}T${time}`);
  if (!exists) return undefined;

  const decimals = `.${fraction.slice(0, nanosecondDigits)}`.replace(/\.?0*$/, '');
  const isUtc = zone === undefined || zone.endsWith('00:00');
  return new Timestamp(date, time + decimals, isUtc ? 'Z' : zone);
}

/** The lengths keep BigInt from reading numbers far beyond 64 bits. */
const integerParts = /^(?<sign>[-+]?)(?<digits>0x[\da-f]{1,64}|0b[01]{1,64}|0o?[0-7]{1,64}|0|[1-9]\d{0,20})$/i;
export const decimalNumber = /^[-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?$/i;

/** Undefined unless it fits in an int64 or a uint64. */
function parseInteger(text: string): bigint | undefined {
  const { sign, digits } = integerParts.exec(text)?.groups ?? {};
  if (!digits) return undefined;
  const magnitude = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  const value = sign === '-' ? -magnitude : magnitude;
  const wrapped = sign ? BigInt.asIntN(64, value) : BigInt.asUintN(64, value);
  return wrapped === value ? value : undefined;
}

function parseFloat64(text: string): number | undefined {
  const isFloat = decimalNumber.test(text) && Number.isFinite(Number(text));
  return isFloat ? Number(text) : undefined;
}

/** The value of a scalar without quotes or a tag. */
export function resolvePlain(text: string): Scalar {
  const keyword = keywords.find(([pattern]) => pattern.test(text));
  if (keyword) return keyword[1];
  if (!/^[-+.\d]/.test(text)) return text;
  const digits = text.replaceAll('_', '');
  return parseTimestamp(text) ?? parseInteger(digits) ?? parseFloat64(digits) ?? text;
}

/** Go's fmt.Sprint, by which a scalar becomes the value of a variable or a label. */
export function printScalar(value: unknown): string {
  if (typeof value !== 'number') return String(value);
  return Object.is(value, -0) ? '-0' : formatFloat(value);
}
