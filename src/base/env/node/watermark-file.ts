// The watermark of a log: one frame, overwritten in place. It holds no data, so a missing or damaged one is ignored.

import { closeSync, constants, openSync, readFileSync, writeSync } from 'node:fs';
import { frameOf, kinds, readFrames } from '../disk-frames.ts';
import type { Watermark, WatermarkFile } from '../disk-segments.ts';

/** ms between writes: one for every append would slow the log's flushes. The first is immediate. */
const interval = 100;

/** The frame's data is the watermark's start and end, each a uint32. Its index is the segment's number. */
const dataSize = 8;
const startOffset = 0;
const endOffset = 4;

export function openWatermarkFile(path: string): WatermarkFile {
  let file: number | undefined = openSync(path, constants.O_WRONLY | constants.O_CREAT);
  let pending: Watermark | undefined;
  let timer: NodeJS.Timeout | undefined;
  const writePending = () => {
    clearTimeout(timer);
    timer = undefined;
    if (!pending || file === undefined) return;
    const data = Buffer.alloc(dataSize);
    data.writeUInt32BE(pending.start, startOffset);
    data.writeUInt32BE(pending.end, endOffset);
    const frame = frameOf({ kind: kinds.record, index: pending.segment, data });
    pending = undefined;
    timer = setTimeout(writePending, interval).unref();
    try {
      writeSync(file, frame, 0, frame.length, 0);
    } catch {
      // a watermark may lag, and the next append reports a failing disk
    }
  };
  return {
    read() {
      const [frame] = readFrames(readFileSync(path)).frames;
      if (frame?.data.length !== dataSize) return undefined;
      const data = Buffer.from(frame.data);
      return { segment: frame.index, start: data.readUInt32BE(startOffset), end: data.readUInt32BE(endOffset) };
    },
    write(watermark) {
      pending = watermark;
      if (!timer) writePending();
    },
    close() {
      writePending();
      if (file !== undefined) closeSync(file);
      file = undefined;
    },
  };
}
