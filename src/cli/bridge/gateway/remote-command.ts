// exec and attach over SPDY: one stream each for errors, stdin, stdout, stderr and the terminal size
// (pkg/kubelet/cri/streaming/remotecommand).
//
// Invariants: output from before the streams open is not lost; the exit status is written last; the command is aborted
// if the client disconnects or does not open its streams within 30 s.

import { channels } from '../../../base/lib/http/channel-stream.ts';
import { type ClusterStream, errorPayload, type Upgrade } from './cluster-stream.ts';
import { sendHeartbeatsWhileStalled } from './heartbeat.ts';
import { SpdyConnection, type SpdyStream } from './spdy/connection.ts';

const streamsTimeoutMs = 30_000;
/** Limits the buffered text of a terminal size that is not complete yet. */
const maxPartialSizeLength = 1000;
const flatJsonObject = /\{[^{}]*\}/g;

/** Supported protocol versions, in order of preference. */
export const commandProtocols = ['v4.channel.k8s.io', 'v3.channel.k8s.io', 'v2.channel.k8s.io', 'channel.k8s.io'];

/** The streams that the client must open for this request. */
function wantedStreams(target: string, protocol: string): Set<string> {
  const query = new URL(target, 'http://kube-apiserver').searchParams;
  const isRequested = (name: string) => ['1', 'true'].includes(query.get(name) ?? '');
  const wanted = new Set(['error']);
  for (const name of ['stdin', 'stdout']) if (isRequested(name)) wanted.add(name);
  // A TTY has no separate stderr. Version 3 added resize.
  if (!isRequested('tty')) {
    if (isRequested('stderr')) wanted.add('stderr');
  } else if (/^v[34]\./.test(protocol)) wanted.add('resize');
  return wanted;
}

/** Connects a SPDY client's streams to a running command, which `abort` ends. Resolves when it has finished. */
export async function serveCommand(
  upgrade: Upgrade,
  protocol: string,
  command: ClusterStream,
  abort: () => void,
): Promise<void> {
  const wanted = wantedStreams(upgrade.target, protocol);
  const streams = new Map<string, SpdyStream>();
  let complete: () => void = () => {};
  const opened = new Promise<void>((resolve) => {
    complete = resolve;
  });
  const connection = new SpdyConnection(upgrade.socket, (stream) => {
    const type = stream.headers.get('streamtype') ?? '';
    if (!wanted.has(type) || streams.has(type)) return false;
    streams.set(type, stream);
    if (streams.size === wanted.size) complete();
    return true;
  });
  const cancel = upgrade.clock.after(streamsTimeoutMs, () => connection.close());
  connection.gone.addEventListener('abort', () => {
    abort();
    complete();
  });
  void connection.run();
  sendHeartbeatsWhileStalled(upgrade, () => connection.heartbeat());
  await opened;
  cancel();
  if (connection.gone.aborted) return;
  receive(streams, command);
  await deliver(streams, command, protocol);
  for (const stream of streams.values()) stream.end();
  connection.close();
}

/** Forwards the client's stdin and terminal sizes, which are concatenated JSON objects. */
function receive(streams: Map<string, SpdyStream>, { input }: ClusterStream): void {
  const stdin = streams.get('stdin');
  if (stdin) void input.sendAll(channels.stdin, stdin.input).then(() => input.closeChannel(channels.stdin));
  const resize = streams.get('resize');
  if (!resize) return;
  const sendSizes = async () => {
    let text = '';
    for await (const chunk of resize.input) {
      text += new TextDecoder().decode(chunk);
      for (const [size] of text.matchAll(flatJsonObject)) await input.send(channels.resize, size);
      text = text.slice(text.lastIndexOf('}') + 1).slice(-maxPartialSizeLength);
    }
  };
  sendSizes().catch(() => {}); // the connection has closed
}

/** Forwards the command's output until it ends. */
async function deliver(streams: Map<string, SpdyStream>, command: ClusterStream, protocol: string): Promise<void> {
  const outputs = new Map([
    [channels.stdout as number, streams.get('stdout')],
    [channels.stderr as number, streams.get('stderr')],
  ]);
  const error = streams.get('error');
  try {
    for await (const { channel, payload } of command.frames) {
      if (channel === channels.error) await error?.write(errorPayload(protocol, payload));
      else await outputs.get(channel)?.write(payload);
    }
  } catch (failed) {
    const message = `Internal error occurred: error executing command in container: ${(failed as Error).message}`;
    const status = { metadata: {}, status: 'Failure', message, reason: 'InternalError', code: 500 };
    await error?.write(errorPayload(protocol, Buffer.from(JSON.stringify(status))));
  }
  command.input.close();
}
