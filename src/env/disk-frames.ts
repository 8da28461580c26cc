// The records of a log as they stand in a file, and how what a crash tore is told from what a disk damaged.
//
// A frame: uint32 length of data | uint32 checksum of what follows | uint8 kind | float64 index | data. Kinds: 0 a record, 1 drop before index, 2 drop from index;
// a marker's data is the next index, as a float64.

import { CorruptLogError, type LogRecord } from './disk.ts';
import { checksum, isIntact } from './disk-checksum.ts';

const headSize = 17;
export const kinds = { record: 0, dropBefore: 1, dropFrom: 2 } as const;

interface Frame extends LogRecord {
  kind: number;
}

export function frameOf({ kind, index, data }: Frame): Uint8Array {
  const frame = new Uint8Array(headSize + data.length);
  const view = new DataView(frame.buffer);
  view.setUint32(0, data.length);
  view.setUint8(8, kind);
  view.setFloat64(9, index);
  frame.set(data, headSize);
  view.setUint32(4, checksum(frame.subarray(8)));
  return frame;
}

/** The good frames of a file, and where they end. `due`: the index of its first record. Throws CorruptLogError if a bad one is not the last. */
export function readFrames(bytes: Uint8Array, log: string, due: number): { frames: Frame[]; end: number } {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const frames: Frame[] = [];
  let [at, next] = [0, due];
  while (at + headSize <= bytes.length) {
    const end = frameEnd(view, at);
    if (end === undefined) {
      if (isFollowed(view, at, next)) throw new CorruptLogError(log, next);
      break;
    }
    const [kind, index] = [view.getUint8(at + 8), view.getFloat64(at + 9)];
    frames.push({ kind, index, data: bytes.subarray(at + headSize, end) });
    next = Math.max(next, kind === kinds.record ? index + 1 : view.getFloat64(at + headSize));
    at = end;
  }
  return { frames, end: at };
}

/** Where the frame at `at` ends; undefined if it is not whole and right. */
function frameEnd(view: DataView, at: number): number | undefined {
  const end = at + headSize + view.getUint32(at);
  if (end > view.byteLength) return undefined;
  const checked = new Uint8Array(view.buffer, view.byteOffset + at + 8, end - at - 8);
  return isIntact(checked, view.getUint32(at + 4)) ? end : undefined;
}

/**
 * Whether more was written after the bad frame at `at`: behind where its length says that it ends or, since the length may be what is damaged, a good frame anywhere
 * behind it. `next`: the index that is due.
 */
function isFollowed(view: DataView, at: number, next: number): boolean {
  const length = view.getUint32(at);
  // a crash may leave zeros at the end
  if (length > 0)
    for (let i = at + headSize + length; i < view.byteLength; i++) if (view.getUint8(i) !== 0) return true;
  for (let start = at + headSize; start + headSize <= view.byteLength; start++) {
    const kind = view.getUint8(start + 8);
    const index = view.getFloat64(start + 9);
    // no more records than fit in between were damaged, too
    const due = index >= (kind === kinds.record ? next : 1) && index <= next + (start - at) / headSize;
    if (due && kind <= 2 && Number.isInteger(index) && frameEnd(view, start) !== undefined) return true;
  }
  return false;
}
