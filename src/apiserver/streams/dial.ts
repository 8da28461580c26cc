// A raw TCP connection out of a node, through its kubelet's /dial.

import { channelStreamType, channels, decodeFrames, encodeFrame } from '../../lib/http/channel-stream.ts';
import type { Connection } from '../../lib/http/http1-client.ts';
import type { RequestContext } from '../request/context.ts';
import type { Core } from '../server/core.ts';
import { askKubelet, passOn } from './kubelet.ts';

/** Connects from `node` to `host:port`, until the client goes or `signal` says so. Throws InternalError, ServiceUnavailable. */
export async function dialFrom(
  core: Pick<Core, 'env'>,
  context: RequestContext,
  node: string,
  host: string,
  port: number,
  signal?: AbortSignal,
): Promise<Connection> {
  const { readable: up, writable } = new TransformStream<Uint8Array, Uint8Array>({
    transform: (chunk, controller) => controller.enqueue(encodeFrame(channels.stdin, chunk)),
  });
  const answer = await askKubelet(core, node, `/dial?host=${encodeURIComponent(host)}&port=${port}`, context, {
    method: 'POST',
    headers: { 'content-type': channelStreamType },
    body: up,
    duplex: 'half',
    ...(signal && { signal: AbortSignal.any([signal, context.request.signal]) }),
  } as RequestInit);
  const response = await passOn(answer, `connect to ${host}:${port}`);
  const frames = decodeFrames(response.body as ReadableStream<Uint8Array>);
  const readable = new ReadableStream<Uint8Array>({
    async pull(controller) {
      for (;;) {
        const { done, value } = await frames.next();
        if (done) return controller.close();
        if (value.channel === channels.error) {
          const status = JSON.parse(new TextDecoder().decode(value.payload) || '{}') as {
            status?: string;
            message?: string;
          };
          if (status.status === 'Failure')
            return controller.error(new TypeError(status.message ?? 'connection failed'));
          continue;
        }
        if (value.channel === channels.stdout && value.payload.length > 0) return controller.enqueue(value.payload);
      }
    },
    async cancel() {
      await frames.return(undefined);
    },
  });
  return { readable, writable };
}

/** The connection to a Service's pod with TLS on it, where there is TLS. */
export async function secured(
  { config }: Pick<Core, 'config'>,
  connection: Connection,
  serverName: string,
  ca: string | undefined,
): Promise<Connection> {
  if (config.secure) return config.secure(connection, { serverName, ...(ca !== undefined && { ca }) });
  if (ca === undefined) return connection;
  throw new TypeError(
    'TLS is not available here, so caBundle cannot be used: omit it to call the Service over plain HTTP',
  );
}
