// Turns untyped JSON into an object of a schema type, as Go's decoder followed by its encoder would: unknown and
// repeated fields are reported, wrong types give Go's errors, nulls and zero values that are left out on the wire are
// dropped, quantities and times are canonicalized.
//
// Invariants: the result shares no structure with the input except under fields that hold any JSON; its keys are the
// schema's, so no input can reach a prototype; `apiVersion` and `kind` are kept as given.

import { formatDuration, parseDuration } from '../../../base/lib/go-duration.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import { canonicalQuantity, inThousandths, QuantityError } from '../quantity.ts';
import { type FieldSchema, findType, type Scalar, type Shape, type TypeSchema, typeSchema } from '../schema/schema.ts';
import { newBadRequest, quote } from '../status.ts';
import { formatMicroTime, formatTime, parseTime, parseTimeError } from '../time.ts';
import { tryFastParse } from './json-fast-path.ts';
import { formatJsonPath, JsonSyntaxError, parseJson } from './json-text.ts';

/** The value does not fit its Go type. */
export class DecodeError extends Error {}

export type FieldValidation = 'Strict' | 'Warn' | 'Ignore';

export interface Decoded<T = Record<string, unknown>> {
  object: T;
  /** `unknown field "spec.foo"`, `duplicate field "spec.replicas"`. */
  strictErrors: string[];
}

const goScalars: Record<Scalar, string> = {
  string: 'string',
  int32: 'int32',
  int64: 'int64',
  double: 'float64',
  bool: 'bool',
  bytes: '[]uint8',
  time: 'v1.Time',
  microtime: 'v1.MicroTime',
  duration: 'v1.Duration',
  quantity: 'resource.Quantity',
  intOrString: 'intstr.IntOrString',
};

export const jsonType = (value: unknown): string => {
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'boolean') return 'bool';
  return typeof value === 'object' ? 'object' : typeof value;
};

/** Sets an untrusted key. Even "__proto__" becomes a plain own property. */
export function setOwn(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__')
    Object.defineProperty(target, key, { value, enumerable: true, configurable: true, writable: true });
  else target[key] = value;
}

/** A field as the decoder needs it. */
interface Member extends Pick<FieldSchema, 'name' | 'shape' | 'pointer' | 'always' | 'omitZero'> {
  /** The named Go type of a scalar: v1.PullPolicy. */
  goType: string | undefined;
  /** Serialized even if the input omits it. */
  alwaysWritten: boolean;
}

/** A type's fields in serialization order, with an index by name. */
interface Layout {
  members: readonly Member[];
  indexByName: ReadonlyMap<string, number>;
}

const layouts = new Map<TypeSchema, Layout>();

function layoutOf(type: TypeSchema): Layout {
  const known = layouts.get(type);
  if (known) return known;
  const goPackage = type.goType.slice(0, type.goType.indexOf('.'));
  const members = type.fields.map(({ name, shape, pointer, always, omitZero, goScalar }): Member => {
    const goType = goScalar && `${goPackage}.${goScalar}`;
    // Times and quantities are structs.
    const isStruct =
      shape.kind === 'object' || isTime(shape) || (shape.kind === 'scalar' && shape.scalar === 'quantity');
    const isNonNilScalar = shape.kind === 'scalar' && shape.scalar !== 'bytes';
    const alwaysWritten = !pointer && !omitZero && (isStruct || (always && isNonNilScalar));
    return { name, shape, pointer, always, omitZero, goType, alwaysWritten };
  });
  const layout = { members, indexByName: new Map(members.map(({ name }, index) => [name, index])) };
  layouts.set(type, layout);
  return layout;
}

class Decoder {
  readonly unknown: string[] = [];
  private readonly path: (string | number)[] = [];
  private failure: DecodeError | undefined;
  /** The Go name of the struct whose field is being decoded, for error messages. */
  private owner = '';

  /** Go keeps the first error and continues. */
  private fail(message: string): void {
    this.failure ??= new DecodeError(message);
  }
  private mismatch(value: unknown, goType: string, literal = ''): void {
    const names = this.path.filter((part) => typeof part === 'string').join('.');
    const where = names === '' ? 'Go value' : `Go struct field ${this.owner}.${names}`;
    this.fail(`json: cannot unmarshal ${jsonType(value)}${literal} into ${where} of type ${goType}`);
  }
  finish(): void {
    if (this.failure) throw this.failure;
  }

  object(type: TypeSchema, value: unknown): Record<string, unknown> {
    const out: Record<string, unknown> = {};
    if (value !== null && value !== undefined && !isObject(value)) {
      this.mismatch(value, type.goType);
      return out;
    }
    const { members, indexByName } = layoutOf(type);
    const given = new Array<unknown>(members.length);
    if (value) {
      for (const key of Object.keys(value)) {
        const index = indexByName.get(key);
        if (index === undefined) this.unknown.push(`unknown field ${quote(formatJsonPath([...this.path, key]))}`);
        else given[index] = value[key];
      }
    }
    const outer = this.owner;
    for (let index = 0; index < members.length; index++) {
      const member = members[index] as Member;
      const item = given[index];
      if (item === undefined && !member.alwaysWritten) continue;
      this.path.push(member.name);
      this.owner = type.goName;
      const decoded = this.field(member, item);
      this.path.pop();
      if (decoded !== undefined) out[member.name] = decoded;
    }
    this.owner = outer;
    return out;
  }

