// Adapts the engine's connections to CRI streams, with backpressure. Without a TTY the engine sends frames (u8 stream,
// 3 zeros, u32 length, bytes); with one it sends raw bytes.

import type { Socket } from 'node:net';
import { type Clock, every } from '../../../base/env/clock.ts';
import { writeBatched } from '../../../base/lib/async/batched-writes.ts';
import { ByteQueue } from '../../../base/lib/async/byte-queue.ts';
import { FrameSplitter } from '../../../base/lib/encoding/frame-splitter.ts';

const headerBytes = 8;
const lengthOffset = 4;
const stderrStream = 2;
const exitPollMs = 200;
/** More than the pipes and buffers between a process and us can hold. */
const maxTailBytes = 16 * 2 ** 20;

export interface OutputFrame {
  stream: 'stdout' | 'stderr';
  /** Never a Node Buffer, whose `slice` shares memory instead of copying. */
  bytes: Uint8Array;
}

/** Demultiplexes a connection without a TTY. A truncated last frame is dropped. */
export async function* outputFrames(source: AsyncIterable<Buffer>): AsyncGenerator<OutputFrame> {
  const splitter = new FrameSplitter(headerBytes, (header) => header.getUint32(lengthOffset));
  for await (const chunk of source)
    for (const { header, payload } of splitter.push(chunk))
      yield { stream: header.getUint8(0) === stderrStream ? 'stderr' : 'stdout', bytes: payload };
}

async function* ttyFrames(source: AsyncIterable<Buffer>): AsyncGenerator<OutputFrame> {
  for await (const bytes of source) yield { stream: 'stdout', bytes: new Uint8Array(bytes) };
}

interface OutputOptions {
  tty: boolean;
  clock: Clock;
  /** Polled while the output is stalled. Never rejects. */
  hasExited(): Promise<boolean>;
}

/**
 * Both outputs of a process; `ended` resolves when the engine has closed the connection, or after `close`.
 * The engine discards the output that is still in its pipes 2 s after the process has exited. So from the exit on, the
 * rest is queued even if nobody reads it.
 */
export function splitOutput(socket: Socket, { tty, clock, hasExited }: OutputOptions) {
  const outputs = { stdout: new ByteQueue(), stderr: new ByteQueue() };
  /** How many more bytes may be queued without waiting for the reader. Undefined until the process has exited. */
  let allowance: number | undefined;
  const roomOrExit = async (room: Promise<void>) => {
    const { promise, resolve } = Promise.withResolvers<void>();
    void room.then(resolve);
    const cancel = every(clock, exitPollMs, async () => {
      if (!(await hasExited())) return;
      allowance ??= maxTailBytes;
      resolve();
    });
    await promise.finally(cancel);
  };
  const close = () => {
    socket.destroy();
    outputs.stdout.close();
    outputs.stderr.close();
  };
  const pump = async () => {
    try {
      for await (const { stream, bytes } of tty ? ttyFrames(socket) : outputFrames(socket)) {
        const room = outputs[stream].write(bytes);
        if (!outputs[stream].isFull) continue;
        if (allowance === undefined) await roomOrExit(room);
        else if (allowance > 0) allowance -= bytes.length;
        else await room;
      }
    } catch {
      // The engine disconnected: end with the output received so far.
    }
    close();
  };
  return { stdout: outputs.stdout.readable, stderr: outputs.stderr.readable, ended: pump(), close };
}

/** Closing it ends the process's input and leaves its output open. */
export function inputOf(socket: Socket): WritableStream<Uint8Array> {
  return new WritableStream<Uint8Array>({
    write: (bytes) => writeBatched(socket, bytes),
    close: () => void socket.end(),
    abort: () => void socket.end(),
  });
}
