// Carries a process's streams as the frames of lib/http/channel-stream.ts, with one HTTP body per direction. The last
// frame is the exit code, on channel 3. The client kills the process by closing that channel.

import { chunksOf } from '../../lib/async/chunks.ts';
import { killedExitCode } from '../../lib/exit-codes.ts';
import { channels, decodeFrames, encodeFrame } from '../../lib/http/channel-stream.ts';
import type { Process } from '../runtime.ts';

export { chunksOf };

const queuingStrategy = () => new ByteLengthQueuingStrategy({ highWaterMark: 1024 * 1024 });
/** A byte pipe with backpressure. */
export const pipe = () => new TransformStream<Uint8Array, Uint8Array>({}, queuingStrategy(), queuingStrategy());

/** The server side: consumes the client's frames and returns the output frames. */
export function serveProcess(process: Process, input: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
  const { readable, writable } = pipe();
  const out = writable.getWriter();
  const stdin = process.stdin.getWriter();
  const receive = async () => {
    for await (const { channel, payload } of decodeFrames(input)) {
      if (channel === channels.stdin) await stdin.write(payload);
      else if (channel === channels.resize) process.resize(...(JSON.parse(text(payload)) as [number, number]));
      // The remaining frames are close frames, whose payload is the channel to close.
      else if (payload[0] === channels.stdin) await stdin.close();
      else process.kill();
    }
  };
  // If the client disconnects, the output has no reader.
  receive().catch(() => process.kill());
  const forward = async (stream: ReadableStream<Uint8Array>, channel: number) => {
    for await (const chunk of chunksOf(stream)) await out.write(encodeFrame(channel, chunk));
  };
  const sendOutput = async () => {
    await Promise.all([forward(process.stdout, channels.stdout), forward(process.stderr, channels.stderr)]);
    await out.write(encodeFrame(channels.error, String(await process.exited)));
    await out.close();
  };
  sendOutput().catch(() => process.kill());
  return readable;
}

/** The client side. `input` receives the frames for the process. */
export function remoteProcess(input: WritableStream<Uint8Array>, output: ReadableStream<Uint8Array>): Process {
  const out = input.getWriter();
  const send = (channel: number, payload: Uint8Array | string) => out.write(encodeFrame(channel, payload));
  const stdout = pipe();
  const stderr = pipe();
  const writers = new Map([
    [channels.stdout, stdout.writable.getWriter()],
    [channels.stderr, stderr.writable.getWriter()],
  ] as [number, WritableStreamDefaultWriter<Uint8Array>][]);
  const receive = async (): Promise<number> => {
    let code = killedExitCode;
    try {
      for await (const { channel, payload } of decodeFrames(output)) {
        if (channel === channels.error) code = Number(text(payload));
        // Ignore a reader that has cancelled.
        else
          await writers
            .get(channel)
            ?.write(payload)
            .catch(() => {});
      }
    } catch {
      // the connection broke
    }
    for (const writer of writers.values()) writer.close().catch(() => {});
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
    // Both fail once the process has ended.
    resize: (columns, rows) => void send(channels.resize, JSON.stringify([columns, rows])).catch(() => {}),
    kill: () => void send(channels.close, new Uint8Array([channels.error])).catch(() => {}),
    exited: receive(),
  };
}

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
