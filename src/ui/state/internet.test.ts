// What a sandbox may contact. `fetch` is a mock, so these tests use no network.

import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Sandbox } from '../../cluster/sandbox/kinds.ts';
import { stubBrowser } from '../../cluster/storage/testing/browser.ts';
import { RegistryClient } from '../../nodes/image-store/registry-client.ts';
import type { Requester } from './internet.ts';

let storage: typeof import('../../cluster/storage/index.ts') | undefined;

beforeEach(() => {
  stubBrowser();
  vi.stubGlobal('location', new URL('https://page.test/'));
});
afterEach(async () => {
  await storage?.unsaved.flush();
  vi.unstubAllGlobals();
  vi.resetModules();
});

/** Loads the page. With `hasServer`, the site proxies every URL, and otherwise it is a static host. */
async function openPage(
  marks: Partial<Sandbox>,
  { hasServer = true, ...requester }: Requester & { hasServer?: boolean } = {},
) {
  await storage?.unsaved.flush();
  vi.resetModules();
  await (await import('../../cluster/storage/testing/page.ts')).openPage();
  storage = await import('../../cluster/storage/index.ts');
  Object.assign(storage.currentSandbox, marks);
  const { hostApprovals } = await import('../../cluster/browser/host-approvals.ts');
  const page = { hostApprovals, respond: (_url: URL, _headers: Headers) => new Response('{}') };
  const fetch = vi.fn(async (input: string | URL, init: RequestInit = {}) => {
    const url = new URL(input, location.href);
    const proxied = url.host === location.host ? url.searchParams.get('url') : null;
    if (proxied && !hasServer) return new Response(null, { status: 404 });
    const response = page.respond(proxied ? new URL(proxied) : url, new Headers(init.headers));
    if (proxied) response.headers.set('x-drydock-fetch', 'answered');
    return response;
  });
  vi.stubGlobal('fetch', fetch);
  const sent = () => decodeURIComponent(JSON.stringify(fetch.mock.calls));
  return Object.assign(page, (await import('./internet.ts')).openInternet(requester), { fetch, sent });
}

const foreign = { foreign: true };
const scenario = { loginNode: 'controlplane' };
const ways = [
  ['web', true],
  ['web', false],
  ['fetchRegistry', true],
  ['fetchRegistry', false],
] as const;

test.each(ways)(
  '%s sends nothing to an unlisted host until it is allowed (local server: %s)',
  async (way, hasServer) => {
    const onWait = vi.fn();
    const page = await openPage(foreign, { hasServer, onWait });
    const requests = [page[way]('https://author.test/v2/a'), page[way]('https://author.test/v2/b')];
    await expect.poll(() => onWait.mock.calls.map(([host]) => host)).toEqual(['author.test', 'author.test']);
    expect(page.hostApprovals.waiting).toEqual(['author.test']);
    expect(page.fetch).not.toHaveBeenCalled();
    page.hostApprovals.set('author.test', true);
    expect((await Promise.all(requests)).map(({ ok }) => ok)).toEqual([true, true]);
    expect(page.hostApprovals.waiting).toEqual([]);
  },
);

test.each([
  'http://ghcr.io',
  ...'localhost 192.0.2.1 ghcr.io:8443 notghcr.io ghcr.io.test ghcr.io@a.test a:b@ghcr.io github.com'
    .split(' ')
    .map((host) => `https://${host}`),
])('%s is not a listed registry, and Deny fails its request', async (origin) => {
  const page = await openPage(foreign);
  const { host } = new URL(origin);
  const request = page.fetchRegistry(`${origin}/v2/`);
  await expect.poll(() => page.hostApprovals.waiting).toEqual([host]);
  page.hostApprovals.set(host, false);
  await expect(request).rejects.toThrow(`${host} is blocked`);
  await expect(page.web(`${origin}/a`)).rejects.toThrow(`${host} is blocked`);
  expect(page.fetch).not.toHaveBeenCalled();
});

