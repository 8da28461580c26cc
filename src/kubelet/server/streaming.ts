// Streams processes and connections as channel frames (lib/http/channel-stream.ts) in request and response bodies.
// Invariants: channel 3 carries exactly one metav1.Status, last; a client disconnect kills the process and closes the
// connection.

import type { Process } from '../../cri/runtime.ts';
import { messageOf } from '../../lib/errors.ts';
import { killedExitCode } from '../../lib/exit-codes.ts';
import { channelStreamType, channels, decodeFrames, encodeFrame } from '../../lib/http/channel-stream.ts';
import type { Duplex } from '../../lib/socket.ts';

export interface StreamOptions {
  stdin: boolean;
  tty: boolean;
  command: string[];
}

export function streamProcess(process: Process, request: Request, options: StreamOptions): Response {
  const { body, send, close } = frameBody(() => process.kill());
  request.signal.addEventListener('abort', () => process.kill(), { once: true });
  // A TTY has one output stream, so the runtime's own messages also go to stdout.
  const outputs = [
    pump(process.stdout, channels.stdout, send),
    pump(process.stderr, options.tty ? channels.stdout : channels.stderr, send),
  ];
  // Input fails once the client or the process has gone.
  if (request.body) void feed(request.body, process, options).catch(() => {});
  void (async () => {
    const code = await process.exited.catch(() => killedExitCode);
    await Promise.all(outputs);
    send(encodeFrame(channels.error, JSON.stringify(exitStatus(code, options.command))));
    close();
  })();
  return frameResponse(body);
}

async function feed(body: ReadableStream<Uint8Array>, process: Process, options: StreamOptions): Promise<void> {
  const writer = process.stdin.getWriter();
  let isClosed = false;
  const closeStdin = async () => {
    if (isClosed) return;
    isClosed = true;
    await writer.close().catch(() => {});
  };
  if (!options.stdin) await closeStdin();
  for await (const { channel, payload } of decodeFrames(body)) {
    if (channel === channels.stdin && options.stdin && !isClosed) await writer.write(payload).catch(() => closeStdin());
    else if (channel === channels.resize) resize(process, payload);
    else if (channel === channels.close && payload[0] === channels.stdin) await closeStdin();
  }
  await closeStdin();
}

function resize(process: Process, payload: Uint8Array): void {
  try {
    const { Width, Height } = JSON.parse(new TextDecoder().decode(payload)) as { Width?: number; Height?: number };
    if (Width && Height) process.resize(Width, Height);
  } catch {
    // Ignore a malformed resize message.
  }
}

/** The Status that ends an exec. Upstream: remotecommand's writeStatus. */
function exitStatus(code: number, command: string[]): object {
  if (code === 0) return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success' };
  return {
    kind: 'Status',
    apiVersion: 'v1',
    metadata: {},
    status: 'Failure',
    reason: 'NonZeroExitCode',
    message: `command terminated with non-zero exit code: error executing command [${command.join(' ')}], exit code ${code}`,
    details: { causes: [{ reason: 'ExitCode', message: String(code) }] },
  };
}

/** Pipes a connection through the request: channel 0 is input, 1 is output, and 3 carries the final error. */
export async function streamDuplex(
  connect: () => Promise<Duplex>,
  request: Request,
  { reportReset = false } = {},
): Promise<Response> {
  const ending = new AbortController();
  const { body, send, close } = frameBody(() => ending.abort());
  request.signal.addEventListener('abort', () => ending.abort(), { once: true });
  let duplex: Duplex;
  try {
    duplex = await connect();
  } catch (error) {
    send(failureFrame(messageOf(error)));
    close();
    return frameResponse(body);
  }
  const reading = pump(duplex.readable, channels.stdout, send, ending.signal);
  const writer = duplex.writable.getWriter();
  ending.signal.addEventListener('abort', () => void writer.abort().catch(() => {}), { once: true });
  const inbound = request.body;
  void (async () => {
    if (!inbound) return;
    try {
      for await (const { channel, payload } of decodeFrames(inbound)) {
        if (channel === channels.stdin) await writer.write(payload);
        else if (channel === channels.close && payload[0] === channels.stdin) break;
      }
    } finally {
      await writer.close();
    }
  })().catch(() => {}); // `reading` reports a broken connection
  void reading.then((complete) => {
    if (!complete && reportReset) send(failureFrame('read: connection reset by peer'));
    else send(encodeFrame(channels.close, new Uint8Array([channels.stdout])));
    close();
  });
  return frameResponse(body);
}

function failureFrame(message: string): Uint8Array {
  const status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', reason: 'InternalError' };
  return encodeFrame(channels.error, JSON.stringify({ ...status, code: 500, message }));
}

function frameBody(onCancel: () => void) {
  let controller: ReadableStreamDefaultController<Uint8Array> | undefined;
  let open = true;
  const body = new ReadableStream<Uint8Array>({
    start(c) {
      controller = c;
    },
    cancel() {
      open = false;
      onCancel();
    },
  });
  return {
    body,
    send(frame: Uint8Array) {
      if (open) controller?.enqueue(frame);
    },
    close() {
      if (open) controller?.close();
      open = false;
    },
  };
}

function frameResponse(body: ReadableStream<Uint8Array>): Response {
  return new Response(body, { headers: { 'Content-Type': channelStreamType } });
}

/** Resolves with false if the stream fails. */
async function pump(
  stream: ReadableStream<Uint8Array>,
  channel: number,
  send: (frame: Uint8Array) => void,
  signal?: AbortSignal,
): Promise<boolean> {
  const reader = stream.getReader();
  signal?.addEventListener('abort', () => void reader.cancel().catch(() => {}), { once: true });
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return true;
      send(encodeFrame(channel, value));
    }
  } catch {
    return false;
  }
}
