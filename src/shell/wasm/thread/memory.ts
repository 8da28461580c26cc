// Reads and writes C values in a program's memory.

import { toBytes } from '../../../base/lib/encoding/bytes.ts';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export class Memory {
  readonly #memory: WebAssembly.Memory;

  constructor(memory: WebAssembly.Memory) {
    this.#memory = memory;
  }

  /** Valid until the program resumes, which may grow the memory. */
  bytes(pointer: number, length?: number): Uint8Array {
    return new Uint8Array(this.#memory.buffer, pointer, length);
  }

  int(pointer: number): number {
    return this.#view.getInt32(pointer, true);
  }

  string(pointer: number): string {
    return decoder.decode(this.bytes(pointer, this.bytes(pointer).indexOf(0)));
  }

  /** A null-terminated array of strings. */
  strings(pointer: number): string[] {
    const strings: string[] = [];
    for (let at = pointer; at && this.int(at); at += 4) strings.push(this.string(this.int(at)));
    return strings;
  }

  /** A `struct timespec`, in milliseconds. */
  time(pointer: number): number {
    const seconds = Number(this.#view.getBigInt64(pointer, true));
    const nanoseconds = this.int(pointer + 8);
    return seconds * 1000 + nanoseconds / 1e6;
  }

  /** The buffers of an array of `struct iovec`. */
  vectors(pointer: number, count: number): Uint8Array[] {
    return Array.from({ length: count }, (_, i) => {
      const iovec = pointer + 8 * i;
      const base = this.int(iovec);
      const length = this.int(iovec + 4);
      return this.bytes(base, length);
    });
  }

  /** Returns the number of bytes written. */
  set(pointer: number, content: string | Uint8Array, limit?: number): number {
    const bytes = toBytes(content).subarray(0, limit);
    this.bytes(pointer).set(bytes);
    return bytes.length;
  }

  setInts(pointer: number, values: readonly number[]): void {
    for (const [i, value] of values.entries()) this.#view.setInt32(pointer + 4 * i, value, true);
  }

  setLongs(pointer: number, values: readonly number[]): void {
    for (const [i, value] of values.entries()) this.#view.setBigInt64(pointer + 8 * i, BigInt(value), true);
  }

  setTime(pointer: number, milliseconds: number, nanoseconds = 0): void {
    const seconds = Math.floor(milliseconds / 1000);
    this.setLongs(pointer, [seconds, Math.floor(milliseconds - seconds * 1000) * 1e6 + nanoseconds]);
  }

  clear(pointer: number, length: number): void {
    if (pointer) this.bytes(pointer, length).fill(0);
  }

  get #view(): DataView {
    return new DataView(this.#memory.buffer);
  }
}
