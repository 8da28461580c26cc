// Carries connections and datagrams between hollow nodes. Each is one request on `env.network`, so partitions, delays
// and killed nodes affect it.

import type { Network } from '../../../base/env/network.ts';
import { ByteQueue } from '../../../base/lib/async/byte-queue.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { channels, decodeFrames, encodeFrame } from '../../../base/lib/http/channel-stream.ts';
import { type Socket, socketPair } from '../../../base/lib/memory-socket.ts';
import type { ConnectionInfo } from '../../../base/lib/socket.ts';
import { tunnelHost } from '../tunnel-host.ts';

export const noRoute = 'connect: no route to host';

const urlOf = (node: string, protocol: 'tcp' | 'udp', info: ConnectionInfo) =>
  `http://${tunnelHost(node)}/${protocol}?${new URLSearchParams({ info: JSON.stringify(info) })}`;

/** Connects to an address on another node. `signal` cancels only the attempt. */
export async function openTunnel(
  network: Network,
  node: string,
  info: ConnectionInfo,
  signal: AbortSignal,
): Promise<Socket> {
  const outgoing = new ByteQueue();
  const attempt = new AbortController();
  const unsubscribe = onAbort(signal, () => attempt.abort(signal.reason));
  const init = { method: 'POST', body: outgoing.readable, duplex: 'half', signal: attempt.signal };
  const response = await network.fetch(urlOf(node, 'tcp', info), init).catch(() => undefined);
  unsubscribe();
  if (!response?.ok || !response.body) {
    outgoing.close();
    throw new Error(response ? await response.text() : noRoute);
  }
  const [near, far] = socketPair();
  void relay(far, response.body, outgoing);
  return near;
}

export async function sendDatagram(network: Network, node: string, info: ConnectionInfo, payload: Uint8Array) {
  await network.fetch(urlOf(node, 'udp', info), { method: 'POST', body: new Uint8Array(payload) });
}

interface TunnelTarget {
  connect(info: ConnectionInfo): Promise<Socket>;
  deliver(info: ConnectionInfo, payload: Uint8Array): void;
}

export async function serveTunnel(request: Request, target: TunnelTarget): Promise<Response> {
  const { pathname, searchParams } = new URL(request.url);
  try {
    const info = JSON.parse(searchParams.get('info') ?? '') as ConnectionInfo;
    if (pathname === '/udp') {
      target.deliver(info, new Uint8Array(await request.arrayBuffer()));
      return new Response(null, { status: 204 });
    }
    if (!request.body) return new Response('the request has no body', { status: 400 });
    const socket = await target.connect(info);
    const outgoing = new ByteQueue();
    onAbort(request.signal, socket.reset);
    void relay(socket, request.body, outgoing);
    return new Response(outgoing.readable);
  } catch (error) {
    return new Response(messageOf(error), { status: 502 });
  }
}

/** Joins a socket to two frame streams. A close frame is a half-close, and a stream that ends early is a reset. */
async function relay(socket: Socket, incoming: ReadableStream<Uint8Array>, outgoing: ByteQueue): Promise<void> {
  const send = async () => {
    const reader = socket.readable.getReader();
    for (let next = await reader.read(); !next.done; next = await reader.read())
      await outgoing.write(encodeFrame(channels.stdin, next.value));
    await outgoing.write(encodeFrame(channels.close, ''));
    await socket.closed;
  };
  const finish = () => outgoing.close();
  send().then(finish, finish);
  const writer = socket.writable.getWriter();
  try {
    // Data for a socket that has closed is dropped.
    for await (const { channel, payload } of decodeFrames(incoming))
      await (channel === channels.close ? writer.close() : writer.write(payload)).catch(() => {});
  } catch {
    // The link to the other node broke.
  }
  socket.reset();
}
