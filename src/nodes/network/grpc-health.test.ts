// Tests against Node's HTTP/2 server, which compresses headers as gRPC servers do.

import { createServer, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { Duplex } from 'node:stream';
import { expect, test } from 'vitest';
import { checkHealth } from './grpc-health.ts';

/** Runs a health check against a server with this handler. */
async function check(handle: (stream: ServerHttp2Stream, path: string, body: Buffer) => void, service = '') {
  const server = createServer();
  server.on('stream', async (stream: ServerHttp2Stream, headers) => {
    const parts: Buffer[] = [];
    for await (const part of stream) parts.push(part);
    handle(stream, String(headers[':path']), Buffer.concat(parts));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  try {
    const socket = Duplex.toWeb(connect(port, '127.0.0.1')) as never;
    return await checkHealth(socket, { authority: `127.0.0.1:${port}`, service, userAgent: 'kube-probe/1.36' });
  } finally {
    server.close();
  }
}

const respondWith = (message: number[], trailers: Record<string, string> = { 'grpc-status': '0' }) =>
  ((stream: ServerHttp2Stream) => {
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(trailers));
    stream.end(Buffer.from([0, 0, 0, 0, message.length, ...message]));
  }) as never;

test("returns the server's status", async () => {
  expect(await check(respondWith([8, 1]))).toEqual({ status: 'SERVING' });
  expect(await check(respondWith([8, 2]))).toEqual({ status: 'NOT_SERVING' });
  expect(await check(respondWith([]))).toEqual({ status: 'UNKNOWN' });
});

test('requests the service that the probe names', async () => {
  let requested = '';
  await check((stream, path, body) => {
    requested = `${path} ${body.subarray(7)}`;
    (respondWith([8, 1]) as (stream: ServerHttp2Stream) => void)(stream);
  }, 'liveness');
  expect(requested).toBe('/grpc.health.v1.Health/Check liveness');
});

test('decodes error codes and messages with any characters', async () => {
  const refuse = (code: string, message: string) =>
    check((stream) => {
      stream.respond({ ':status': 200, 'grpc-status': code, 'grpc-message': message }, { endStream: true });
    });
  expect(await refuse('12', 'unknown service grpc.health.v1.Health')).toEqual({
    code: 12,
    message: 'unknown service grpc.health.v1.Health',
  });
  const every = Array.from({ length: 94 }, (_, i) => String.fromCharCode(33 + i))
    .join('')
    .replace('%', '');
  expect(await refuse('5', every)).toEqual({ code: 5, message: every });
  expect(await refuse('2', 'caf%C3%A9, 5%')).toEqual({ code: 2, message: 'café, 5%' });
});

test.each([0x80, 0xff])('rejects a non-gRPC response of bytes %i', async (first) => {
  const readable = new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(new Uint8Array(20).fill(first));
      controller.close();
    },
  });
  const connection = { readable, writable: new WritableStream<Uint8Array>() };
  const requested = checkHealth(connection, { authority: '127.0.0.1:1', service: '', userAgent: 'kube-probe/1.36' });
  await expect(requested).rejects.toThrow('http2: frame too large');
});