test.each([
  [{}, [], 'https://author.test/a'],
  [foreign, ['author.test'], 'https://author.test/a'],
  [foreign, [], 'https://ghcr.io/v2/a'],
  [scenario, [], 'https://raw.githubusercontent.com/a'],
])('a sandbox marked %j, with the typed hosts %j, gets %s without a question', async (marks, typedHosts, url) => {
  const page = await openPage(marks, { typedHosts });
  expect([(await page.web(url)).ok, (await page.fetchRegistry(url)).ok]).toEqual([true, true]);
});

test('a denied host stays blocked when its URL is typed', async () => {
  const page = await openPage(foreign, { typedHosts: ['author.test'] });
  page.hostApprovals.set('author.test', false);
  await expect(page.web('https://author.test/a')).rejects.toThrow('author.test is blocked');
  expect(page.fetch).not.toHaveBeenCalled();
});

test("a scenario in someone else's backup gets only the usual registries without a question", async () => {
  const { hostApprovals } = await openPage({ ...scenario, ...foreign });
  storage!.writeStored('foreign', true);
  expect(await hostApprovals.decide('https://ann.github.io/a', true)).toBeUndefined();
});

test('a decision outlasts a reload, holds for one sandbox, and can be withdrawn', async () => {
  const decisionIn = async (marks: Partial<Sandbox>) =>
    (await openPage(marks)).hostApprovals.decide('https://author.test/', true);
  const page = await openPage(foreign);
  page.hostApprovals.set('author.test', true);
  expect(await decisionIn(foreign)).toBe('approved');
  expect(await decisionIn({ ...foreign, id: 'sandbox-other' })).toBeUndefined();
  page.hostApprovals.set('author.test', undefined);
  expect(await decisionIn(foreign)).toBeUndefined();
});

test('a token service needs its own approval, and a listed registry gets no password without one', async () => {
  for (const [registry, realm] of [
    ['author.test', 'tokens.test'],
    ['ghcr.io', 'ghcr.io'],
  ] as const) {
    const page = await openPage(foreign);
    page.hostApprovals.set('author.test', true);
    const headers = { 'x-authenticate': `Bearer realm="https://${realm}/token"` };
    page.respond = () => new Response(null, { status: 401, headers });
    const client = new RegistryClient(page.fetchRegistry, `${registry}/shop`, [{ username: 'me', password: 'pw' }]);
    const request = client.request('manifests/1');
    await expect.poll(() => page.hostApprovals.waiting).toEqual([realm]);
    page.hostApprovals.set(realm, false);
    await expect(request).rejects.toThrow(`${realm} is blocked`);
    expect(page.sent()).not.toMatch(/Basic|tokens\.test/);
  }
});

test('a listed host gets no headers or bodies, and its redirects are not followed unseen', async () => {
  const page = await openPage(scenario, { hasServer: false });
  await page.web('https://github.com/a', { headers: { a: 'secret' }, body: 'secret' });
  await page.fetchRegistry('https://ann.github.io/v2/a');
  expect(page.sent()).not.toContain('secret');
  expect(page.sent()).toContain('&restricted');
  const direct = page.fetch.mock.calls.filter(([url]) => !String(url).includes('fetch?url='));
  expect(direct.map(([, init]) => init?.redirect)).toEqual(['error', 'error']);

  const interrupt = new AbortController();
  const post = page.web('https://github.com/a', { method: 'POST', signal: interrupt.signal });
  await expect.poll(() => page.hostApprovals.waiting).toEqual(['github.com']);
  interrupt.abort(new Error('interrupted'));
  await expect(post).rejects.toThrow('interrupted');
});

test("allowing the site's own host does not open its proxy", async () => {
  const page = await openPage(foreign);
  page.hostApprovals.set('page.test', true);
  await expect(page.web('https://page.test/a/../fetch?url=https://author.test/')).rejects.toThrow('may not use');
  expect(page.fetch).not.toHaveBeenCalled();
  expect((await page.web('https://page.test/web.yaml')).ok).toBe(true);
});

test('a name that cannot exist fails without a question', async () => {
  const page = await openPage(foreign);
  await expect(page.fetchRegistry('https://registry.invalid/v2/')).rejects.toThrow('does not exist');
  expect(page.fetch).not.toHaveBeenCalled();
});
