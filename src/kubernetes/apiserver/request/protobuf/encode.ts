// Encodes responses as protobuf; the inverse of decode.ts (apimachinery/pkg/runtime/serializer/protobuf).
//
// Invariants: fields are written in field number order. Fields without a number in the schema are omitted.

import { bytesOfBase64 } from '../../../../base/lib/encoding/base64.ts';
import { parseDuration } from '../../../../base/lib/go-duration.ts';
import { isObject } from '../../../../base/lib/is-object.ts';
import { findKind } from '../../../api/resources.ts';
import { type FieldSchema, findType, type Shape, typeSchema } from '../../../api/schema/schema.ts';
import { parseTime } from '../../../api/time.ts';
import { type Layout, layoutOf, unionOf } from './layout.ts';
import { ProtobufWriter } from './writer.ts';

type Fields = Record<string, unknown>;

/** "k8s\0" */
const magic = Uint8Array.of(0x6b, 0x38, 0x73, 0);
const intOrStringField = { type: 1, intVal: 2, strVal: 3 };
const intOrStringType = { int: 0, string: 1 };
const timeField = { seconds: 1, nanos: 2 };
const envelopeField = { typeMeta: 1, raw: 2, contentEncoding: 3, contentType: 4 };
const typeMetaField = { apiVersion: 1, kind: 2 };

function message(writer: ProtobufWriter, layout: Layout, source: Fields): void {
  for (const [number, found] of [...layout].sort(([a], [b]) => a - b)) {
    if (found instanceof Map) {
      const inner = new ProtobufWriter();
      message(inner, found, source);
      const bytes = inner.finish();
      if (bytes.length > 0) writer.bytes(number, bytes);
    } else if (source[found.name] !== undefined) field(writer, number, found, source[found.name]);
  }
}

function field(
  writer: ProtobufWriter,
  number: number,
  { name, shape, owner }: FieldSchema & { owner?: string },
  value: unknown,
): void {
  const union = unionOf(owner, name);
  if (union) {
    if (union === 'map') {
      for (const [key, item] of Object.entries(value as Fields))
        writer.message(number, (entry) => {
          entry.string(1, key);
          entry.message(2, (inner) => schemaUnion(inner, 'schemaOrStrings', item));
        });
    } else writer.message(number, (inner) => schemaUnion(inner, union, value));
    return;
  }
  put(writer, number, shape, value);
}

/** JSONSchemaPropsOrArray, OrBool, OrStringArray. */
function schemaUnion(writer: ProtobufWriter, union: string, value: unknown): void {
  const schema = (inner: ProtobufWriter, of: unknown) =>
    message(inner, layoutOf(typeSchema('JSONSchemaProps')), of as Fields);
  if (union === 'schemaOrBool') {
    writer.boolean(1, value !== false);
    if (isObject(value)) writer.message(2, (inner) => schema(inner, value));
  } else if (isObject(value)) writer.message(1, (inner) => schema(inner, value));
  else if (union === 'schemaOrArray')
    for (const each of value as unknown[]) writer.message(2, (inner) => schema(inner, each));
  else for (const each of value as string[]) writer.string(2, each);
}

function put(writer: ProtobufWriter, number: number, shape: Shape, value: unknown): void {
  if (shape.kind === 'list') {
    if (Array.isArray(value)) for (const item of value) put(writer, number, shape.items, item);
    return;
  }
  if (shape.kind === 'map') {
    if (!isObject(value)) return;
    for (const key of Object.keys(value).sort())
      writer.message(number, (entry) => {
        entry.string(1, key);
        if (shape.values.kind === 'list') entry.message(2, (list) => put(list, 1, shape.values, value[key]));
        else put(entry, 2, shape.values, value[key]);
      });
    return;
  }
  if (shape.kind === 'object') {
    if (isObject(value)) writer.message(number, (inner) => message(inner, layoutOf(typeSchema(shape.type)), value));
    return;
  }
  if (shape.kind === 'any') {
    writer.message(number, (inner) => inner.string(1, JSON.stringify(value)));
    return;
  }
  scalar(writer, number, shape.scalar, value);
}

