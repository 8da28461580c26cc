// CEL runtime values: int is a bigint, double a number and list an array. The other types are classes.
//
// Invariant: values are immutable.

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
export function scalarText(key: Value): string | undefined {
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

/** The size used for costs: elements, characters or bytes, or 1 for other values. */
export function sizeForCost(value: Value): number {
  if (typeof value === 'string' || Array.isArray(value) || value instanceof Uint8Array) return value.length;
  if (value instanceof MapValue) return value.size;
  if (value instanceof Optional && value.value !== undefined) return sizeForCost(value.value);
  return 1;
}
