import { afterEach, expect, test, vi } from 'vitest';
import { linesOf } from '../async/lines.ts';
import type { Handler } from './handler.ts';
import { HttpClientLink, HttpServerLink } from './http-link.ts';
import type { Link, LinkMessage } from './link.ts';
import { newResponse } from './new-response.ts';

/** A pair of links that copy their messages, like a MessagePort. */
function wire(): [Link, Link] {
  const end = (): Link => ({ onmessage: undefined, onclose: undefined, send: () => {}, close: () => {} });
  const [a, b] = [end(), end()];
  const join = (from: Link, to: Link) => {
    from.send = (message: LinkMessage) => queueMicrotask(() => to.onmessage?.(structuredClone(message)));
    from.close = () => queueMicrotask(() => to.onclose?.());
  };
  join(a, b);
  join(b, a);
  return [a, b];
}

function connect(handler: Handler): HttpClientLink {
  const [near, far] = wire();
  new HttpServerLink(far, handler);
  return new HttpClientLink(near);
}

const bytes = (text: string) => new TextEncoder().encode(text);

afterEach(() => vi.unstubAllGlobals());

test.each([null, 'no'])('a status above 599 crosses the link, with the body %j', async (body) => {
  const response = await connect(async () => newResponse(body, { status: 999 })).fetch('http://a/');
  expect([response.status, response.ok, await response.text()]).toEqual([999, false, body ?? '']);
});

test('bodies stream both ways at once, in a browser whose Request takes no stream', async () => {
  vi.stubGlobal('Request', undefined);
  const client = connect(async (request) => {
    expect(request.headers.get('user-agent')).toBe('kubectl');
    const upper = new TransformStream<Uint8Array, Uint8Array>({
      transform: (chunk, out) => out.enqueue(bytes(new TextDecoder().decode(chunk).toUpperCase())),
    });
    return new Response(request.body?.pipeThrough(upper as unknown as ReadableWritablePair<Uint8Array<ArrayBuffer>>));
  });
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  const init = { method: 'POST', headers: { 'User-Agent': 'kubectl' }, body: readable };
  const response = await client.fetch('http://node-1:10250/exec', init);
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  for (const word of ['ahoy', 'there']) {
    void writer.write(bytes(word));
    expect(new TextDecoder().decode((await reader.read()).value)).toBe(word.toUpperCase());
  }
  await writer.close();
  expect((await reader.read()).done).toBe(true);
});

test.each([
  ['empty', () => new Response(null)],
  ['whole', () => new Response('ok', { headers: { 'content-length': '2' } })],
  ['streamed', () => new Response('ok')],
])('a pending read of the request ends after a %s response', async (_, respond) => {
  let read: Promise<unknown> | undefined;
  const client = connect(async (request) => {
    read = request.text().catch((error: Error) => error.message);
    return respond();
  });
  await (await client.fetch('http://node-1:10250/exec', { method: 'POST', body: new ReadableStream() })).text();
  expect(await read).toBe('the request was answered');
});

test('a handler can buffer a streamed request, and detects a client abort', async () => {
  let gone: Promise<unknown> | undefined;
  const client = connect(async (request) => {
    if (request.url.endsWith('/wait')) {
      gone = new Promise((resolve) => request.signal.addEventListener('abort', resolve));
      return new Promise(() => {});
    }
    return Response.json(await request.json());
  });
  const body = () =>
    new ReadableStream<Uint8Array>({
      start(controller) {
        for (const part of ['{"a"', ':1}']) controller.enqueue(bytes(part));
        controller.close();
      },
    });
  const response = await client.fetch('http://a/json', { method: 'POST', body: body() });
  expect(await response.json()).toEqual({ a: 1 });

  const caller = new AbortController();
  const waiting = client.fetch('http://a/wait', { method: 'POST', body: body(), signal: caller.signal });
  await vi.waitFor(() => expect(gone).toBeDefined(), 30_000);
  caller.abort(new Error('enough'));
  await expect(waiting).rejects.toThrow('enough');
  await gone;
});

test('a truncated fixed-length response fails only on the client', async () => {
  const client = connect(async () => {
    const body = new ReadableStream({
      start: (out) => out.enqueue(bytes('half')),
      pull: (out) => out.error(new Error('the cluster hung up')),
    });
    return new Response(body, { headers: { 'content-length': '8' } });
  });
  const response = await client.fetch('http://cluster/openapi/v2');
  expect(response.status).toBe(200);
  await expect(response.text()).rejects.toThrow('the cluster hung up');
});

test('reassembles lines from any chunking, even if the stream is not iterable', async () => {
  const text = bytes('größe\n\nzwei\nund drei');
  const body = new ReadableStream<Uint8Array>({
    start(controller) {
      for (let at = 0; at < text.length; at += 3) controller.enqueue(text.slice(at, at + 3));
      controller.close();
    },
  });
  Object.defineProperty(body, Symbol.asyncIterator, { value: undefined });
  const lines: string[] = [];
  for await (const line of linesOf(body)) lines.push(line);
  expect(lines).toEqual(['größe', 'zwei', 'und drei']);
});

test('delivers many small chunks with few acknowledgements', async () => {
  const [near, far] = wire();
  const chunks = 3000;
  let sent = 0;
  const body = new ReadableStream({
    pull: (stream) => (sent++ < chunks ? stream.enqueue(new Uint8Array(1024)) : stream.close()),
  });
  new HttpServerLink(far, async () => new Response(body));
  const send = vi.spyOn(near, 'send');
  const response = await new HttpClientLink(near).fetch('http://server/watch');
  expect((await response.arrayBuffer()).byteLength).toBe(chunks * 1024);
  expect(send.mock.calls.length).toBeLessThan(chunks / 50);
});
