import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { responseOf } from './node-response.ts';

const server = createServer((request, response) => {
  response.statusCode = Number(request.url?.slice(1));
  response.end(response.statusCode === 205 ? undefined : 'body');
});
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => void server.close());

const send = async (status: number) => {
  const { port } = server.address() as AddressInfo;
  const message = await new Promise<IncomingMessage>((resolve) => get({ port, path: `/${status}` }, resolve));
  return responseOf(message);
};

test('converts responses of any status', async () => {
  expect(await (await send(200)).text()).toBe('body');
  expect((await send(205)).body).toBeNull();
  expect((await send(304)).status).toBe(304);
  expect((await send(999)).status).toBe(502);
});
