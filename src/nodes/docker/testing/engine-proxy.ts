// A proxy in front of a test engine, as Docker Desktop and Rancher Desktop have one.

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';

export interface ProxiedRequest {
  method: string;
  /** Without the API version and the query. */
  path: string;
  /** Can be replaced. */
  body: Buffer;
}

/** Resolves when the request may be forwarded, or with an error response to send instead. */
export type Interceptor = (request: ProxiedRequest) => Promise<{ status: number; message: string } | undefined>;

export async function startEngineProxy(engineSocket: string, intercept: Interceptor) {
  const directory = mkdtempSync(join(tmpdir(), 'drydock-proxy-'));
  const socketPath = join(directory, 'docker.sock');
  const server = createServer(async (incoming, response) => {
    const { method = '', url = '' } = incoming;
    const proxied = { method, path: url.replace(/^\/v[\d.]+|\?.*/g, ''), body: await buffer(incoming) };
    const refusal = await intercept(proxied);
    if (refusal) return void response.writeHead(refusal.status).end(JSON.stringify({ message: refusal.message }));
    const headers = { ...incoming.headers, 'content-length': proxied.body.length };
    const outgoing = request({ socketPath: engineSocket, method, path: url, headers }, (reply) => {
      response.writeHead(reply.statusCode ?? 500, reply.headers).flushHeaders();
      reply.pipe(response);
    });
    outgoing.on('error', () => response.destroy());
    response.on('close', () => outgoing.destroy());
    outgoing.end(proxied.body);
  });
  server.on('upgrade', async (incoming, socket: Socket, head) => {
    const body = await buffer(incoming);
    const headers = Object.entries(incoming.headers).map(([name, value]) => `${name}: ${value}\r\n`);
    const upstream = connect({ path: engineSocket, allowHalfOpen: true });
    upstream.write(`${incoming.method} ${incoming.url} HTTP/1.1\r\n${headers.join('')}\r\n`);
    upstream.write(Buffer.concat([body, head]));
    socket.pipe(upstream).pipe(socket);
    for (const end of [socket, upstream]) end.on('error', () => {});
    socket.on('close', () => upstream.destroy());
  });
  await once(server.listen(socketPath), 'listening');
  return {
    socketPath,
    stop() {
      server.close().closeAllConnections();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
