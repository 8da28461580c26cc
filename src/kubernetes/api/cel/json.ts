// Converts between JSON and CEL values. The members of an object are converted lazily.

import { clampToInt64, isInt64 } from '../util/int64.ts';
import { formatDuration, formatTimestamp } from './time-text.ts';
import { CelError, Duration, MapValue, Optional, scalarText, Timestamp, typeName, Uint, type Value } from './values.ts';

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
