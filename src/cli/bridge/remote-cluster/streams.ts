// exec and attach on a remote cluster: carries channel streams (src/base/lib/http/channel-stream.ts) over Kubernetes
// WebSockets. websocket-gateway.ts does the reverse.
//
// Invariant: back pressure applies in both directions.

import { WebSocket } from 'ws';
import { channelStreamType, channels, decodeFrames, FrameQueue } from '../../../base/lib/http/channel-stream.ts';
import { receiveChannels, sendOnChannel } from '../gateway/websocket-channels.ts';
import { responseOf } from '../outbound/node-response.ts';
import type { Credentials } from './exec-plugin.ts';
import type { ClusterAccess } from './kubeconfig.ts';
import { headersFor, targetOf } from './outgoing.ts';

const newest = 'v5.channel.k8s.io';
const older = 'v4.channel.k8s.io';

/** Rejects if the server is unreachable. If it refuses the stream, resolves with its response. */
export async function openRemoteStream(
  access: ClusterAccess,
  request: Request,
  credentials: Credentials,
): Promise<Response> {
  const target = targetOf(access, request.url);
  target.protocol = target.protocol.replace('http', 'ws');
  const headers = headersFor(access, request.headers, credentials);
  for (const name of ['content-type', 'accept']) delete headers[name];
  const socket = new WebSocket(target, [newest, older], {
    ...access.trust,
    ...credentials,
    headers: headers as Record<string, string>,
    perMessageDeflate: false,
  });

  const output = new FrameQueue();
  receiveChannels(socket, async (channel, payload) => {
    // The server announces each channel with an empty message.
    if (payload.length > 0) await output.send(channel, payload);
  });
  socket.once('close', () => output.close());
  const refusal = await new Promise<Response | undefined>((resolve, reject) => {
    socket.once('open', () => resolve(undefined));
    socket.once('unexpected-response', (_request, message) => resolve(responseOf(message)));
    socket.once('error', reject);
    request.signal.addEventListener('abort', () => socket.terminate(), { once: true });
  });
  if (refusal) return refusal;
  socket.on('error', () => socket.terminate());
  if (request.body) void send(socket, request.body).catch(() => socket.terminate());
  return new Response(output.readable, { headers: { 'content-type': channelStreamType } });
}

async function send(socket: WebSocket, body: ReadableStream<Uint8Array>): Promise<void> {
  for await (const { channel, payload } of decodeFrames(body)) {
    // Only v5 can close a single channel.
    if (channel === channels.close && socket.protocol !== newest) continue;
    await sendOnChannel(socket, channel, payload);
  }
}
