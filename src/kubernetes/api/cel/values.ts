// CEL runtime values: int is a bigint, double a number and list an array. The other types are classes.
//
// Invariants: values are immutable; equality and ordering follow CEL (numbers compare across types); JSON is converted
// lazily.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { parseDurationNanos } from '../../../base/lib/go-duration.ts';
import { clampToInt64, isInt64 } from '../util/int64.ts';

export type Value =
  | bigint
  | number
  | boolean
  | string
  | null
  | Uint8Array
  | Value[]
  | MapValue
  | Uint
  | Timestamp
  | Duration
  | TypeValue
  | Optional
  | OpaqueValue;

/** An evaluation error, with cel-go's message. */
export class CelError extends Error {}
/** The cost limit was exceeded. Not absorbed by && and ||. */
export class CostExceeded extends CelError {}

export const noSuchOverload = (): CelError => new CelError('no such overload');

export class Uint {
  readonly value: bigint;
  constructor(value: bigint) {
    if (value < 0n || value >= 1n << 64n) throw new CelError('unsigned integer overflow');
    this.value = value;
  }
}

/** Nanoseconds since the epoch. */
export class Timestamp {
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    // year 1 to year 9999
    if (nanos < -62135596800_000000000n || nanos > 253402300799_999999999n) throw new CelError('timestamp overflow');
    this.nanos = nanos;
  }
}

/** Nanoseconds. */
export class Duration {
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    if (nanos >= 1n << 63n || nanos < -(1n << 63n)) throw new CelError('duration overflow');
    this.nanos = nanos;
  }
}

export class TypeValue {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

export class Optional {
  /** Undefined for none. */
  readonly value: Value | undefined;
  constructor(value: Value | undefined) {
    this.value = value;
  }
}
export const noneOptional: Optional = new Optional(undefined);

/** A value of a library type (quantity, URL, IP, ...). */
export abstract class OpaqueValue {
  abstract readonly typeName: string;
  abstract equals(other: Value): boolean;
}

/** A map or an object. */
export abstract class MapValue {
  readonly typeName: string = 'map';
  abstract get(key: Value): Value | undefined;
  abstract keys(): Value[];
  abstract get size(): number;
  has(key: Value): boolean {
    return this.get(key) !== undefined;
  }
}

/** Scalars are compared by value. As in cel-go, a list, a map or any other object is a key by identity. */
const identityOf = (key: Value): unknown => {
  if (typeof key === 'number' && Number.isInteger(key)) return BigInt(key);
  if (key instanceof Uint) return key.value;
  if (key instanceof TypeValue) return `type ${key.name}`;
  if (key instanceof Timestamp || key instanceof Duration) return `${typeName(key)} ${key.nanos}`;
  if (key instanceof Uint8Array) {
    throw new CelError('internal error: runtime error: hash of unhashable type types.Bytes');
  }
  return typeof key === 'string' ? `string ${key}` : key;
};

/** The text of a number, string, boolean or null. Undefined for any other key. */
function scalarText(key: Value): string | undefined {
  if (key instanceof Uint) return String(key.value);
  return key !== null && typeof key === 'object' ? undefined : String(key);
}

/** A key as error messages print it. */
export const describeKey = (key: Value): string => scalarText(key) ?? `<${typeName(key)}>`;

export class EntryMap extends MapValue {
  readonly #entries = new Map<unknown, readonly [Value, Value]>();
  /** A repeated key keeps its last value. */
  constructor(entries: Iterable<readonly [Value, Value]>) {
    super();
    for (const entry of entries) this.#entries.set(identityOf(entry[0]), entry);
  }
  /** Like the constructor, but rejects a repeated key. */
  static ofDistinct(entries: Iterable<readonly [Value, Value]>): EntryMap {
    const map = new EntryMap([]);
    for (const entry of entries) {
      const [key] = entry;
      if (map.has(key)) throw new CelError(`insert failed: key ${describeKey(key)} already exists`);
      map.#entries.set(identityOf(key), entry);
    }
    return map;
  }
  get(key: Value): Value | undefined {
    return this.#entries.get(identityOf(key))?.[1];
  }
  keys(): Value[] {
    return [...this.#entries.values()].map(([key]) => key);
  }
  get size(): number {
    return this.#entries.size;
  }
}

export class StructValue extends MapValue {
  override readonly typeName: string;
  readonly fields: ReadonlyMap<string, Value>;
  constructor(name: string, fields: ReadonlyMap<string, Value>) {
    super();
    this.typeName = name;
    this.fields = fields;
  }
  get(key: Value): Value | undefined {
    return this.fields.get(String(key));
  }
  keys(): Value[] {
    return [...this.fields.keys()];
  }
  get size(): number {
    return this.fields.size;
  }
}

/** A JSON object as a map. Members are converted on access. */
export class JsonMap extends MapValue {
  readonly raw: Readonly<Record<string, unknown>>;
  readonly #convert: (value: unknown, key: string) => Value | undefined;
  readonly #unescape: (name: string) => string;
  readonly #known = new Map<string, Value>();

