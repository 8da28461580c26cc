// Shared inputs, outputs and pipes.
// Invariants: a chunk requested by a command that has since exited goes to the next reader; a pipe notifies its writer
// once when the reader closes.

import type { Stats } from '../../base/files/file-system.ts';
import { BufferLimit, tooLarge } from '../../base/lib/buffer-limit.ts';
import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { decodeInput, encodeValue } from './raw-bytes.ts';

/** Returns a promise for backpressure when the reader is behind. Unbounded writers must await it. */
export interface Output {
  (data: string | Uint8Array): void | Promise<void>;
  /** Set for a regular file, as it was when opened. */
  stats?: Stats | undefined;
  /** For a regular file: makes what was written so far readable. */
  flush?(): Promise<void>;
}

/** A byte source shared by successive commands. */
export class Input {
  readonly #pull: () => Promise<Uint8Array | undefined>;
  #next: Promise<Uint8Array | undefined> | undefined;
  #rest: Uint8Array | undefined;
  /** Whether the input is a terminal. */
  readonly terminal: boolean;
  /** False if no input is attached, as opposed to an empty one. */
  readonly given: boolean;
  isDevice = false;
  /** Set for a regular file, in which a program can seek. */
  file: { stats: Stats | undefined; size: number; position(): number; seek(position: number): void } | undefined;

  constructor(pull: () => Promise<Uint8Array | undefined>, terminal = false, given = true) {
    this.#pull = pull;
    this.terminal = terminal;
    this.given = given;
  }

  static empty(): Input {
    return new Input(async () => undefined);
  }

  static of(content: string | Uint8Array): Input {
    let bytes: Uint8Array | undefined = encodeValue(content);
    return new Input(async () => {
      const all = bytes;
      bytes = undefined;
      return all?.length ? all : undefined;
    });
  }

