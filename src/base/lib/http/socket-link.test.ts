import { expect, it } from 'vitest';
import { ResponseLostError } from './fetch-errors.ts';
import { HttpClientLink, HttpServerLink } from './http-link.ts';
import type { LinkMessage } from './link.ts';
import { decodeMessages, encodeMessages, type Socket, SocketLink } from './socket-link.ts';

const messages: LinkMessage[] = [
  { type: 'request', id: 1, method: 'POST', url: 'http://a/', headers: [['x', 'ü']], body: 'text', streaming: false },
  { type: 'response', id: 1, status: 200, statusText: '', headers: [], body: Uint8Array.of(0, 255), streaming: false },
  { type: 'response', id: 2, status: 200, statusText: '', headers: [], body: new Uint8Array(), streaming: false },
  { type: 'chunk', id: 2, up: true, bytes: new Uint8Array(700).fill(7) },
  { type: 'end', id: 2, up: true, error: 'broke off' },
];

it('round-trips binary and text messages', () => {
  expect(decodeMessages(encodeMessages(messages).buffer)).toEqual(messages);
});

it.each([
  ['cut short', encodeMessages(messages).slice(0, 90)],
  ['noise', new TextEncoder().encode('GET / HTTP/1.1\r\n\r\n')],
])('refuses a frame that is %s', (_what, frame) => {
  expect(() => decodeMessages(frame.buffer)).toThrow();
});

/** A connected pair of sockets. */
function socketPair(): [Socket, Socket] {
  const make = (): Socket => ({ binaryType: '', onmessage: null, onclose: null, send() {}, close() {} });
  const pair: [Socket, Socket] = [make(), make()];
  for (const [own, other] of [pair, [pair[1], pair[0]]] as const) {
    own.send = (data) => queueMicrotask(() => other.onmessage?.({ data: data.slice().buffer }));
    own.close = (code = 1000, reason = '') =>
      queueMicrotask(() => {
        for (const end of pair) end.onclose?.({ code, reason });
      });
  }
  return pair;
}

it('passes on a lost response, and keeps the link open', async () => {
  const [near, far] = socketPair();
  new HttpServerLink(new SocketLink(far), async ({ method }) => {
    if (method === 'POST') throw new ResponseLostError();
    return new Response('ok');
  });
  const client = new HttpClientLink(new SocketLink(near));
  await expect(client.fetch('http://a/', { method: 'POST' })).rejects.toThrow(ResponseLostError);
  expect(await (await client.fetch('http://a/')).text()).toBe('ok');
});

it('carries HTTP both ways, and ends open exchanges on close', async () => {
  const [near, far] = socketPair();
  new HttpServerLink(new SocketLink(far), async (request) =>
    request.url.endsWith('/watch')
      ? new Response(new ReadableStream({ start: (to) => to.enqueue(Uint8Array.of(1)) }))
      : new Response(`${request.method} ${await request.text()}`),
  );
  const client = new HttpClientLink(new SocketLink(near));
  expect(await (await client.fetch('http://a/echo', { method: 'PUT', body: 'hello' })).text()).toBe('PUT hello');
  const reader = (await client.fetch('http://a/watch')).body?.getReader();
  expect((await reader?.read())?.value).toEqual(Uint8Array.of(1));
  far.close();
  await expect(reader?.read()).rejects.toThrow('connection lost');
  await expect(client.fetch('http://a/echo')).rejects.toThrow('ECONNREFUSED');
});
