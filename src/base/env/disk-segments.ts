// An append-only log in files, for Node: frames (disk-frames.ts) in numbered segments. Nothing is overwritten; dropping
// records appends a marker, and segments without live records are deleted.
//
// Invariants: a torn last frame is moved to "<name>.torn" on open, if there is space; a damaged log is not modified; an
// index is never used twice.

import { Serial } from '../lib/async/serial.ts';
import { CorruptLogError, ignoreFullDisk, type Log, type LogRecord } from './disk.ts';
import { type Frame, type FrameScan, frameOf, kinds, readFrames } from './disk-frames.ts';

/** One open file. Sizes and positions in bytes. */
export interface SegmentFile {
  size(): number;
  readAll(): Uint8Array | Promise<Uint8Array>;
  /** Writes at the end and makes it durable. */
  append(bytes: Uint8Array): void | Promise<void>;
  truncate(size: number): void | Promise<void>;
  close(): void | Promise<void>;
}

/** The position of a frame that was durable. A log that ends before it has lost data. */
export interface Watermark {
  segment: number;
  start: number;
  end: number;
}

/** Written lazily, so after a crash it may be behind the log, but never ahead. */
export interface WatermarkFile {
  read(): Watermark | undefined;
  write(watermark: Watermark): void;
  close(): void;
}

export interface SegmentFolder {
  /** Returns a file's location, to show in messages. */
  locate?(name: string): string;
  openWatermark?(name: string): WatermarkFile;
  /** Reads a file that another thread may have open. */
  peek?(name: string): Promise<Uint8Array>;
  list(): Promise<string[]>;
  open(name: string): Promise<SegmentFile>;
  remove(name: string): Promise<void>;
}

export async function readWholeFile(folder: SegmentFolder, name: string): Promise<Uint8Array> {
  const file = await folder.open(name);
  try {
    return await file.readAll();
  } finally {
    await file.close();
  }
}

interface Segment {
  name: string;
  number: number;
  /** The highest record index in the segment, or 0 if it has none. */
  last: number;
}

/** Opens the log whose segments are called "<name>.<number>". A new segment starts after `segmentBytes`. */
export async function openSegmentedLog(folder: SegmentFolder, name: string, segmentBytes = 16 << 20): Promise<Log> {
  const log = new SegmentedLog(folder, name, segmentBytes);
  try {
    await log.open();
  } catch (error) {
    log.close();
    throw error;
  }
  return log;
}

/** What is wrong with a segment of `size` bytes, unless a crash explains it. */
function problemOf({ end, rest }: FrameScan, size: number, isLast: boolean, mark?: Watermark): string | undefined {
  const damaged = `damaged record at offset ${end}`;
  // Appends are sequential, so only the last frame can be torn.
  if (rest === 'damaged' || (rest !== 'none' && !isLast)) return damaged;
  if (!mark) return rest === 'ambiguous' ? damaged : undefined;
  // Everything up to the watermark was durable, so it must be intact.
  if (size >= mark.end) return end < mark.end ? damaged : undefined;
  return end < mark.start ? `truncated at offset ${end}, expected ${mark.end} bytes` : undefined;
}

class SegmentedLog implements Log {
  tornTail: string | undefined;
  private readonly watermark: WatermarkFile | undefined;
  private readonly folder: SegmentFolder;
  private readonly name: string;
  private readonly segmentBytes: number;
  private segments: Segment[] = [];
  private file: SegmentFile | undefined;
  private next = 1;
  private readonly work = new Serial();
  private records: LogRecord[] = [];

  constructor(folder: SegmentFolder, name: string, segmentBytes: number) {
    this.folder = folder;
    this.name = name;
    this.segmentBytes = segmentBytes;
    this.watermark = folder.openWatermark?.(`${name}.watermark`);
  }

  async open(): Promise<void> {
    const numbers = this.segmentNumbers(await this.folder.list());
    const mark = this.watermark?.read();
    const last = numbers.at(-1) ?? 0;
    let damage: { segment: number; problem: string } | undefined;
    let tail: Uint8Array = new Uint8Array();
    for (const number of numbers) {
      const previous = this.segments.at(-1);
      const expected = previous ? previous.number + 1 : number;
      if (number !== expected) damage ??= { segment: expected, problem: 'the file is missing' };
      const segment = await this.begin(number);
      const bytes = await (this.file as SegmentFile).readAll();
      const scan = readFrames(bytes);
      this.replay(scan.frames, segment);
      const markInSegment = mark?.segment === number ? mark : undefined;
      const problem = problemOf(scan, bytes.length, number === last, markInSegment);
      if (problem) damage ??= { segment: number, problem };
      tail = bytes.subarray(scan.end);
    }
    if (mark && mark.segment > last) damage ??= { segment: mark.segment, problem: 'the file is missing' };
    if (damage) throw new CorruptLogError(this.locate(damage.segment), damage.problem, this.takeRecords());
    if (last === 0) await this.begin(1);
    const size = (this.file as SegmentFile).size() - tail.length;
    if (mark?.segment === last && size < mark.end) this.watermark?.write({ segment: last, start: size, end: size });
    if (tail.length > 0) await this.moveTornTail(last, size, tail);
  }

