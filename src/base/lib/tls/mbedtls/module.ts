// The WebAssembly instance that all TLS sessions of a thread share. Everything is synchronous, including compilation,
// so that TLS takes no virtual time in a simulation.

import { gunzipSync } from 'fflate';
import type { ValidationDates } from '../../async/date-steps.ts';
import { bytesOfBase64 } from '../../encoding/base64.ts';
import { toBytes } from '../../encoding/bytes.ts';
import { program } from './program.ts';

/** The functions of binding.c that take a session. A negative result is an Mbed TLS error. */
export type SessionFunction =
  | `set${'Ca' | 'Certificate' | 'Key' | 'ServerName' | 'ExpectedName'}`
  | ('checkKeyPair' | 'addAlpn' | 'start' | 'handshake' | 'read' | 'write' | 'closeNotify')
  | ('verifyResult' | 'receivedAlert' | 'describe');

type Exports = { memory: WebAssembly.Memory } & Record<
  SessionFunction | 'create' | 'destroy' | 'errorText' | 'malloc' | 'free',
  (...args: number[]) => number
>;

/** The imports of binding.c. */
export interface Callbacks extends ValidationDates {
  send(bytes: Uint8Array): void;
  /** Returns the number of bytes copied, or an error. */
  receive(into: Uint8Array): number;
  selectKeyPair(serverName: string): boolean;
  report(field: string, value: Uint8Array): void;
}

const decoder = new TextDecoder();
let current: Callbacks;

/** Valid until the next call, which may grow the memory. */
export const bytesAt = (pointer: number, length?: number): Uint8Array<ArrayBuffer> =>
  new Uint8Array(mbedtls.memory.buffer, pointer, length);

export const stringAt = (pointer: number): string => decoder.decode(bytesAt(pointer, bytesAt(pointer).indexOf(0)));

const host = {
  now: () => current.now,
  realDate: () => current.realDate ?? current.now,
  // biome-ignore lint/plugin: session keys must be unpredictable, even in a seeded cluster
  random: (pointer: number, length: number) => void crypto.getRandomValues(bytesAt(pointer, length)),
  send(_: number, pointer: number, length: number) {
    current.send(bytesAt(pointer, length).slice());
    return length;
  },
  receive: (_: number, pointer: number, length: number) => current.receive(bytesAt(pointer, length)),
  selectKeyPair: (pointer: number, length: number) => current.selectKeyPair(decoder.decode(bytesAt(pointer, length))),
  report: (field: number, pointer: number, length: number) =>
    current.report(stringAt(field), bytesAt(pointer, length).slice()),
};

// snprintf links in the code for stderr, which is never used
const wasiEbadf = 8;
const badDescriptor = () => wasiEbadf;
const wasi = { fd_close: badDescriptor, fd_seek: badDescriptor, fd_write: badDescriptor };

const compiled = new WebAssembly.Module(gunzipSync(bytesOfBase64(program)) as Uint8Array<ArrayBuffer>);
export const mbedtls = new WebAssembly.Instance(compiled, { host, wasi_snapshot_preview1: wasi }).exports as Exports;

/** Checks the result of an allocation. */
export function allocated(pointer: number): number {
  if (pointer === 0) throw new RangeError('out of memory for TLS connections');
  return pointer;
}

/** Calls into the module, passing strings as C strings. Callbacks may call again, but must not throw. */
export function call(callbacks: Callbacks, name: SessionFunction, ...args: (number | string)[]): number {
  const outer = current;
  const strings: number[] = [];
  const copyIn = (text: string) => {
    const bytes = toBytes(`${text}\0`);
    const pointer = allocated(mbedtls.malloc(bytes.length));
    strings.push(pointer);
    bytesAt(pointer).set(bytes);
    return pointer;
  };
  current = callbacks;
  try {
    return mbedtls[name](...args.map((arg) => (typeof arg === 'string' ? copyIn(arg) : arg)));
  } finally {
    current = outer;
    for (const pointer of strings) mbedtls.free(pointer);
  }
}
