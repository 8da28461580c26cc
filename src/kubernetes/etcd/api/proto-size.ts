// Computes protobuf message sizes, on which etcd's request limits are based. All tags count as one byte, although
// Compare.range_end needs two.

import type { Field, Message } from './schema.ts';

/** Each byte of a varint holds seven bits. */
const varintBase = 128;
/** A negative number is encoded with all 64 bits. */
const negativeVarintSize = 10;
const tagSize = 1;

/** The size of a non-negative integer as a varint. */
export function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest >= varintBase; rest = Math.floor(rest / varintBase)) size++;
  return size;
}

function numberSize(value: number): number {
  return value < 0 ? negativeVarintSize : varintSize(value);
}

/** The size of a value without its tag. */
function valueSize(type: Field['type'], value: unknown): number {
  if (typeof type === 'object') {
    if ('values' in type) return numberSize(typeof value === 'number' ? value : type.values.indexOf(value as string));
    const size = protoSize(type, value as Record<string, unknown>);
    return varintSize(size) + size;
  }
  switch (type) {
    case 'bytes':
      return varintSize((value as string).length) + (value as string).length;
    case 'string': {
      const { length } = new TextEncoder().encode(value as string);
      return varintSize(length) + length;
    }
    case 'bool':
      return 1;
    case 'id':
    case 'uid':
      return numberSize(Number(value));
    case 'int64':
    case 'uint32':
      return numberSize(value as number);
  }
}

function isZero(field: Field, value: unknown): boolean {
  if (value === undefined || value === 0 || value === '' || value === false) return true;
  if (field.type === 'id' || field.type === 'uid') return value === '0';
  return typeof field.type === 'object' && 'values' in field.type && value === field.type.values[0];
}

export function protoSize(type: Message, data: Record<string, unknown>): number {
  let size = 0;
  for (const field of type.fields) {
    const value = data[field.name];
    if (isZero(field, value)) continue;
    if (!field.repeated) size += tagSize + valueSize(field.type, value);
    else for (const item of value as unknown[]) size += tagSize + valueSize(field.type, item);
  }
  return size;
}
