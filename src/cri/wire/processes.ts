// Processes over a connection: the frames of lib/http/channel-stream.ts, each way in one body. The last is the exit code, in channel 3. Closing that channel from the other side
// kills the process.

import { chunksOf } from '../../lib/async/chunks.ts';
import { channels, decodeFrames, encodeFrame } from '../../lib/http/channel-stream.ts';
import type { Process } from '../runtime.ts';

export { chunksOf };

const roomy = () => new ByteLengthQueuingStrategy({ highWaterMark: 1024 * 1024 });
/** Bytes in, bytes out; whoever writes waits for whoever reads. */
export const pipe = () => new TransformStream<Uint8Array, Uint8Array>({}, roomy(), roomy());
const killed = 137;

/** The process's side: takes what the other side sends, and returns what it is to get. */
export function serveProcess(process: Process, input: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
  const { readable, writable } = pipe();
  const out = writable.getWriter();
  const stdin = process.stdin.getWriter();
  const take = async () => {
    for await (const { channel, payload } of decodeFrames(input)) {
      if (channel === channels.stdin) await stdin.write(payload);
      else if (channel === channels.resize) process.resize(...(JSON.parse(text(payload)) as [number, number]));
      else if (payload[0] === channels.stdin) await stdin.close();
      else process.kill();
    }
  };
  // who goes away without a word leaves nobody to read
  take().catch(() => process.kill());
  const pass = async (stream: ReadableStream<Uint8Array>, channel: number) => {
    for await (const chunk of chunksOf(stream)) await out.write(encodeFrame(channel, chunk));
  };
  const give = async () => {
    await Promise.all([pass(process.stdout, channels.stdout), pass(process.stderr, channels.stderr)]);
    await out.write(encodeFrame(channels.error, String(await process.exited)));
    await out.close();
  };
  give().catch(() => process.kill());
  return readable;
}

/** The other side's view of it. `input` takes what is for the process. */
export function remoteProcess(input: WritableStream<Uint8Array>, output: ReadableStream<Uint8Array>): Process {
  const out = input.getWriter();
  // async, because Node.js 20 throws synchronously for a write after close
  const say = async (channel: number, payload: Uint8Array | string) => out.write(encodeFrame(channel, payload));
  const [stdout, stderr] = [pipe(), pipe()];
  const writers = new Map([
    [channels.stdout, stdout.writable.getWriter()],
    [channels.stderr, stderr.writable.getWriter()],
  ] as [number, WritableStreamDefaultWriter<Uint8Array>][]);
  const take = async (): Promise<number> => {
    let code = killed;
    try {
      for await (const { channel, payload } of decodeFrames(output)) {
        if (channel === channels.error) code = Number(text(payload));
        // a reader that has enough misses nothing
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
      write: (chunk) => say(channels.stdin, chunk),
      close: () => say(channels.close, new Uint8Array([channels.stdin])),
    }),
    stdout: stdout.readable,
    stderr: stderr.readable,
    resize: (columns, rows) => void say(channels.resize, JSON.stringify([columns, rows])).catch(() => {}),
    kill: () => void say(channels.close, new Uint8Array([channels.error])).catch(() => {}),
    exited: take(),
  };
}

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
