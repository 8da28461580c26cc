// Carries a process's streams as the frames of lib/http/channel-stream.ts, with one HTTP body per direction. The last
// frame is the exit code, on channel 3. The client kills the process by cancelling the response, because a frame could be
// stuck behind input that the process does not read.

import { ByteQueue } from '../../../base/lib/async/byte-queue.ts';
import { chunksOf } from '../../../base/lib/async/chunks.ts';
import { killedExitCode } from '../../../base/lib/exit-codes.ts';
import { channels, decodeFrames, encodeFrame, FrameQueue } from '../../../base/lib/http/channel-stream.ts';
import type { Process } from '../runtime.ts';

export { chunksOf };

const queuingStrategy = () => new ByteLengthQueuingStrategy({ highWaterMark: 1024 * 1024 });
/** A byte pipe with backpressure. */
export const pipe = () => new TransformStream<Uint8Array, Uint8Array>({}, queuingStrategy(), queuingStrategy());

/** The server side: consumes the client's frames and returns the output frames. */
export function serveProcess(process: Process, input: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
  const output = new FrameQueue(() => process.kill());
  const stdin = process.stdin.getWriter();
  const receive = async () => {
    for await (const { channel, payload } of decodeFrames(input)) {
      if (channel === channels.stdin) await stdin.write(payload);
      else if (channel === channels.resize) process.resize(...(JSON.parse(text(payload)) as [number, number]));
      else if (channel === channels.close) await stdin.close();
    }
  };
  // If the client disconnects, the output has no reader.
  receive().catch(() => process.kill());
  const sendOutput = async () => {
    const outputs = [output.sendAll(channels.stdout, process.stdout), output.sendAll(channels.stderr, process.stderr)];
    await Promise.all(outputs);
    await output.send(channels.error, String(await process.exited));
  };
  void sendOutput()
    .catch(() => process.kill())
    .then(() => output.close());
  return output.readable;
}

/** The client side. `input` receives the frames for the process. */
export function remoteProcess(input: WritableStream<Uint8Array>, output: ReadableStream<Uint8Array>): Process {
  const out = input.getWriter();
  const send = (channel: number, payload: Uint8Array | string) => out.write(encodeFrame(channel, payload));
  const stdout = new ByteQueue();
  const stderr = new ByteQueue();
  const killed = new AbortController();
  const closeOutputs = () => {
    stdout.close();
    stderr.close();
  };
  const receive = async (): Promise<number> => {
    let code = killedExitCode;
    try {
      for await (const { channel, payload } of decodeFrames(output, killed.signal)) {
        if (channel === channels.error) code = Number(text(payload));
        else await (channel === channels.stderr ? stderr : stdout).write(payload);
      }
    } catch {
      // the connection broke
    }
    closeOutputs();
    out.close().catch(() => {});
    return code;
  };
  return {
    stdin: new WritableStream({
      write: (chunk) => send(channels.stdin, chunk),
      close: () => send(channels.close, new Uint8Array([channels.stdin])),
    }),
    stdout: stdout.readable,
    stderr: stderr.readable,
    // It fails once the process has ended.
    resize: (columns, rows) => void send(channels.resize, JSON.stringify([columns, rows])).catch(() => {}),
    kill() {
      killed.abort();
      closeOutputs();
    },
    exited: receive(),
  };
}

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
