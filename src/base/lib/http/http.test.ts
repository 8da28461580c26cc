import { beforeEach, describe, expect, test, vi } from 'vitest';
import { sleep } from '../../env/clock.ts';
import { streamOf, toBytes } from '../encoding/bytes.ts';
import { discard, readText } from './body.ts';
import { ConnectError, ProtocolError, ResetError } from './client.ts';
import { textResponse } from './message.ts';
import { at, streamedResponse, TestNetwork, unreachablePort } from './testing/test-network.ts';

let net: TestNetwork;
beforeEach(async () => {
  net = new TestNetwork();
  await net.serve(80, async (request) => textResponse(200, `${request.target} ${await readText(request, 100)}`));
});

const post = 'POST / HTTP/1.1\r\nHost: a\r\n';

describe('server', () => {
  test('responds to pipelined requests in order, with one write each', async () => {
    const chunked = `${post}Transfer-Encoding: chunked\r\n\r\n2;x=y\r\nab\r\n0\r\nSum: 1\r\n\r\n`;
    const writes = await net.raw(
      80,
      `${chunked}\r\nHEAD /h HTTP/1.1\r\nHost: a\r\n\r\nGET http://a?q HTTP/1.0\r\n\r\n`,
    );
    expect(writes.map((write) => write.split('\r\n\r\n')[1])).toEqual(['/ ab', '', '/?q ']);
    expect(writes[1]).toContain('content-length: 3');
    expect(writes[2]).toContain('connection: close');
  });

  test.each([
    ['a malformed request line', 400, 'hello\r\n\r\n'],
    ['a TLS handshake', 400, '\x16\x03\x01\x02\x00\x01'],
    ['no Host', 400, 'GET / HTTP/1.1\r\n\r\n'],
    ['two Hosts', 400, `${post}Host: b\r\n\r\n`],
    ['two lengths', 400, `${post}Content-Length: 1\r\nContent-Length: 2\r\n\r\nab`],
    ['a signed length', 400, `${post}Content-Length: +1\r\n\r\na`],
    ['a length with chunks', 400, `${post}Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n`],
    ['a space before the colon', 400, `${post}Content-Length : 1\r\n\r\na`],
    ['a folded header', 400, `${post}A: b\r\n c: d\r\n\r\n`],
    ['a bare CR', 400, `${post}A: b\rc\r\n\r\n`],
    ['a malformed chunk', 400, `${post}Transfer-Encoding: chunked\r\n\r\nz\r\n`],
    ['an unfinished head', 408, post],
    ['a large body', 413, `${post}Content-Length: 999\r\n\r\n${'a'.repeat(200)}`],
    ['a large header', 431, `${post}A: ${'a'.repeat(62_000)}\r\n\r\n`],
    ['an endless line', 431, 'a'.repeat(100_000)],
    ['too many headers', 431, `${post}${'A: b\r\n'.repeat(100)}\r\n`],
    ['an unknown encoding', 501, `${post}Transfer-Encoding: gzip\r\n\r\n`],
    ['HTTP/2', 505, 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
  ])('rejects %s with %i and closes', async (_, status, text) => {
    expect(await net.raw(80, text)).toEqual([expect.stringMatching(`^HTTP/1.1 ${status} [^]*connection: close`)]);
  });

  test('ends a streamed HTTP/1.0 response by closing', async () => {
    await net.serve(81, () => ({ ...textResponse(200), body: streamOf(toBytes('abc')) }));
    const writes = await net.raw(81, 'GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n');
    expect(writes).toEqual([expect.stringMatching(/GMT\r\nconnection: close\r\n\r\nabc$/)]);
  });

  test('sends a small chunked response in one write', async () => {
    await net.serve(81, () => ({ ...textResponse(200), body: streamOf(toBytes('abc')) }));
    const writes = await net.raw(81, `${post}Connection: close\r\n\r\n`);
    expect(writes).toEqual([expect.stringContaining('\r\n\r\n3\r\nabc\r\n0\r\n\r\n')]);
  });

  test('does not send a header that contains a line break', async () => {
    await net.serve(81, () => textResponse(200, '', { a: 'b\r\nc: d' }));
    expect(await net.fetch(81)).toMatchObject({ status: 500, body: 'invalid header field "a"\n' });
  });

  test('completes requests while it drains', async () => {
    const server = await net.serve(81, () => sleep(net.env.clock, 5000).then(() => textResponse(200, 'late')));
    await net.host.dial(at(81).ip, 81);
    const response = net.start(81);
    await net.simulation.run(10);
    const drained = server.drain();
    await expect(net.fetch(81)).rejects.toThrow('refused');
    await net.simulation.finish(drained, 6000);
    expect((await response).body).toBe('late');
    expect(net.openConnections).toBe(0);
  });

  test('applies backpressure through a proxy, and cancels the source when the client leaves', async () => {
    const cancel = vi.fn();
    const pull = vi.fn((controller) => controller.enqueue(new Uint8Array(65_536)));
    await net.serve(81, () => streamedResponse({ pull, cancel }));
    await net.serve(82, (request) => net.client.request(at(81), request));
    const response = await net.simulation.finish(net.client.request(at(82), { target: '/' }));
    await net.simulation.run(1000);
    expect(pull.mock.calls.length).toBeLessThan(32);
    discard(response);
    await net.simulation.run(10);
    expect(cancel).toHaveBeenCalledOnce();
    expect(net.openConnections).toBe(0);
  });
});

describe('client', () => {
  const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok';

  test('reuses a connection until it has been idle for a minute', async () => {
    for (const body of ['a', streamOf(toBytes('a')), 'a'])
      expect((await net.fetch(80, { method: 'POST', body })).body).toBe('/ a');
    expect(net.dials).toBe(1);
    await net.simulation.run(61_000);
    expect(net.openConnections).toBe(0);
  });

  test('repeats only idempotent requests after a stale connection', async () => {
    await net.script(81, ok);
    await net.fetch(81);
    expect((await net.fetch(81)).body).toBe('ok');
    await expect(net.fetch(81, { method: 'POST' })).rejects.toThrow(ResetError);
    expect(net.dials).toBe(2);
  });

  test('skips interim responses and never uses an unsolicited one', async () => {
    await net.script(81, `HTTP/1.1 103 Early Hints\r\n\r\n${ok}HTTP/1.1 408 Timeout\r\n\r\n`);
    expect([(await net.fetch(81)).body, (await net.fetch(81)).body]).toEqual(['ok', 'ok']);
  });

  test.each([
    '-ERR unknown command\r\n',
    'HTTP/1.1 101 Switching\r\n\r\n',
    'HTTP/1.1 200\r\nContent-Length: x\r\n\r\n',
  ])('rejects the response %j', async (reply) => {
    await net.script(81, reply);
    await expect(net.fetch(81)).rejects.toThrow(ProtocolError);
  });

  test('leaves the body unread if it cannot connect', async () => {
    const request = { method: 'POST', body: streamOf(toBytes('a')) };
    await expect(net.fetch(81, request)).rejects.toThrow(ConnectError);
    await expect(net.fetch(unreachablePort, request)).rejects.toThrow('i/o timeout');
    expect((await net.fetch(80, request)).body).toBe('/ a');
  });

  test('receives a response that precedes the end of the upload', async () => {
    const body = new ReadableStream({ start: (controller) => controller.enqueue(new Uint8Array(2 ** 20)) });
    expect((await net.fetch(80, { method: 'POST', body })).status).toBe(413);
  });
});
