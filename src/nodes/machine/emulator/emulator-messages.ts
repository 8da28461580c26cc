// Messages between an emulator thread and its owner. Byte arrays are transferred, not copied.

import type { EmulatorParts } from './emulator.ts';

/** A message to the emulator. */
export type EmulatorRequest =
  | { type: 'start'; parts: EmulatorParts; console: boolean }
  | { type: 'run' }
  | { type: 'stop' }
  | { type: 'agent' | 'disks'; bytes: Uint8Array[] }
  | { type: 'frames'; frames: Uint8Array[] }
  | { type: 'unpack'; call: number; name: string; archive: Uint8Array<ArrayBuffer> }
  | { type: 'destroy' };

/** A message from the emulator. */
export type EmulatorReport =
  | { type: 'started' }
  | { type: 'failed'; message: string }
  /** `at`: dilated time. */
  | { type: 'stopped'; at: number }
  | { type: 'agent' | 'disks'; bytes: Uint8Array[] }
  | { type: 'frames'; frames: Uint8Array[] }
  | { type: 'console'; text: string }
  | { type: 'unpacked'; call: number; path?: string; error?: string }
  | { type: 'destroyed' };

/** A worker seen from outside, its global scope seen from inside, or a MessagePort. */
export interface EmulatorPort<Out, In> {
  postMessage(message: Out, transfer: ArrayBuffer[]): void;
  onmessage: ((event: MessageEvent<In>) => void) | null;
}

/** Ensures that each array owns its whole buffer, so that the buffer can be transferred. */
export function owned(arrays: Uint8Array[]): { arrays: Uint8Array<ArrayBuffer>[]; buffers: ArrayBuffer[] } {
  const own = arrays.map((array) =>
    array.buffer instanceof ArrayBuffer && array.byteLength === array.buffer.byteLength
      ? (array as Uint8Array<ArrayBuffer>)
      : array.slice(),
  );
  return { arrays: own, buffers: own.map(({ buffer }) => buffer) };
}
