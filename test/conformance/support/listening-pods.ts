// Fakes listening pods on hollow nodes: a second endpoint of a headless cluster, through which port 80 of every pod
// echoes in upper case.

import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { ScaledClock } from '../../../src/base/env/scaled-clock.ts';
import {
  channelStreamType,
  channels,
  decodeFrames,
  encodeFrame,
  type Frame,
} from '../../../src/base/lib/http/channel-stream.ts';
import { openHttpsGateway } from '../../../src/cli/bridge/gateway/https-gateway.ts';
import type { Headless } from '../../../src/cli/bridge/headless/headless.ts';

/** Starts the server, and writes a kubeconfig for it named `listening` in `home`. */
export async function openListeningPods(cluster: Headless, home: string): Promise<{ close(): Promise<void> }> {
  const clock = new ScaledClock();
  const { certificate, key } = await cluster.authority.issueServer(['localhost'], ['127.0.0.1']);
  const gateway = await openHttpsGateway({
    host: '127.0.0.1',
    port: 0,
    certificate,
    key,
    clock,
    handler: async (request) =>
      /\/portforward\?ports=80$/.test(request.url) && request.body ? shout(request.body) : cluster.handle(request),
  });
  const config = cluster.kubeconfig.replaceAll(cluster.url, `https://127.0.0.1:${gateway.port}`);
  writeFileSync(join(home, 'listening'), config, { mode: 0o600 });
  return {
    async close() {
      await gateway.close();
      clock.close();
    },
  };
}

function shout(body: ReadableStream<Uint8Array>): Response {
  const frames: AsyncGenerator<Frame> = decodeFrames(body);
  const responseBody = new ReadableStream<Uint8Array<ArrayBuffer>>({
    async pull(controller) {
      const { done, value } = await frames.next();
      if (!done && value.channel === channels.stdin) {
        const text = Buffer.from(value.payload).toString('latin1').toUpperCase();
        controller.enqueue(encodeFrame(channels.stdout, Buffer.from(text, 'latin1')));
      } else if (done || value.channel === channels.close) controller.close();
      else controller.enqueue(encodeFrame(channels.stdout, new Uint8Array()));
    },
  });
  return new Response(responseBody, { headers: { 'content-type': channelStreamType } });
}

/** Sends text to a local port, half-closes, and resolves with the response. */
export function talk(port: number, text: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
    const chunks: Buffer[] = [];
    socket.on('data', (chunk) => chunks.push(chunk as Buffer));
    socket.on('end', () => resolve(Buffer.concat(chunks).toString('latin1')));
    socket.on('error', reject);
    socket.end(text);
  });
}