  /** `fieldName` turns a field's name in CEL into its name in JSON. */
  constructor(
    raw: Readonly<Record<string, unknown>>,
    convert: (value: unknown, key: string) => Value | undefined,
    fieldName: (name: string) => string = (name) => name,
  ) {
    super();
    this.raw = raw;
    this.#convert = convert;
    this.#unescape = fieldName;
  }
  get(key: Value): Value | undefined {
    if (typeof key !== 'string') return undefined;
    const name = this.#unescape(key);
    const known = this.#known.get(name);
    if (known !== undefined || !Object.hasOwn(this.raw, name)) return known;
    const value = this.#convert(this.raw[name], name);
    if (value !== undefined) this.#known.set(name, value);
    return value;
  }
  keys(): Value[] {
    return Object.keys(this.raw);
  }
  get size(): number {
    return Object.keys(this.raw).length;
  }
}

/** A list of type set or map. Equality ignores order, and + merges by item identity. */
export class AssociativeList extends Array<Value> {
  identity: (item: Value) => string = () => '';
  static override get [Symbol.species](): ArrayConstructor {
    return Array;
  }
  static make(items: readonly Value[], identity: (item: Value) => string): AssociativeList {
    const out = new AssociativeList();
    for (const item of items) out.push(item);
    out.identity = identity;
    return out;
  }
}

/** JSON without a schema: integers are ints, as Kubernetes decodes them. */
export function fromJson(value: unknown): Value {
  if (value === null || value === undefined) return null;
  if (typeof value === 'number') return isInt64(value) ? BigInt(clampToInt64(value)) : value;
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (Array.isArray(value)) return value.map(fromJson);
  return new JsonMap(value as Record<string, unknown>, fromJson);
}

/** A value as JSON; bytes in base64, times as text. Throws a CelError for a value without a JSON representation. */
export function toJson(value: Value): unknown {
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof Uint) return Number(value.value);
  if (value === null || typeof value !== 'object') return value;
  if (value instanceof Uint8Array) return btoa(Array.from(value, (byte) => String.fromCharCode(byte)).join(''));
  if (Array.isArray(value)) return value.map(toJson);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Optional) return value.value === undefined ? null : toJson(value.value);
  if (value instanceof MapValue) {
    const out: Record<string, unknown> = {};
    for (const key of value.keys()) {
      const name = scalarText(key);
      if (name === undefined || key === null || typeof key === 'number') {
        throw new CelError(`unsupported key type: ${typeName(key)}`);
      }
      Object.defineProperty(out, name, {
        value: toJson(value.get(key) as Value),
        enumerable: true,
        configurable: true,
        writable: true,
      });
    }
    return out;
  }
  throw new CelError(`type conversion error from '${typeName(value)}' to 'google.protobuf.Value'`);
}

/** The name that type(value) gives. */
export function typeName(value: Value): string {
  if (value === null) return 'null_type';
  switch (typeof value) {
    case 'bigint':
      return 'int';
    case 'number':
      return 'double';
    case 'boolean':
      return 'bool';
    case 'string':
      return 'string';
  }
  if (value instanceof Uint8Array) return 'bytes';
  if (Array.isArray(value)) return 'list';
  if (value instanceof Uint) return 'uint';
  if (value instanceof Timestamp) return 'google.protobuf.Timestamp';
  if (value instanceof Duration) return 'google.protobuf.Duration';
  if (value instanceof TypeValue) return 'type';
  if (value instanceof Optional) return 'optional_type';
  return value.typeName;
}

