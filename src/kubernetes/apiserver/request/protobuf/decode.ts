// Decodes protobuf request bodies into the same plain data as their JSON form. The format is "k8s\0", then a
// runtime.Unknown whose raw bytes are the object (apimachinery/pkg/runtime/serializer/protobuf).
//
// Invariants: unknown fields are skipped, malformed input is a BadRequest, and reads and nesting are bounded.

import { formatDuration } from '../../../../base/lib/go-duration.ts';
import { findType, type Shape, typeSchema } from '../../../api/schema/schema.ts';
import { newBadRequest } from '../../../api/status.ts';
import { formatMicroTime, formatTime } from '../../../api/time.ts';
import { type Layout, layoutOf, unionOf } from './layout.ts';

type Fields = Record<string, unknown>;

const magic = [0x6b, 0x38, 0x73, 0];
const wireType = { varint: 0, fixed64: 1, lengthDelimited: 2, fixed32: 5 };
const wireTypeBits = 3;
const wireTypeMask = 0b111;
// A varint has up to ten bytes, each with seven bits of the value and a continuation bit.
const maxVarintBits = 70n;
const valueMask = 0x7f;
const continuationBit = 0x80;
const mapEntryField = { key: 1, value: 2 };
const timeField = { seconds: 1, nanos: 2 };
const intOrStringField = { type: 1, intVal: 2, strVal: 3 };
const stringType = 1;
const envelopeField = { typeMeta: 1, raw: 2 };
const typeMetaField = { apiVersion: 1, kind: 2 };
const maxDepth = 64;
const utf8 = new TextDecoder();

const malformed = (why: string) => newBadRequest(`the protobuf body is malformed: ${why}`);

