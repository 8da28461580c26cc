import { describe, expect, test, vi } from 'vitest';
import { socketPair } from '../memory-socket.ts';
import { exchangeHttp } from './fetch-client.ts';
import { ResponseLostError } from './fetch-errors.ts';
import { type FetchTarget, serveFetch } from './fetch-server.ts';
import { at, TestNetwork } from './testing/test-network.ts';

const request = { method: 'POST', path: '/a', headers: new Headers({ host: 'a' }), body: new Uint8Array([49]) };
/** Never completes a write, like an unestablished connection. */
const stalled = () => new WritableStream<Uint8Array>({ write: () => new Promise(() => {}) });
const bytes = (text: string) => new TextEncoder().encode(text);

test('a refused connection ends the exchange despite a pending write', async () => {
  const readable = new ReadableStream<Uint8Array>({
    pull: () => Promise.reject(new TypeError('dial tcp 10.0.0.1:80: connect: connection refused')),
  });
  await expect(exchangeHttp({ readable, writable: stalled() }, request)).rejects.toThrow('connection refused');
});

test('accepts a response that precedes the end of the request', async () => {
  const readable = new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(
        bytes('HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 413 Too Large\r\nx: 1\r\ncontent-length: 2\r\n\r\nno'),
      );
    },
  });
  const response = await exchangeHttp({ readable, writable: stalled() }, request);
  expect([response.status, response.headers.get('x'), await response.text()]).toEqual([413, '1', 'no']);
});

test('reports EOF if the connection ends without a response', async () => {
  const readable = new ReadableStream<Uint8Array>({ start: (controller) => controller.close() });
  await expect(exchangeHttp({ readable, writable: stalled() }, request)).rejects.toThrow('EOF');
});

test.each([
  ['205 Reset Content\r\nContent-Length: 0\r\n\r\n', ''],
  ['205 Reset Content\r\n\r\nignored', ''],
  ['304 Not Modified\r\nContent-Length: 2\r\n\r\n', ''],
  ['600 Unusual\r\n\r\nok', 'ok'],
  ['999 Request Denied\r\nContent-Length: 2\r\n\r\nno', 'no'],
  ['200 OK\n\nok', 'ok'],
  ['200 OK\nContent-Length : 2\nContent-Length: 2\n\nok\n', 'ok'],
  ['200 OK\r\nContent-Length: 9\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n', 'ok'],
])('reads the response %j, followed by a reset', async (reply, body) => {
  const [client, server] = socketPair();
  await server.writable.getWriter().write(bytes(`HTTP/1.1 ${reply}`));
  server.reset();
  const response = await exchangeHttp(client, request);
  expect([response.status, await response.text()]).toEqual([Number(reply.slice(0, 3)), body]);
});

test('decodes a chunked HTTP/1.0 response', async () => {
  const readable = new Response('HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n').body!;
  expect(await (await exchangeHttp({ readable, writable: stalled() }, request)).text()).toBe('ok');
});

describe('serveFetch', () => {
  const post = 'POST / HTTP/1.1\r\nHost: a\r\n';
  async function serve(fetch: FetchTarget = async (_, { body }) => new Response(body ?? 'ok')) {
    const net = new TestNetwork();
    await net.host.accept(80, (duplex) => void serveFetch(net.env.clock, duplex, fetch));
    return net;
  }

  test.each([
    `${post}Content-Length: x\r\n\r\n`,
    `${post}Content-Length: -1\r\n\r\n`,
    'GET / HTTP/1.1\r\n\r\n',
    'delete / HTTP/1.0\r\n\r\n',
  ])('rejects %j', async (text) => {
    expect(await (await serve()).raw(80, text)).toEqual([expect.stringMatching('^HTTP/1.1 400 ')]);
  });

  test('does not chunk a response to HTTP/1.0', async () => {
    expect((await (await serve()).raw(80, 'GET / HTTP/1.0\r\n\r\n')).join('')).toMatch(/close\r\n\r\nok$/);
  });

  test('sends 100 Continue before the body arrives', async () => {
    const { readable, writable } = await (await serve()).host.dial(at(80).ip, 80);
    const [reader, writer] = [readable.getReader(), writable.getWriter()];
    const send = async (text: string) => {
      await writer.write(bytes(text));
      return new TextDecoder().decode((await reader.read()).value);
    };
    expect(await send(`${post}Expect: 100-continue\r\nContent-Length: 2\r\n\r\n`)).toBe(
      'HTTP/1.1 100 Continue\r\n\r\n',
    );
    expect(await send('hi')).toMatch(/^HTTP\/1.1 200 .*\r\nhi\r\n/s);
  });

  test('streams a watch, and cancels it when the client leaves', async () => {
    const cancel = vi.fn();
    const events = new ReadableStream({ start: (controller) => controller.enqueue(bytes('event')), cancel });
    const net = await serve(async () => new Response(events));
    const response = await net.simulation.finish(exchangeHttp(await net.host.dial(at(80).ip, 80), request));
    const reader = response.body!.getReader();
    expect((await reader.read()).value).toEqual(bytes('event'));
    await reader.cancel();
    await net.simulation.run(10);
    expect([cancel.mock.calls.length, net.openConnections]).toEqual([1, 0]);
  });

  test('drops the connection if the response was lost', async () => {
    const net = await serve(() => Promise.reject(new ResponseLostError()));
    const duplex = await net.host.dial(at(80).ip, 80);
    await expect(net.simulation.finish(exchangeHttp(duplex, request))).rejects.toThrow('reset');
  });

  test('responds with 502 if the fetch fails', async () => {
    expect((await (await serve(() => Promise.reject(new Error('down')))).fetch(80)).status).toBe(502);
  });
});
