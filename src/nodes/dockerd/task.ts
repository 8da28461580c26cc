// Presents an asynchronous function as a process, which gives it streams with backpressure, and cancellation.

import { bodyOf, toBytes } from '../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { Process } from '../../kubernetes/cri/runtime.ts';
import { pipe } from '../../kubernetes/cri/wire/processes.ts';
import type { Bytes } from '../image-store/file-tree.ts';

export interface TaskIo {
  /** All of standard input. `onBytes` may throw to stop reading. */
  input(onBytes: (sum: number) => void): Promise<Bytes>;
  stdout(data: string | Uint8Array): Promise<void>;
  stderr(data: string | Uint8Array): Promise<void>;
  signal: AbortSignal;
}

const chunkBytes = 256 * 1024;

/** Copies each chunk, because posting a view to a worker would clone its whole buffer. */
export async function writeChunks(
  writer: WritableStreamDefaultWriter<Uint8Array>,
  data: string | Uint8Array,
): Promise<void> {
  const bytes = toBytes(data);
  for (let at = 0; at < bytes.length; at += chunkBytes) await writer.write(bytes.slice(at, at + chunkBytes));
}

/** If `work` rejects, the process prints the message and exits with 1. */
export async function task(work: (io: TaskIo) => Promise<void>): Promise<Process> {
  const stdin = pipe();
  const stdout = pipe();
  const stderr = pipe();
  const out = stdout.writable.getWriter();
  const errors = stderr.writable.getWriter();

  const killed = new AbortController();
  const { signal } = killed;
  const io: TaskIo = {
    input: (onBytes) => bodyOf(new Response(stdin.readable.pipeThrough(pipe(), { signal })), onBytes),
    stdout: (data) => writeChunks(out, data),
    stderr: (data) => writeChunks(errors, data),
    signal,
  };
  const run = async () => {
    try {
      await work(io);
      return 0;
    } catch (error) {
      await io.stderr(`${messageOf(error).trimEnd()}\n`).catch(() => {});
      return 1;
    } finally {
      void Promise.allSettled([out.close(), errors.close()]);
    }
  };
  return {
    stdin: stdin.writable,
    stdout: stdout.readable,
    stderr: stderr.readable,
    resize() {},
    kill: () => killed.abort(),
    exited: run(),
  };
}