function scalar(writer: ProtobufWriter, number: number, kind: string, value: unknown): void {
  if (kind === 'string') writer.string(number, String(value));
  else if (kind === 'int32' || kind === 'int64') writer.integer(number, value as number);
  else if (kind === 'bool') writer.boolean(number, value === true);
  else if (kind === 'double') writer.double(number, value as number);
  else if (kind === 'bytes') writer.bytes(number, bytesOfBase64(String(value)));
  else if (kind === 'time' || kind === 'microtime') writer.message(number, (inner) => time(inner, value));
  else if (kind === 'duration')
    writer.message(number, (inner) => inner.integer(1, BigInt(Math.round((parseDuration(String(value)) ?? 0) * 1e6))));
  else if (kind === 'quantity') writer.message(number, (inner) => inner.string(1, String(value)));
  else
    writer.message(number, (inner) => {
      inner.integer(intOrStringField.type, typeof value === 'string' ? intOrStringType.string : intOrStringType.int);
      inner.integer(intOrStringField.intVal, typeof value === 'number' ? value : 0);
      inner.string(intOrStringField.strVal, typeof value === 'string' ? value : '');
    });
}

/** Writes seconds and nanoseconds, or nothing for an unset time. */
function time(writer: ProtobufWriter, value: unknown): void {
  const at = typeof value === 'string' ? parseTime(value) : undefined;
  if (at === undefined) return;
  const digits = /\.(\d+)/.exec(value as string)?.[1] ?? '';
  writer.integer(timeField.seconds, Math.floor(at / 1000));
  writer.integer(timeField.nanos, Number(digits.slice(0, 9).padEnd(9, '0')));
}

// Kinds that are not in the resource table.
const otherTypes: Record<string, string> = {
  Status: 'Status',
  Scale: 'Scale',
  TokenRequest: 'AuthenticationV1TokenRequest',
  Eviction: 'Eviction',
  DeleteOptions: 'DeleteOptions',
};

const typeOf = (apiVersion: string, kind: string): string | undefined =>
  findKind(apiVersion, kind)?.type ?? otherTypes[kind];

/** Writes an object or a list. Returns false if the kind has no protobuf form. */
function object(writer: ProtobufWriter, source: Fields, apiVersion: string, kind: string): boolean {
  if (kind === 'PartialObjectMetadata') {
    put(writer, 1, { kind: 'object', type: 'ObjectMeta' }, source['metadata']);
    return true;
  }
  const type = typeOf(apiVersion, kind);
  const schema = type === undefined ? undefined : findType(type);
  if (schema) {
    message(writer, layoutOf(schema), source);
    return true;
  }
  if (!kind.endsWith('List')) return false;
  const item = kind.slice(0, -'List'.length);
  put(writer, 1, { kind: 'object', type: 'ListMeta' }, source['metadata']);
  let known = true;
  for (const each of (source['items'] ?? []) as Fields[])
    writer.message(2, (inner) => {
      known = object(inner, each, apiVersion, item) && known;
    });
  return known;
}

/** An object, list or Status with its envelope; undefined for a kind that has no protobuf form. */
export function encodeProtobuf(source: Fields): Uint8Array<ArrayBuffer> | undefined {
  const apiVersion = String(source['apiVersion'] ?? '');
  const kind = String(source['kind'] ?? '');
  const raw = new ProtobufWriter();
  if (!object(raw, source, apiVersion, kind)) return undefined;
  const out = new ProtobufWriter();
  out.raw(magic);
  out.message(envelopeField.typeMeta, (type) => {
    type.string(typeMetaField.apiVersion, apiVersion);
    type.string(typeMetaField.kind, kind);
  });
  out.bytes(envelopeField.raw, raw.finish());
  out.string(envelopeField.contentEncoding, '');
  out.string(envelopeField.contentType, '');
  return out.finish();
}

/** A watch frame: a four-byte length, then a metav1.WatchEvent (serializer/protobuf, LengthDelimitedFramer). */
function encodeFrame(event: { type: string; object: Fields }): Uint8Array<ArrayBuffer> {
  const body = new ProtobufWriter();
  body.string(1, event.type);
  body.message(2, (inner) => inner.bytes(1, encodeProtobuf(event.object) ?? new Uint8Array()));
  const bytes = body.finish();
  const out = new Uint8Array(4 + bytes.length);
  new DataView(out.buffer).setUint32(0, bytes.length);
  out.set(bytes, 4);
  return out;
}

/** A stream of newline-delimited events as frames. */
export function framedEvents(lines: ReadableStream<Uint8Array>): ReadableStream<Uint8Array<ArrayBuffer>> {
  const reader = lines.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  return new ReadableStream({
    async pull(controller) {
      for (;;) {
        const { done, value } = await reader.read();
        if (done) return controller.close();
        const parts = (rest + decoder.decode(value, { stream: true })).split('\n');
        rest = parts.pop() ?? '';
        for (const part of parts) controller.enqueue(encodeFrame(JSON.parse(part)));
        if (parts.length > 0) return;
      }
    },
    cancel: (reason) => reader.cancel(reason),
  });
}