function asNumber(value: Value): bigint | number | undefined {
  if (typeof value === 'bigint' || typeof value === 'number') return value;
  return value instanceof Uint ? value.value : undefined;
}

export function equalValues(a: Value, b: Value): boolean {
  const x = asNumber(a);
  const y = asNumber(b);
  // biome-ignore lint/suspicious/noDoubleEquals: a bigint and a number are equal by ==
  if (x !== undefined && y !== undefined) return x == y;
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a) && Array.isArray(b)) return equalLists(a, b);
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    return a.length === b.length && a.every((byte, i) => byte === b[i]);
  }
  if (a instanceof Timestamp && b instanceof Timestamp) return a.nanos === b.nanos;
  if (a instanceof Duration && b instanceof Duration) return a.nanos === b.nanos;
  if (a instanceof TypeValue && b instanceof TypeValue) return a.name === b.name;
  if (a instanceof Optional && b instanceof Optional) {
    if (a.value === undefined || b.value === undefined) return a.value === b.value;
    return equalValues(a.value, b.value);
  }
  if (a instanceof OpaqueValue) return a.equals(b);
  if (a instanceof MapValue && b instanceof MapValue) {
    if (a.size !== b.size) return false;
    return a.keys().every((key) => {
      const left = a.get(key);
      const right = b.get(key);
      if (left !== undefined && right !== undefined) return equalValues(left, right);
      // Preserved unknown fields cannot be selected, but they count.
      return a instanceof JsonMap && b instanceof JsonMap && deepEqual(a.raw[String(key)], b.raw[String(key)]);
    });
  }
  return false;
}

function equalLists(a: readonly Value[], b: readonly Value[]): boolean {
  if (a.length !== b.length) return false;
  if (a instanceof AssociativeList) {
    const byIdentity = new Map(b.map((item) => [a.identity(item), item]));
    return a.every((item) => {
      const other = byIdentity.get(a.identity(item));
      return other !== undefined && equalValues(item, other);
    });
  }
  return a.every((item, i) => equalValues(item, b[i] as Value));
}

function compareNumbers(a: bigint | number, b: bigint | number): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Negative, zero or positive. Throws when the two are not comparable. */
export function compareValues(a: Value, b: Value): number {
  const x = asNumber(a);
  const y = asNumber(b);
  if (x !== undefined && y !== undefined) {
    if (Number.isNaN(x) || Number.isNaN(y)) throw new CelError('NaN values cannot be ordered');
    return compareNumbers(x, y);
  }
  if (typeof a === 'string' && typeof b === 'string') return compareText(a, b);
  if (typeof a === 'boolean' && typeof b === 'boolean') return Number(a) - Number(b);
  if (a instanceof Timestamp && b instanceof Timestamp) return compareNumbers(a.nanos, b.nanos);
  if (a instanceof Duration && b instanceof Duration) return compareNumbers(a.nanos, b.nanos);
  if (a instanceof Uint8Array && b instanceof Uint8Array) {
    for (let i = 0; i < a.length && i < b.length; i++) if (a[i] !== b[i]) return (a[i] as number) - (b[i] as number);
    return a.length - b.length;
  }
  throw noSuchOverload();
}

// By code points, as Go orders strings.
function compareText(a: string, b: string): number {
  const x = [...a];
  const y = [...b];
  for (let i = 0; i < x.length && i < y.length; i++) {
    const difference = (x[i]?.codePointAt(0) as number) - (y[i]?.codePointAt(0) as number);
    if (difference !== 0) return difference;
  }
  return x.length - y.length;
}

/** The size used for costs: elements, characters or bytes, or 1 for other values. */
export function sizeForCost(value: Value): number {
  if (typeof value === 'string' || Array.isArray(value) || value instanceof Uint8Array) return value.length;
  if (value instanceof MapValue) return value.size;
  if (value instanceof Optional && value.value !== undefined) return sizeForCost(value.value);
  return 1;
}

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
