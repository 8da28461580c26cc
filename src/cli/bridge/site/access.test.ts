// The resolver and connections are mocks, so these tests use no network.

import { expect, test } from 'vitest';
import { routes } from './routes.ts';

const otherMachine = '192.0.2.7';

function open(code?: string) {
  const upstream: { url: string; cookie: string | null }[] = [];
  const connect = async (url: URL, _: unknown, headers: Headers) => {
    upstream.push({ url: url.href, cookie: headers.get('cookie') });
    return new Response('content');
  };
  const all = routes({ lookup: async () => ['93.184.216.34'], connect }, code);
  async function send(path: string, init: RequestInit = {}, ip = otherMachine): Promise<Response> {
    const request = Object.assign(new Request(`https://192.0.2.1:4173/${path}`, init), { ip });
    const responses = await Promise.all(all.map((route) => route(request)));
    return responses.find(Boolean) as Response;
  }
  return { send, upstream };
}

const url = 'https://registry.npmjs.org/ms';
const download = `fetch?url=${encodeURIComponent(url)}`;

test.each(['', '&restricted', '&packages'])('another machine cannot download without the code: %s', async (scope) => {
  const { send, upstream } = open('abc');
  for (const cookie of ['', 'drydock-access-4173=', 'drydock-access-4173=abd', 'drydock-access-4174=abc']) {
    const response = await send(download + scope, { headers: { cookie } });
    expect([response.status, response.headers.get('x-drydock-fetch')]).toEqual([403, 'refused']);
    expect(await response.text()).toContain('#class=');
  }
  expect(upstream).toEqual([]);
});

test('the code gives a cookie, which allows downloads and is not passed on', async () => {
  const { send, upstream } = open('abc');
  const given = (await send('access', { method: 'POST', body: 'abc' })).headers.get('set-cookie') ?? '';
  expect(given).toMatch(/; HttpOnly; SameSite=Strict; Secure$/);
  const response = await send(download, { headers: { cookie: `other=1; ${given.split(';')[0]}` } });
  expect(await response.text()).toBe('content');
  expect(upstream).toEqual([{ url, cookie: null }]);
});

test.each([
  ['abc', 'abd'],
  ['abc', 'abc'.repeat(1000)],
  [undefined, ''],
  [undefined, 'undefined'],
])('a server with the code %s refuses a wrong one', async (code, body) => {
  const { send } = open(code);
  const response = await send('access', { method: 'POST', body });
  expect([response.status, response.headers.get('set-cookie')]).toEqual([403, null]);
  expect((await send(download, { headers: { cookie: `drydock-access-4173=${body}` } })).status).toBe(403);
});

test('this machine needs no code', async () => {
  expect(await (await open('abc').send(download, {}, '127.0.0.1')).text()).toBe('content');
});