  private field(field: Member, given: unknown): unknown {
    const { shape } = field;
    if (given === undefined || given === null) {
      if (!field.alwaysWritten) return undefined;
      return isTime(shape) ? null : zeroOf(this, shape);
    }
    const value = this.value(shape, given, field.goType);
    if (field.omitZero && isObject(value) && Object.keys(value).length === 0) return undefined;
    if (field.pointer || field.always) return value;
    return isZero(value, shape) ? undefined : value;
  }

  private value(shape: Shape, given: unknown, goType?: string): unknown {
    switch (shape.kind) {
      case 'any':
        return given;
      case 'object':
        return this.object(typeSchema(shape.type), given);
      case 'list': {
        if (!Array.isArray(given)) {
          this.mismatch(given, goTypeOf(shape, goType));
          return undefined;
        }
        return given.map((item, i) => {
          this.path.push(i);
          const value = item === null ? zeroOf(this, shape.items) : this.value(shape.items, item, goType);
          this.path.pop();
          return value;
        });
      }
      case 'map': {
        if (!isObject(given)) {
          this.mismatch(given, goTypeOf(shape, goType));
          return undefined;
        }
        const out: Record<string, unknown> = {};
        const isQuantities = shape.values.kind === 'scalar' && shape.values.scalar === 'quantity';
        for (const key of Object.keys(given)) {
          const item = given[key];
          const value = item === null ? zeroOf(this, shape.values) : this.value(shape.values, item, goType);
          setOwn(out, key, isQuantities ? inThousandths(value as string) : value);
        }
        return out;
      }
      default:
        return this.scalar(shape.scalar, given, goType);
    }
  }

  private scalar(scalar: Scalar, given: unknown, goType = goScalars[scalar]): unknown {
    switch (scalar) {
      case 'string':
        if (typeof given === 'string') return given;
        this.mismatch(given, goType);
        return '';
      case 'bool':
        if (typeof given === 'boolean') return given;
        this.mismatch(given, goType);
        return false;
      case 'double':
        if (typeof given === 'number') return given;
        this.mismatch(given, goType);
        return 0;
      case 'int32':
      case 'int64': {
        const limit = scalar === 'int32' ? 2 ** 31 : 2 ** 63;
        if (typeof given !== 'number') this.mismatch(given, goType);
        else if (!Number.isInteger(given) || given >= limit || given < -limit)
          this.mismatch(given, goType, ` ${given}`);
        else return given;
        return 0;
      }
      case 'bytes':
        if (typeof given !== 'string') {
          this.mismatch(given, goType);
        } else {
          const errorOffset = base64ErrorOffset(given);
          if (errorOffset === undefined) return withoutLineBreaks(given);
          this.fail(`illegal base64 data at input byte ${errorOffset}`);
        }
        return '';
      case 'quantity':
        try {
          if (typeof given !== 'string' && typeof given !== 'number') throw new QuantityError(quantityFormatError);
          return canonicalQuantity(typeof given === 'string' ? given.trim() : given);
        } catch (error) {
          this.fail((error as Error).message);
          return '0';
        }
      case 'intOrString': {
        if (typeof given === 'string') return given;
        if (typeof given === 'number' && Number.isInteger(given) && Math.abs(given) <= 2 ** 31) return given;
        const got = typeof given === 'number' ? `number ${given}` : jsonType(given);
        this.fail(`json: cannot unmarshal ${got} into Go value of type int32`);
        return 0;
      }
      default:
        return this.time(scalar, given);
    }
  }

  private time(scalar: 'time' | 'microtime' | 'duration', given: unknown): unknown {
    if (typeof given !== 'string') {
      this.fail(`json: cannot unmarshal ${jsonType(given)} into Go value of type string`);
      return undefined;
    }
    if (scalar === 'duration') {
      const duration = parseDuration(given);
      if (duration === undefined) this.fail(`time: invalid duration ${quote(given)}`);
      return formatDuration(duration ?? 0);
    }
    const at = parseTime(given);
    if (at === undefined) {
      this.fail(parseTimeError(given));
      return undefined;
    }
    // A time such as "2026-01-02T03:04:05Z" is already canonical.
    if (scalar === 'time') return given.length === canonicalTimeLength ? given : formatTime(at);
    const fraction = /\.(\d+)/.exec(given)?.[1];
    if (!fraction) return formatMicroTime(at);
    // `at` has only milliseconds, so the microseconds come from the text.
    const microseconds = fraction.padEnd(6, '0').slice(0, 6);
    return formatMicroTime(at).replace(/\.\d+Z$/, `.${microseconds}Z`);
  }
}

const quantityFormatError =
  "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

const canonicalTimeLength = '2026-01-02T03:04:05Z'.length;

