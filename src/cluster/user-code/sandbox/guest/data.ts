// Cloning, encodings and hashes. Bytes cross the boundary as arrays of numbers.

import type { Host } from '../host.ts';

type Bytes = ArrayBuffer | ArrayBufferView;

export function dataGlobals(host: Host) {
  const viewOf = (bytes: Bytes) =>
    ArrayBuffer.isView(bytes)
      ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
      : new Uint8Array(bytes);

  /** Copies the built-in types that have no properties to copy. */
  function cloneBuiltIn(value: object): object | undefined {
    if (value instanceof Date) return new Date(value.getTime());
    if (value instanceof RegExp) return new RegExp(value);
    if (value instanceof Error) return Object.assign(new Error(value.message), { name: value.name });
    if (value instanceof ArrayBuffer) return value.slice(0);
    if (ArrayBuffer.isView(value)) return Reflect.construct(value.constructor, [viewOf(value).slice().buffer]);
    return undefined;
  }

  function clone(value: unknown, copies: Map<object, object>): unknown {
    if (typeof value === 'function') throw new Error('structuredClone() cannot clone a function');
    if (!value || typeof value !== 'object') return value;
    const known = copies.get(value) ?? (value.constructor === Object ? undefined : cloneBuiltIn(value));
    if (known) return known;
    if (value instanceof Map) {
      const map = new Map();
      copies.set(value, map);
      for (const [key, item] of value) map.set(clone(key, copies), clone(item, copies));
      return map;
    }
    if (value instanceof Set) {
      const set = new Set();
      copies.set(value, set);
      for (const item of value) set.add(clone(item, copies));
      return set;
    }
    const copy = (Array.isArray(value) ? value.slice() : { ...value }) as Record<string, unknown>;
    copies.set(value, copy);
    for (const key in copy) if (typeof copy[key] !== 'string') copy[key] = clone(copy[key], copies);
    return copy;
  }

  return {
    structuredClone: <T>(value: T) => clone(value, new Map()) as T,
    atob: host.atob,
    btoa: host.btoa,
    TextEncoder: class {
      encode(text = '') {
        return new Uint8Array(host.encodeText(text));
      }
    },
    TextDecoder: class {
      readonly encoding: string;
      constructor(encoding = 'utf-8') {
        this.encoding = encoding;
      }
      decode(bytes: Bytes = new Uint8Array()) {
        return host.decodeText(this.encoding, [...viewOf(bytes)]);
      }
    },
    crypto: {
      randomUUID: host.randomUuid,
      getRandomValues<T extends ArrayBufferView>(array: T) {
        viewOf(array).set(host.randomBytes(array.byteLength));
        return array;
      },
      subtle: {
        digest: async (algorithm: string | { name: string }, bytes: Bytes) =>
          new Uint8Array(await host.digest(algorithm, [...viewOf(bytes)])).buffer,
      },
    },
  };
}
