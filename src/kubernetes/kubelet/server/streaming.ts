// Streams processes and connections as channel frames (lib/http/channel-stream.ts) in request and response bodies.
// Invariants: channel 3 carries exactly one metav1.Status, last; a client disconnect kills the process and closes the
// connection, even under back pressure.

import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { killedExitCode } from '../../../base/lib/exit-codes.ts';
import { channelStreamType, channels, decodeFrames, FrameQueue } from '../../../base/lib/http/channel-stream.ts';
import type { Duplex } from '../../../base/lib/socket.ts';
import type { Process } from '../../cri/runtime.ts';

export interface StreamOptions {
  stdin: boolean;
  tty: boolean;
  command: string[];
}

export function streamProcess(process: Process, request: Request, options: StreamOptions): Response {
  const output = new FrameQueue(() => process.kill());
  request.signal.addEventListener('abort', () => process.kill(), { once: true });
  // A TTY has one output stream, so the runtime's own messages also go to stdout.
  const outputs = [
    output.sendAll(channels.stdout, process.stdout),
    output.sendAll(options.tty ? channels.stdout : channels.stderr, process.stderr),
  ];
  // Input fails once the client or the process has gone.
  if (request.body) void feed(request.body, process, options).catch(() => {});
  void (async () => {
    const code = await process.exited.catch(() => killedExitCode);
    await Promise.all(outputs);
    await output.send(channels.error, JSON.stringify(exitStatus(code, options.command)));
    output.close();
  })();
  return frameResponse(output);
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
  const output = new FrameQueue(() => ending.abort());
  request.signal.addEventListener('abort', () => ending.abort(), { once: true });
  let duplex: Duplex;
  try {
    duplex = await connect();
  } catch (error) {
    await sendFailure(output, messageOf(error));
    output.close();
    return frameResponse(output);
  }
  const reading = output.sendAll(channels.stdout, duplex.readable, ending.signal);
  const writer = duplex.writable.getWriter();
  onAbort(ending.signal, () => void writer.abort().catch(() => {}));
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
  void reading.then(async (complete) => {
    if (!complete && reportReset) await sendFailure(output, 'read: connection reset by peer');
    else await output.closeChannel(channels.stdout);
    output.close();
  });
  return frameResponse(output);
}

function sendFailure(output: FrameQueue, message: string): Promise<void> {
  const status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', reason: 'InternalError' };
  return output.send(channels.error, JSON.stringify({ ...status, code: 500, message }));
}

function frameResponse({ readable }: FrameQueue): Response {
  return new Response(readable, { headers: { 'Content-Type': channelStreamType } });
}