const withoutLineBreaks = (text: string) => text.replace(/[\r\n]/g, '');
const leadingBase64Digits = /^[A-Za-z0-9+/\r\n]*/;
const notPadding = /[^=\r\n]/;

/** The offset of the first error in standard base64, if there is one. */
function base64ErrorOffset(text: string): number | undefined {
  const body = leadingBase64Digits.exec(text)?.[0] ?? '';
  const rest = text.slice(body.length);
  const digitsInLastGroup = withoutLineBreaks(body).length % 4;
  if (digitsInLastGroup === 1) return text.length - 1;
  const expectedPadding = '='.repeat((4 - digitsInLastGroup) % 4);
  if (withoutLineBreaks(rest) === expectedPadding) return undefined;
  const strayOffset = rest.search(notPadding);
  return strayOffset < 0 ? text.length : body.length + strayOffset;
}

function zero(scalar: Scalar): unknown {
  if (scalar === 'bool') return false;
  if (scalar === 'int32' || scalar === 'int64' || scalar === 'double' || scalar === 'intOrString') return 0;
  if (scalar === 'quantity') return '0';
  return scalar === 'string' ? '' : undefined;
}

/** A non-pointer time is a struct with its own encoding: it is written as null when it was never set. */
const isTime = (shape: Shape) => shape.kind === 'scalar' && (shape.scalar === 'time' || shape.scalar === 'microtime');

function zeroOf(decoder: Decoder, shape: Shape): unknown {
  if (shape.kind === 'object') return decoder.object(typeSchema(shape.type), undefined);
  if (shape.kind !== 'scalar') return null;
  // Nil bytes become empty after a round trip through storage.
  return shape.scalar === 'bytes' ? '' : zero(shape.scalar);
}

function isZero(value: unknown, shape: Shape): boolean {
  if (value === undefined || value === null) return true;
  if (shape.kind === 'list') return (value as unknown[]).length === 0;
  if (shape.kind === 'map') return Object.keys(value).length === 0;
  if (shape.kind !== 'scalar') return false;
  // A struct with its own encoding is never empty for encoding/json.
  if (shape.scalar === 'intOrString' || shape.scalar === 'quantity' || shape.scalar === 'duration') return false;
  return value === '' || value === 0 || value === false;
}

function goTypeOf(shape: Shape, goType?: string): string {
  if (shape.kind === 'list') return `[]${goTypeOf(shape.items, goType)}`;
  if (shape.kind === 'map') return `map[string]${goTypeOf(shape.values, goType)}`;
  if (shape.kind === 'object') return typeSchema(shape.type).goType;
  return shape.kind === 'scalar' ? (goType ?? goScalars[shape.scalar]) : 'interface {}';
}

/** Decodes into a schema type. Throws a DecodeError on a value of the wrong type. */
export function decodeTyped<T = Record<string, unknown>>(type: string, value: unknown): Decoded<T> {
  const decoder = new Decoder();
  const object = decoder.object(typeSchema(type), value) as T;
  decoder.finish();
  return { object, strictErrors: decoder.unknown };
}

/**
 * Sets absent lists without `omitempty` to null, in an object, its status, and the specs in which such a list is
 * optional. With `emptied`, empty lists too, as after a round trip through etcd.
 */
export function writeLists(type: string, object: Record<string, unknown>, emptied = false): void {
  for (const { name, always, shape } of findType(type)?.fields ?? []) {
    const value = object[name];
    if (shape.kind === 'list' && always) {
      // The status may be shared with the stored object, which is already normalized and must not be mutated.
      const isEmptied = emptied && (value as unknown[] | null)?.length === 0;
      if (value === undefined || isEmptied) object[name] = null;
    } else if (shape.kind === 'object' && isObject(value)) {
      const hasOptionalList = shape.type === 'LimitRangeSpec' || shape.type === 'CSINodeSpec';
      if (name === 'status' || hasOptionalList) writeLists(shape.type, value, emptied);
    }
  }
}

/** An object of a type with nothing set. */
export function blankObject(type: string): Record<string, unknown> {
  const { object } = decodeTyped(type, {});
  writeLists(type, object);
  return object;
}

/** A parsed but untyped document. */
export interface RawDocument {
  value: unknown;
  /** Strict decoding errors for duplicate keys. */
  strictErrors: string[];
}

/** Reads a JSON text. Throws BadRequest with upstream's text when the syntax is bad. */
export function parseJsonDocument(text: string): RawDocument {
  const fastResult = tryFastParse(text);
  if (fastResult !== undefined) return { value: fastResult, strictErrors: [] };
  try {
    const { value, duplicates } = parseJson(text);
    return { value, strictErrors: duplicates.map((path) => `duplicate field ${quote(path)}`) };
  } catch (error) {
    if (error instanceof JsonSyntaxError)
      throw newBadRequest(`couldn't get version/kind; json parse error: ${error.message}`);
    throw error;
  }
}

export const strictDecodingError = (errors: readonly string[]): string => `strict decoding error: ${errors.join(', ')}`;
