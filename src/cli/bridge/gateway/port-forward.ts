// Port-forward: each forwarded connection becomes one channel stream (pkg/kubelet/cri/streaming/portforward).
//
// Invariants: a failed connection is reported on its error stream and does not affect the others; the error and data
// streams of a request ID must both be opened within 30 s. The protocols have no flow control per connection, so as
// upstream, a pod that does not read one connection stalls the input of the others once that one's queues are full.

import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { ByteQueue } from '../../../base/lib/async/byte-queue.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { channels } from '../../../base/lib/http/channel-stream.ts';
import { statusMessage } from '../../../kubernetes/api/status.ts';
import { type ClusterStream, openClusterStream, pathOf, type Upgrade } from './cluster-stream.ts';
import { sendHeartbeatsWhileStalled } from './heartbeat.ts';
import { SpdyConnection, type SpdyStream } from './spdy/connection.ts';
import { receiveChannels, sendOnChannel } from './websocket-channels.ts';

/** One forwarded connection, seen from the cluster. */
interface Forwarded {
  port: number;
  /** What the client sends into the pod. */
  input: ReadableStream<Uint8Array>;
  output(bytes: Uint8Array): Promise<void>;
  fail(message: string): void;
}

const pairTimeoutMs = 30_000;
/** A WebSocket close code. */
const normalClosure = 1000;

/** Forwards one connection to its end. Never rejects. */
async function forward(
  upgrade: Upgrade,
  { port, input, output, fail }: Forwarded,
  disconnected: AbortSignal,
): Promise<void> {
  const path = pathOf(upgrade.target);
  const pod = decodeURIComponent(path.split('/').at(-2) ?? '');
  const refused = (why: string) => fail(`error forwarding port ${port} to pod ${pod}, uid : ${why}`);
  const finished = new AbortController();
  const unsubscribe = onAbort(disconnected, () => finished.abort());
  try {
    const stream = await openClusterStream(upgrade, `${path}?ports=${port}`, finished.signal);
    if (stream instanceof Response) refused(statusMessage(await stream.text()));
    else {
      void stream.input
        .sendAll(channels.stdin, input, finished.signal)
        .then((ended) => (ended ? stream.input.closeChannel(channels.stdin) : finished.abort()));
      await receive(stream, output, refused);
    }
  } catch (error) {
    // Nothing is reported to a client that aborted.
    if (!finished.signal.aborted) refused((error as Error).message);
  } finally {
    unsubscribe();
    finished.abort();
    input.cancel().catch(() => {});
  }
}

async function receive(
  stream: ClusterStream,
  output: (bytes: Uint8Array) => Promise<void>,
  refused: (why: string) => void,
): Promise<void> {
  for await (const { channel, payload } of stream.frames) {
    if (channel === channels.stdout) await output(payload);
    else if (channel === channels.error && payload.length > 0) {
      const text = new TextDecoder().decode(payload);
      if ((JSON.parse(text) as { status?: string }).status === 'Failure') refused(statusMessage(text));
    }
  }
}

/** Serves "portforward.k8s.io": pairs of SPDY streams, directly or through a WebSocket. Resolves when it closes. */
export async function servePortForward(upgrade: Upgrade, socket: Duplex): Promise<void> {
  const pairs = new Map<string, { data?: SpdyStream; error?: SpdyStream; cancelTimeout: () => void }>();
  const connection = new SpdyConnection(socket, (stream) => {
    const { headers } = stream;
    const port = portOf(headers.get('port'));
    const type = headers.get('streamtype');
    if (port === undefined || (type !== 'data' && type !== 'error')) return false;
    // Old clients send no request ID. They open the error stream and then the data stream.
    // A client's stream IDs are odd, so consecutive ones differ by 2.
    const errorStreamId = type === 'error' ? stream.id : stream.id - 2;
    const requestId = headers.get('requestid') ?? String(errorStreamId);
    let pair = pairs.get(requestId);
    if (!pair) {
      const cancelTimeout = upgrade.clock.after(pairTimeoutMs, () => {
        const { error, data } = pairs.get(requestId) ?? {};
        pairs.delete(requestId);
        void error?.write(Buffer.from(`timed out waiting for streams of request ${requestId}`));
        error?.end();
        data?.end();
      });
      pair = { cancelTimeout };
      pairs.set(requestId, pair);
    }
    if (pair[type]) return false;
    pair[type] = stream;
    const { data, error } = pair;
    if (data && error) {
      pair.cancelTimeout();
      pairs.delete(requestId);
      void forwardPair(upgrade, port, data, error);
    }
    return true;
  });
  sendHeartbeatsWhileStalled(upgrade, () => connection.heartbeat());
  await connection.run();
  for (const { cancelTimeout } of pairs.values()) cancelTimeout();
}

async function forwardPair(upgrade: Upgrade, port: number, data: SpdyStream, error: SpdyStream): Promise<void> {
  error.input.cancel().catch(() => {});
  const fail = (message: string) => void error.write(Buffer.from(message));
  await forward(upgrade, { port, input: data.input, output: (bytes) => data.write(bytes), fail }, data.gone);
  data.end();
  error.end();
}

function portOf(text: string | undefined): number | undefined {
  const port = /^\d{1,5}$/.test(text ?? '') ? Number(text) : 0;
  return port > 0 && port < 65_536 ? port : undefined;
}

/** Parses one or more "ports=80,443" parameters. Undefined if a port is invalid or none is given. */
export function requestedPorts(target: string): number[] | undefined {
  const query = new URL(target, 'http://kube-apiserver').searchParams;
  const given = [...query.getAll('ports'), ...query.getAll('port')].flatMap((text) => text.split(',')).map(portOf);
  const ports = given.filter((port) => port !== undefined);
  return ports.length > 0 && ports.length === given.length ? ports : undefined;
}

/**
 * Serves a WebSocket whose request lists the ports. Each port has a data and an error channel, which start with the
 * port as a little-endian uint16 (portforward/websocket.go). Closes when all connections have ended.
 */
export async function serveChannelPorts(upgrade: Upgrade, webSocket: WebSocket, ports: number[]): Promise<void> {
  const disconnected = new AbortController();
  const inputs: ByteQueue[] = [];
  receiveChannels(webSocket, async (channel, payload) => {
    // Data channels are even, and error channels are odd.
    if (channel % 2 === 0) await inputs[channel / 2]?.write(payload);
  });
  upgrade.socket.once('close', () => disconnected.abort());
  const send = (channel: number, bytes: Uint8Array) => sendOnChannel(webSocket, channel, bytes);
  const connections = ports.map((port, i) => {
    const queue = new ByteQueue();
    inputs.push(queue);
    const dataChannel = 2 * i;
    const errorChannel = dataChannel + 1;
    const portBytes = Uint8Array.of(port & 0xff, port >> 8);
    for (const channel of [dataChannel, errorChannel]) void send(channel, portBytes);
    const output = (bytes: Uint8Array) => send(dataChannel, bytes);
    const fail = (message: string) => void send(errorChannel, Buffer.from(message));
    return forward(upgrade, { port, input: queue.readable, output, fail }, disconnected.signal);
  });
  await Promise.all(connections);
  webSocket.close(normalClosure);
}
