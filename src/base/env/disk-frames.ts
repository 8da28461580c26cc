// The file format of log records, and how a torn write is distinguished from corruption.
//
// A frame: uint32 length of data | uint32 checksum of what follows | uint8 kind | float64 index | data.
// Kinds: 0 a record, 1 drop before index, 2 drop from index. A marker's data is the next index, as a float64.

import { checksum, isIntact } from '../lib/encoding/checksum.ts';
import type { LogRecord } from './disk.ts';

/** Offsets in a frame. The checksum covers everything from the kind on. */
const checksumOffset = 4;
const kindOffset = 8;
const indexOffset = 9;
const headSize = 17;
/** The smallest unit that a disk writes atomically. */
const sectorSize = 512;
export const kinds = { record: 0, dropBefore: 1, dropFrom: 2 } as const;

export interface Frame extends LogRecord {
  kind: number;
}

export function frameOf({ kind, index, data }: Frame): Uint8Array {
  const frame = new Uint8Array(headSize + data.length);
  const view = new DataView(frame.buffer);
  view.setUint32(0, data.length);
  view.setUint8(kindOffset, kind);
  view.setFloat64(indexOffset, index);
  frame.set(data, headSize);
  view.setUint32(checksumOffset, checksum(frame.subarray(kindOffset)));
  return frame;
}

export interface FrameScan {
  /** Every intact frame, including those after damage. */
  frames: Frame[];
  /** Offset of the first byte that is not part of an intact frame. */
  end: number;
  /**
   * What follows `end`. 'ambiguous': stale bytes after a power cut, or overwritten frames; the file alone does not
   * tell.
   */
  rest: 'none' | 'torn' | 'ambiguous' | 'damaged';
}

export function readFrames(bytes: Uint8Array): FrameScan {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const frames: Frame[] = [];
  let firstBad: number | undefined;
  let lastGood = -1;
  for (let at = 0; at < bytes.length;) {
    const end = hasHeader(view, at) ? frameEnd(view, at) : undefined;
    if (end === undefined) {
      // the length may be what is damaged, so the next frame can start anywhere
      firstBad ??= at;
      at++;
      continue;
    }
    frames.push({
      kind: view.getUint8(at + kindOffset),
      index: view.getFloat64(at + indexOffset),
      data: bytes.subarray(at + headSize, end),
    });
    lastGood = at;
    at = end;
  }
  if (firstBad === undefined) return { frames, end: bytes.length, rest: 'none' };
  return { frames, end: firstBad, rest: lastGood > firstBad ? 'damaged' : classifyTail(bytes, view, firstBad) };
}

function hasHeader(view: DataView, at: number): boolean {
  if (at + headSize > view.byteLength) return false;
  const kind = view.getUint8(at + kindOffset);
  const index = view.getFloat64(at + indexOffset);
  const minIndex = kind === kinds.record ? 1 : 0;
  return kind <= kinds.dropFrom && Number.isSafeInteger(index) && index >= minIndex;
}

/** The end of the frame at `at`, or undefined if it is incomplete or corrupt. */
function frameEnd(view: DataView, at: number): number | undefined {
  const end = at + headSize + view.getUint32(at);
  if (end > view.byteLength) return undefined;
  const checked = new Uint8Array(view.buffer, view.byteOffset + at + kindOffset, end - at - kindOffset);
  return isIntact(checked, view.getUint32(at + checksumOffset)) ? end : undefined;
}

/** An interrupted append leaves a frame that is too short or has unwritten sectors. It never changes a byte. */
function classifyTail(bytes: Uint8Array, view: DataView, at: number): FrameScan['rest'] {
  if (at + headSize > bytes.length) return 'torn';
  const onlyLengthIsWrong = isIntact(bytes.subarray(at + kindOffset), view.getUint32(at + checksumOffset));
  if (onlyLengthIsWrong) return 'damaged';
  const end = at + headSize + view.getUint32(at);
  if (end === bytes.length) return hasUnwrittenSector(bytes, at) ? 'torn' : 'damaged';
  if (hasHeader(view, at)) return end > bytes.length ? 'torn' : 'ambiguous';
  return hasUnwrittenSector(bytes, at) ? 'torn' : 'ambiguous';
}

function hasUnwrittenSector(bytes: Uint8Array, at: number): boolean {
  // a sector that ends within the length field may hold only its leading zeros
  const firstSectorEnd = Math.ceil((at + checksumOffset) / sectorSize) * sectorSize;
  for (let start = firstSectorEnd - sectorSize; start < bytes.length; start += sectorSize) {
    const sector = bytes.subarray(Math.max(at, start), start + sectorSize);
    if (sector.every((byte) => byte === 0)) return true;
  }
  return false;
}