  static ofFile(content: Uint8Array, stats?: Stats): Input {
    const input = Input.empty();
    input.unread(content);
    input.file = {
      stats,
      size: content.length,
      position: () => content.length - (input.#rest?.length ?? 0),
      seek(position) {
        input.#rest = undefined;
        input.unread(content.subarray(position));
      },
    };
    return input;
  }

  static from(stream: ReadableStream<Uint8Array> | undefined, terminal: boolean): Input {
    if (!stream) {
      const isTerminal = false;
      const isGiven = false;
      return new Input(async () => undefined, isTerminal, isGiven);
    }
    let reader: ReadableStreamDefaultReader<Uint8Array> | undefined;
    return new Input(async () => {
      reader ??= stream.getReader();
      return (await reader.read()).value;
    }, terminal);
  }

  /** The next chunk, or undefined at the end. */
  async read(stillWanted: () => boolean = () => true): Promise<Uint8Array | undefined> {
    if (this.#rest) {
      const rest = this.#rest;
      this.#rest = undefined;
      return rest;
    }
    const next = this.#next ?? this.#pull();
    this.#next = next;
    const chunk = await next;
    // Another reader may have consumed the chunk, or the caller may have exited.
    if (!stillWanted()) return undefined;
    if (this.#next !== next) return this.read(stillWanted);
    this.#next = undefined;
    return chunk;
  }

  /** Puts back the end of the chunk that was just read. */
  unread(bytes: Uint8Array): void {
    if (bytes.length > 0) this.#rest = this.#rest ? concat([bytes, this.#rest]) : bytes;
  }

  /**
   * Reads one line without its delimiter, up to `most` characters. Undefined at EOF. The rest stays buffered. `ended`:
   * the delimiter was found.
   */
  async line({
    end = '\n',
    most = Number.POSITIVE_INFINITY,
    wanted = () => true,
  }: {
    end?: string;
    most?: number;
    wanted?: () => boolean;
  } = {}): Promise<{ text: string; ended: boolean } | undefined> {
    const parts: Uint8Array[] = [];
    const limit = new BufferLimit();
    let length = 0;
    while (length < most) {
      const chunk = await this.read(wanted);
      if (!chunk) return parts.length > 0 ? { text: decodeInput(concat(parts)), ended: false } : undefined;
      const at = chunk.indexOf(end.charCodeAt(0));
      const size = Math.min(at < 0 ? chunk.length : at, most - length);
      parts.push(limit.check(chunk.subarray(0, size)));
      length += size;
      const ended = size === at;
      const consumed = ended ? size + 1 : size;
      if (consumed < chunk.length) this.#rest = chunk.subarray(consumed);
      if (ended) return { text: decodeInput(concat(parts)), ended };
    }
    return { text: decodeInput(concat(parts)), ended: false };
  }

  async bytes(): Promise<Uint8Array> {
    const all = collector();
    for (let chunk = await this.read(); chunk; chunk = await this.read()) all.write(chunk);
    return all.bytes();
  }

  async text(): Promise<string> {
    return new TextDecoder().decode(await this.bytes());
  }

  /** This input as a stream for one command. Call `end` when the command exits. */
  lend(): { stream: ReadableStream<Uint8Array>; end(): void } {
    let hasEnded = false;
    const stream = new ReadableStream<Uint8Array>(
      {
        pull: async (controller) => {
          const chunk = await this.read(() => !hasEnded);
          if (hasEnded) return;
          if (chunk) controller.enqueue(chunk);
          else controller.close();
        },
        cancel: () => {
          hasEnded = true;
        },
      },
      { highWaterMark: 0 },
    );
    return {
      stream,
      end: () => {
        hasEnded = true;
      },
    };
  }
}

/** The number of buffered chunks at which a pipe applies backpressure. */
const maxBufferedChunks = 16;

/** A pipe between two commands. `broken` is called on a write after the reader has left or fallen too far behind. */
export class Pipe {
  readonly #chunks: Uint8Array[] = [];
  readonly #broken: () => void;
  #wake: (() => void) | undefined;
  #taken: (() => void) | undefined;
  #drained: Promise<void> | undefined;
  #unread = new BufferLimit();
  #overflowed = false;
  #closed = false;
  #readerClosed = false;
  readonly input: Input;

  constructor(broken: () => void) {
    this.#broken = broken;
    this.input = new Input(async () => {
      while (this.#chunks.length === 0 && !this.#closed) {
        await new Promise<void>((resolve) => {
          this.#wake = resolve;
        });
      }
      this.#taken?.();
      if (this.#overflowed) throw new Error(tooLarge('unread input'));
      this.#drained = undefined;
      this.#unread = new BufferLimit();
      return this.#chunks.length > 0 ? concat(this.#chunks.splice(0)) : undefined;
    });
  }

  write(data: string | Uint8Array): void | Promise<void> {
    this.#overflowed ||= this.#unread.exceeded;
    if (this.#readerClosed || this.#overflowed) {
      this.#broken();
      return;
    }
    const bytes = toBytes(data);
    this.#unread.add(bytes);
    if (bytes.length > 0) this.#chunks.push(bytes);
    this.#wake?.();
    if (this.#chunks.length < maxBufferedChunks) return;
    this.#drained ??= new Promise((resolve) => {
      this.#taken = resolve;
    });
    return this.#drained;
  }

  close(): void {
    this.#closed = true;
    this.#wake?.();
  }

  closeReader(): void {
    this.#readerClosed = true;
    this.#taken?.();
  }
}

/** Collects what is written. A write beyond the limit calls `onOverflow`, or throws if there is none. */
export function collector(onOverflow?: () => void) {
  const parts: Uint8Array[] = [];
  const limit = new BufferLimit();
  return {
    limit,
    write(data: string | Uint8Array): void {
      const bytes = toBytes(data);
      if (limit.add(bytes)) parts.push(bytes);
      else if (onOverflow) onOverflow();
      else throw new Error(tooLarge('input'));
    },
    text: () => new TextDecoder().decode(concat(parts)),
    bytes: () => concat(parts),
  };
}
