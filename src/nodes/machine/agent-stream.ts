// One stream to the guest agent: a process, connection, file transfer or running container.
// Invariants: `result` settles exactly once, after which stdout and stderr yield only queued data; the guest gets
// credit only for consumed bytes, so an unread stream blocks only its own process.

import { concat } from '../../base/lib/encoding/bytes.ts';
import { decodeList, decodeUint32, encodeList, encodeUint32, frameTypes, streamWindow } from './frames.ts';

/** An error reported by the agent. */
export class AgentError extends Error {
  /** Linux errno; 0 if the message is a program's output. */
  readonly errno: number;

  constructor(errno: number, message: string) {
    super(message);
    this.name = 'AgentError';
    this.errno = errno;
  }
}

/** Linux error numbers that callers distinguish. */
export const errno = {
  EPERM: 1,
  ENOENT: 2,
  ESRCH: 3,
  ENOMEM: 12,
  ENOTDIR: 20,
  EINVAL: 22,
  ENOSPC: 28,
  ENETUNREACH: 101,
  ECONNRESET: 104,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
  EHOSTUNREACH: 113,
  ECANCELED: 125,
} as const;

const maxDataFrameBytes = 32768;
const bulkWindow = 1024 * 1024;

export type Fields = ReadonlyMap<string, string>;

function fields(items: string[]): Fields {
  const map = new Map<string, string>();
  for (let i = 0; i + 1 < items.length; i += 2) map.set(items[i] as string, items[i + 1] as string);
  return map;
}

/** A byte queue between the link and a ReadableStream, which reports how many bytes were consumed. */
class ReceiveQueue {
  readonly readable: ReadableStream<Uint8Array<ArrayBuffer>>;
  /** Whether a read returns all queued bytes, instead of one frame's. */
  joinsChunks = false;
  private queue: Uint8Array<ArrayBuffer>[] = [];
  private controller!: ReadableStreamDefaultController<Uint8Array<ArrayBuffer>>;
  private waiting: (() => void) | undefined;
  private ended = false;
  private dropped = false;
  private readonly onConsumed: (bytes: number) => void;

  constructor(onConsumed: (bytes: number) => void, onCancel?: () => void) {
    this.onConsumed = onConsumed;
    this.readable = new ReadableStream<Uint8Array<ArrayBuffer>>(
      {
        start: (controller) => {
          this.controller = controller;
        },
        pull: async () => {
          if (this.queue.length === 0 && !this.ended)
            await new Promise<void>((resolve) => {
              this.waiting = resolve;
            });
          this.waiting = undefined;
          const chunk = this.joinsChunks && this.queue.length > 1 ? concat(this.queue.splice(0)) : this.queue.shift();
          if (chunk) {
            this.controller.enqueue(chunk);
            this.onConsumed(chunk.length);
          } else if (!this.dropped) this.controller.close();
        },
        cancel: () => {
          this.dropped = true;
          for (const chunk of this.queue.splice(0)) this.onConsumed(chunk.length);
          this.end();
          onCancel?.();
        },
      },
      { highWaterMark: 0 },
    );
  }

  push(bytes: Uint8Array): void {
    if (this.dropped) this.onConsumed(bytes.length);
    else {
      this.queue.push(bytes as Uint8Array<ArrayBuffer>);
      this.waiting?.();
    }
  }

  end(): void {
    this.ended = true;
    this.waiting?.();
  }
}

export interface StreamLink {
  send(stream: number, type: number, payload?: Uint8Array): void;
}

export class AgentStream {
  readonly id: number;
  /** The fields of the STARTED frame. Rejects like `result` if the stream never starts. */
  readonly started: Promise<Fields>;
  /** The fields of the RESULT frame. Rejects with an AgentError. */
  readonly result: Promise<Fields>;
  readonly stdout: ReadableStream<Uint8Array<ArrayBuffer>>;
  readonly stderr: ReadableStream<Uint8Array<ArrayBuffer>>;
  /** Whether the guest sent END, which distinguishes a complete `stdout` from one cut short by an error. */
  outputComplete = false;
  /** Withholds credit until a quarter of the window was read, because each grant wakes the guest. */
  batchCredit = false;
  /** Called if the reader of `stdout` cancels it. Later output is discarded. */
  onOutputCancelled: (() => void) | undefined;
  private readonly link: StreamLink;
  private readonly out: ReceiveQueue;
  private readonly err: ReceiveQueue;
  private resolveStarted!: (fields: Fields) => void;
  private resolveResult!: (fields: Fields) => void;
  private rejectStarted!: (error: Error) => void;
  private rejectResult!: (error: Error) => void;
  private window = streamWindow;
  private granted: (() => void) | undefined;
  private finished = false;