  /** The numbers of this log's segments among `files`, in ascending order. */
  private segmentNumbers(files: string[]): number[] {
    const prefix = `${this.name}.`;
    return files
      .filter((file) => file.startsWith(prefix))
      .map((file) => file.slice(prefix.length))
      .filter((suffix) => /^\d+$/.test(suffix))
      .map(Number)
      .sort((a, b) => a - b);
  }

  private async moveTornTail(segment: number, size: number, tail: Uint8Array): Promise<void> {
    const keep = async () => {
      const torn = await this.folder.open(`${this.name}.torn`);
      try {
        await torn.append(tail);
      } finally {
        await torn.close();
      }
      return true;
    };
    const isKept = await keep().catch(ignoreFullDisk);
    await this.file?.truncate(size);
    const write = `an incomplete last write (${tail.length} bytes at offset ${size})`;
    const outcome = isKept ? `moved ${write} to ${this.name}.torn` : `dropped ${write}, because the disk is full`;
    this.tornTail = `${this.locate(segment)}: ${outcome}`;
  }

  private locate(segment: number): string {
    const name = `${this.name}.${segment}`;
    return this.folder.locate?.(name) ?? name;
  }

  private replay(frames: readonly Frame[], segment: Segment): void {
    for (const { kind, index, data } of frames) {
      if (kind === kinds.record) {
        this.records.push({ index, data });
        segment.last = index;
        this.next = Math.max(this.next, index + 1);
      } else {
        this.records = this.records.filter((record) =>
          kind === kinds.dropBefore ? record.index >= index : record.index < index,
        );
        this.next = Math.max(this.next, new DataView(data.buffer, data.byteOffset).getFloat64(0));
      }
    }
  }

  private async begin(number: number): Promise<Segment> {
    const segment: Segment = { name: `${this.name}.${number}`, number, last: 0 };
    // If the new file cannot be created, the previous one stays in use.
    const file = await this.folder.open(segment.name);
    await this.file?.close();
    this.file = file;
    this.segments.push(segment);
    return segment;
  }

  async read(): Promise<LogRecord[]> {
    await this.work.ended();
    if (this.records.length > 0 || this.next === 1) return this.takeRecords();
    // The records found on open have been released, so scan the files again.
    this.segments = [];
    await this.file?.close();
    this.file = undefined;
    await this.open();
    return this.takeRecords();
  }

  /** Returns and releases the records found on open, since a log is read only once. */
  private takeRecords(): LogRecord[] {
    const { records } = this;
    this.records = [];
    return records;
  }

  append(data: Uint8Array): Promise<number> {
    this.records = [];
    return this.work.run(async () => {
      // A failed append uses no index, because recovery takes a gap for a lost record.
      const index = this.next;
      await this.write(kinds.record, index, data);
      this.next++;
      (this.segments[this.segments.length - 1] as Segment).last = index;
      return index;
    });
  }

  dropBefore(first: number): Promise<void> {
    this.records = [];
    return this.work.run(async () => {
      await this.writeMarker(kinds.dropBefore, first);
      while (this.segments.length > 1 && (this.segments[0] as Segment).last < first)
        await this.folder.remove((this.segments.shift() as Segment).name);
    });
  }

  dropFrom(first: number): Promise<void> {
    this.records = [];
    return this.work.run(() => this.writeMarker(kinds.dropFrom, first));
  }

  close(): void {
    void this.work.run(async () => {
      this.watermark?.close();
      await this.file?.close();
      this.file = undefined;
    });
  }

  private async writeMarker(kind: number, index: number): Promise<void> {
    const next = new Uint8Array(8);
    new DataView(next.buffer).setFloat64(0, this.next);
    await this.write(kind, index, next);
  }

  private async write(kind: number, index: number, data: Uint8Array): Promise<void> {
    if (!this.file) throw new Error(`log ${this.name} is closed`);
    const frame = frameOf({ kind, index, data });
    if (this.file.size() + frame.length > this.segmentBytes && this.file.size() > 0)
      await this.begin((this.segments[this.segments.length - 1] as Segment).number + 1);
    await this.file.append(frame);
    const end = this.file.size();
    this.watermark?.write({ segment: (this.segments.at(-1) as Segment).number, start: end - frame.length, end });
  }
}