class Reader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get done(): boolean {
    return this.#at >= this.#bytes.length;
  }

  varint(): bigint {
    let value = 0n;
    for (let shift = 0n; shift < maxVarintBits; shift += 7n) {
      const byte = this.#bytes[this.#at++];
      if (byte === undefined) throw malformed('unexpected end');
      value |= BigInt(byte & valueMask) << shift;
      if (byte < continuationBit) return BigInt.asUintN(64, value);
    }
    throw malformed('integer overflow');
  }

  bytes(): Uint8Array {
    const length = Number(this.varint());
    if (length > this.#bytes.length - this.#at) throw malformed('unexpected end');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  fixed(length: 4 | 8): DataView {
    if (length > this.#bytes.length - this.#at) throw malformed('unexpected end');
    const view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset + this.#at, length);
    this.#at += length;
    return view;
  }

  skip(wire: number): void {
    if (wire === wireType.varint) this.varint();
    else if (wire === wireType.fixed64) this.fixed(8);
    else if (wire === wireType.lengthDelimited) this.bytes();
    else if (wire === wireType.fixed32) this.fixed(4);
    else throw malformed(`wire type ${wire}`);
  }
}

/** Calls `take` for each field of a message, and skips the field if it returns false. */
function eachField(bytes: Uint8Array, take: (number: number, wire: number, reader: Reader) => boolean): void {
  const reader = new Reader(bytes);
  while (!reader.done) {
    const tag = Number(reader.varint());
    const wire = tag & wireTypeMask;
    if (!take(tag >>> wireTypeBits, wire, reader)) reader.skip(wire);
  }
}

/** A message's bytes and varint fields by number. The last occurrence wins. */
function fieldsByNumber(bytes: Uint8Array): Map<number, Uint8Array | bigint> {
  const out = new Map<number, Uint8Array | bigint>();
  eachField(bytes, (number, wire, reader) => {
    if (wire === wireType.lengthDelimited) out.set(number, reader.bytes());
    else if (wire === wireType.varint) out.set(number, reader.varint());
    else return false;
    return true;
  });
  return out;
}

const signed = (value: Uint8Array | bigint | undefined) =>
  typeof value === 'bigint' ? Number(BigInt.asIntN(64, value)) : 0;
const stringOf = (value: Uint8Array | bigint | undefined) => (value instanceof Uint8Array ? utf8.decode(value) : '');

function decodeMessage(bytes: Uint8Array, layout: Layout, out: Fields, depth: number): void {
  if (depth > maxDepth) throw malformed('nested too deeply');
  eachField(bytes, (number, wire, reader) => {
    const found = layout.get(number);
    if (found === undefined) return false;
    if (found instanceof Map) {
      if (wire !== wireType.lengthDelimited) return false;
      decodeMessage(reader.bytes(), found, out, depth + 1);
      return true;
    }
    const union = unionOf(found.owner, found.name);
    if (union) setUnion(out, found.name, union, reader.bytes(), depth);
    else setField(out, found.name, found.shape, wire, reader, depth);
    return true;
  });
}

/** Decodes JSONSchemaPropsOrArray, OrBool and OrStringArray. */
function setUnion(out: Fields, name: string, union: string, bytes: Uint8Array, depth: number): void {
  if (union === 'map') {
    out[name] ??= {};
    const entry = fieldsByNumber(bytes);
    const inner: Fields = {};
    const value = entry.get(mapEntryField.value);
    setUnion(inner, 'value', 'schemaOrStrings', value instanceof Uint8Array ? value : new Uint8Array(), depth);
    Object.defineProperty(out[name], stringOf(entry.get(mapEntryField.key)), {
      value: inner['value'],
      enumerable: true,
      configurable: true,
      writable: true,
    });
    return;
  }
  const decodeSchema = (encoded: Uint8Array): Fields => {
    const decoded: Fields = {};
    decodeMessage(encoded, layoutOf(typeSchema('JSONSchemaProps')), decoded, depth + 1);
    return decoded;
  };
  // OrBool has the boolean in field 1 and the schema in field 2. The others have the schema in 1 and the list in 2.
  const schemaField = union === 'schemaOrBool' ? 2 : 1;
  const list: unknown[] = [];
  let found: unknown;
  eachField(bytes, (number, wire, reader) => {
    if (wire === wireType.varint && number === 1) found ??= reader.varint() !== 0n;
    else if (wire !== wireType.lengthDelimited) return false;
    else if (number === schemaField) found = decodeSchema(reader.bytes());
    else if (number === 2)
      list.push(union === 'schemaOrArray' ? decodeSchema(reader.bytes()) : utf8.decode(reader.bytes()));
    else return false;
    return true;
  });
  out[name] = found ?? list;
}

function setField(out: Fields, name: string, shape: Shape, wire: number, reader: Reader, depth: number): void {
  if (shape.kind === 'list') {
    out[name] ??= [];
    const list = out[name] as unknown[];
    const packed =
      wire === wireType.lengthDelimited &&
      shape.items.kind === 'scalar' &&
      ['int32', 'int64', 'bool'].includes(shape.items.scalar);
    if (!packed) {
      list.push(decodeValue(shape.items, wire, reader, depth));
      return;
    }
    const inner = new Reader(reader.bytes());
    while (!inner.done) list.push(decodeValue(shape.items, wireType.varint, inner, depth));
    return;
  }
  if (shape.kind === 'map') {
    out[name] ??= {};
    const map = out[name] as Fields;
    let key = '';
    let entry: unknown;
    eachField(reader.bytes(), (number, innerWire, inner) => {
      if (number === mapEntryField.key && innerWire === wireType.lengthDelimited) key = utf8.decode(inner.bytes());
      else if (number === mapEntryField.value) entry = mapValue(shape.values, innerWire, inner, depth);
      else return false;
      return true;
    });
    entry ??= shape.values.kind === 'scalar' && shape.values.scalar === 'string' ? '' : {};
    Object.defineProperty(map, key, { value: entry, enumerable: true, configurable: true, writable: true });
    return;
  }
  out[name] = decodeValue(shape, wire, reader, depth);
}

/** A list used as a map value is wrapped in a message, with the items as field 1. */
function mapValue(shape: Shape, wire: number, reader: Reader, depth: number): unknown {
  if (shape.kind !== 'list') return decodeValue(shape, wire, reader, depth);
  const holder: Fields = { items: [] };
  eachField(reader.bytes(), (number, innerWire, inner) => {
    if (number !== 1) return false;
    setField(holder, 'items', shape, innerWire, inner, depth);
    return true;
  });
  return holder['items'];
}

function decodeValue(shape: Shape, wire: number, reader: Reader, depth: number): unknown {
  if (shape.kind === 'object') {
    const out: Fields = {};
    decodeMessage(reader.bytes(), layoutOf(typeSchema(shape.type)), out, depth + 1);
    return out;
  }
  if (shape.kind === 'any') {
    // RawExtension, JSON, FieldsV1: their JSON text as field 1.
    const raw = fieldsByNumber(reader.bytes()).get(1);
    try {
      return raw instanceof Uint8Array && raw.length > 0 ? JSON.parse(utf8.decode(raw)) : null;
    } catch {
      throw malformed('an embedded object is not JSON');
    }
  }
  if (shape.kind !== 'scalar') throw malformed('unexpected shape');
  switch (shape.scalar) {
    case 'string':
      return utf8.decode(reader.bytes());
    case 'int32':
    case 'int64':
      if (wire !== wireType.varint) throw malformed('an integer was expected');
      return Number(BigInt.asIntN(64, reader.varint()));
    case 'bool':
      if (wire !== wireType.varint) throw malformed('a boolean was expected');
      return reader.varint() !== 0n;
    case 'double':
      return wire === wireType.fixed64 ? reader.fixed(8).getFloat64(0, true) : reader.fixed(4).getFloat32(0, true);
    case 'bytes':
      return btoa(Array.from(reader.bytes(), (byte) => String.fromCharCode(byte)).join(''));
    case 'time':
    case 'microtime': {
      const fields = fieldsByNumber(reader.bytes());
      if (fields.size === 0) return null;
      const nanos = signed(fields.get(timeField.nanos));
      const seconds = signed(fields.get(timeField.seconds));
      const at = seconds * 1000 + Math.floor(nanos / 1e6);
      if (shape.scalar === 'time') return formatTime(at);
      const microseconds = String(Math.floor(nanos / 1000)).padStart(6, '0');
      return formatMicroTime(at).replace(/\.\d+Z$/, `.${microseconds}Z`);
    }
    case 'duration':
      return formatDuration(signed(fieldsByNumber(reader.bytes()).get(1)) / 1e6);
    case 'quantity':
      return stringOf(fieldsByNumber(reader.bytes()).get(1));
    case 'intOrString': {
      const fields = fieldsByNumber(reader.bytes());
      const isString = signed(fields.get(intOrStringField.type)) === stringType;
      return isString ? stringOf(fields.get(intOrStringField.strVal)) : signed(fields.get(intOrStringField.intVal));
    }
  }
}

const isProtobuf = (bytes: Uint8Array): boolean => magic.every((byte, i) => bytes[i] === byte);

/** Decodes a body into plain data. `typeOf` names the schema type for an apiVersion and kind. Throws BadRequest. */
export function decodeProtobuf(bytes: Uint8Array, typeOf: (apiVersion: string, kind: string) => string): Fields {
  if (!isProtobuf(bytes))
    throw newBadRequest('provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]');
  const envelope = fieldsByNumber(bytes.subarray(magic.length));
  const typeMeta = envelope.get(envelopeField.typeMeta);
  const names = typeMeta instanceof Uint8Array ? fieldsByNumber(typeMeta) : new Map<number, Uint8Array>();
  const apiVersion = stringOf(names.get(typeMetaField.apiVersion));
  const kind = stringOf(names.get(typeMetaField.kind));
  const raw = envelope.get(envelopeField.raw);
  const type = findType(typeOf(apiVersion, kind));
  if (!type)
    throw newBadRequest(`no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}`);
  const out: Fields = {};
  decodeMessage(raw instanceof Uint8Array ? raw : new Uint8Array(0), layoutOf(type), out, 0);
  return { ...out, apiVersion, kind };
}
