// A TCP connection carried by a channel stream, as served by the kubelet's /dial and the API server's proxy.

import { channelStreamType, channels, decodeFrames, FrameQueue } from './channel-stream.ts';

/** `send` makes the request. A failure to connect from the node shows as an error on the first read. */
export async function openChannelConnection(
  send: (init: RequestInit & { signal: AbortSignal }) => Promise<Response>,
): Promise<ReadableWritablePair<Uint8Array, Uint8Array>> {
  const upload = new FrameQueue();
  const closing = new AbortController();
  const close = () => {
    closing.abort();
    upload.close();
  };
  const headers = { 'content-type': channelStreamType };
  const init = { method: 'POST', headers, body: upload.readable, duplex: 'half', signal: closing.signal };
  const response = await send(init);
  if (!response.ok || !response.body) {
    const text = await response.text().finally(close);
    throw new TypeError(response.headers.get('content-type')?.includes('json') ? JSON.parse(text).message : text);
  }
  const frames = decodeFrames(response.body);
  return {
    readable: new ReadableStream(
      {
        async pull(controller) {
          for (let next = await frames.next(); !next.done; next = await frames.next()) {
            const { channel, payload } = next.value;
            if (channel === channels.stdout && payload.length > 0) return controller.enqueue(payload);
            if (channel !== channels.error) continue;
            const status = JSON.parse(new TextDecoder().decode(payload) || '{}') as {
              status?: string;
              message?: string;
            };
            if (status.status !== 'Failure') continue;
            close();
            throw new TypeError(status.message ?? 'connection failed');
          }
          controller.close();
        },
        cancel: close,
      },
      { highWaterMark: 0 },
    ),
    writable: new WritableStream({
      write: (bytes) => upload.send(channels.stdin, bytes),
      close: () => upload.close(),
      abort: close,
    }),
  };
}