  constructor(id: number, link: StreamLink) {
    this.id = id;
    this.link = link;
    this.started = new Promise((resolve, reject) => {
      this.resolveStarted = resolve;
      this.rejectStarted = reject;
    });
    this.result = new Promise((resolve, reject) => {
      this.resolveResult = resolve;
      this.rejectResult = reject;
    });
    this.started.catch(() => {});
    this.result.catch(() => {});
    let credit = 0;
    const onConsumed = (bytes: number) => {
      credit += bytes;
      if (this.finished || (this.batchCredit && credit < streamWindow / 4)) return;
      this.link.send(this.id, frameTypes.credit, encodeUint32(credit));
      credit = 0;
    };
    this.out = new ReceiveQueue(onConsumed, () => this.onOutputCancelled?.());
    this.err = new ReceiveQueue(onConsumed);
    this.stdout = this.out.readable;
    this.stderr = this.err.readable;
  }

  /** Sends bytes to the guest's side; resolves when they were accepted. Bytes after the end are dropped. */
  async write(bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length && !this.finished;) {
      if (this.window <= 0) {
        await new Promise<void>((resolve) => {
          this.granted = resolve;
        });
        continue;
      }
      const part = bytes.subarray(at, at + Math.min(this.window, maxDataFrameBytes));
      this.window -= part.length;
      at += part.length;
      this.link.send(this.id, frameTypes.data, part);
    }
  }

  /** Trades memory on both sides for throughput: larger windows, and output that is not split at frames. */
  tuneForBulk(): void {
    const extra = bulkWindow - streamWindow;
    this.window += extra;
    this.link.send(this.id, frameTypes.credit, encodeUint32(extra));
    this.out.joinsChunks = true;
  }

  /** Sends EOF. */
  end(): void {
    if (!this.finished) this.link.send(this.id, frameTypes.end);
  }

  /** `resize cols rows`, `signal number`, `kill`: a verb and its arguments as key, value, ... */
  control(...items: string[]): void {
    if (!this.finished) this.link.send(this.id, frameTypes.control, encodeList(items));
  }

  /** Cancels the stream: the guest releases its resources, and `result` rejects. */
  close(): void {
    if (!this.finished) this.link.send(this.id, frameTypes.close);
  }

  get ended(): boolean {
    return this.finished;
  }

  /** A frame for this stream; returns true when it was the last. */
  receive(type: number, payload: Uint8Array): boolean {
    if (type === frameTypes.data) this.out.push(payload);
    else if (type === frameTypes.dataErr) this.err.push(payload);
    else if (type === frameTypes.end) {
      this.outputComplete = true;
      this.out.end();
    } else if (type === frameTypes.credit) {
      this.window += decodeUint32(payload);
      this.granted?.();
      this.granted = undefined;
    } else if (type === frameTypes.started) this.resolveStarted(fields(decodeList(payload)));
    else if (type === frameTypes.result) {
      const [verdict = '', ...rest] = decodeList(payload);
      if (verdict === 'ok') this.finish(fields(rest));
      else {
        const [code = 0, message = 'unknown error'] = rest;
        this.finish(new AgentError(Number(code), message));
      }
      return true;
    }
    return false;
  }

  /** Ends the stream from this side: the machine is gone. */
  abandon(error: Error): void {
    if (!this.finished) this.finish(error);
  }

  private finish(end: Fields | Error): void {
    this.finished = true;
    this.granted?.();
    this.out.end();
    this.err.end();
    if (end instanceof Error) {
      this.rejectStarted(end);
      this.rejectResult(end);
    } else {
      this.resolveStarted(end);
      this.resolveResult(end);
    }
  }
}
