// One exchange over a connection that may break at any moment.

import { expect, test } from 'vitest';
import { exchangeHttp } from './http1-client.ts';

const request = { method: 'POST', path: '/a', headers: new Headers({ host: 'a' }), body: new Uint8Array([49]) };
/** Takes nothing that is written, as a connection that was never made. */
const deaf = () => new WritableStream<Uint8Array>({ write: () => new Promise(() => {}) });
const bytes = (text: string) => new TextEncoder().encode(text);

test('a connection that is refused ends the exchange, though nobody reads what is sent', async () => {
  const readable = new ReadableStream<Uint8Array>({
    pull: () => Promise.reject(new TypeError('dial tcp 10.0.0.1:80: connect: connection refused')),
  });
  await expect(exchangeHttp({ readable, writable: deaf() }, request)).rejects.toThrow('connection refused');
});

test('an answer that comes before the request was read is an answer', async () => {
  const readable = new ReadableStream<Uint8Array>({
    start(controller) {
      controller.enqueue(
        bytes('HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 413 Too Large\r\nx: 1\r\ncontent-length: 2\r\n\r\nno'),
      );
    },
  });
  const response = await exchangeHttp({ readable, writable: deaf() }, request);
  expect([response.status, response.headers.get('x'), await response.text()]).toEqual([413, '1', 'no']);
});

test('a connection that ends without an answer is said to be one', async () => {
  const readable = new ReadableStream<Uint8Array>({ start: (controller) => controller.close() });
  await expect(exchangeHttp({ readable, writable: deaf() }, request)).rejects.toThrow('EOF');
});
