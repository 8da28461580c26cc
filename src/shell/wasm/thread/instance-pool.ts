// Reuses WebAssembly instances. Creating one per command makes the engine run a full garbage collection every few
// commands.

import type { Launch } from '../protocol.ts';

export type Exports = { memory: WebAssembly.Memory; __stack_pointer: WebAssembly.Global } & Record<
  'allocate' | 'release' | 'start' | `asyncify_${'start' | 'stop'}_${'unwind' | 'rewind'}`,
  (...args: number[]) => number
>;
type SystemCall = (number: number, ...args: number[]) => unknown;

/** A process's state. The stack comes first in memory and grows down, so only the bytes above its pointer matter. */
export interface Image {
  stackPointer: number;
  bytes: Uint8Array;
}

const pageSize = 65536;
const maxIdle = 4;
const maxIdleBytes = 4 * 2 ** 20;
const idle: { url: string; exports: Exports; initial: Image; target: { syscall: SystemCall } }[] = [];

/** Refers to the live memory. */
export const imageOf = ({ memory, __stack_pointer: { value } }: Exports): Image => ({
  stackPointer: value,
  bytes: new Uint8Array(memory.buffer, value),
});

function restore({ memory, __stack_pointer, release }: Exports, { stackPointer, bytes }: Image): void {
  const end = stackPointer + bytes.length;
  const spare = memory.buffer.byteLength - end;
  if (spare < 0) memory.grow(-spare / pageSize);
  new Uint8Array(memory.buffer).set(bytes, stackPointer);
  __stack_pointer.value = stackPointer;
  if (spare > 0) release(end, spare);
}

function instantiate({ module, url }: Launch, syscall: SystemCall) {
  const target = { syscall };
  const forward: SystemCall = (...args) => target.syscall(...args);
  const exports = new WebAssembly.Instance(module, { linux: { syscall: forward } }).exports as Exports;
  const { stackPointer, bytes } = imageOf(exports);
  return { url, exports, target, initial: { stackPointer, bytes: bytes.slice() } };
}

/** An instance with `image`, or else in its initial state. Call `recycle` only while it is suspended. */
export function acquireInstance(
  launch: Launch,
  syscall: SystemCall,
  image?: Image,
): { exports: Exports; recycle(): void } {
  const index = idle.findIndex(({ url }) => url === launch.url);
  const entry = index < 0 ? instantiate(launch, syscall) : idle.splice(index, 1)[0]!;
  entry.target.syscall = syscall;
  restore(entry.exports, image ?? entry.initial);
  return {
    exports: entry.exports,
    recycle() {
      if (entry.exports.memory.buffer.byteLength > maxIdleBytes) return;
      idle.push(entry);
      if (idle.length > maxIdle) idle.shift();
    },
  };
}
