// The service worker in a browser of which there is only its storage.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  atFirst,
  contentType,
  errorPage,
  type Fault,
  missing,
  only,
  overloaded,
  pageForMissingFiles,
  startStaticHost,
} from '../../test/support/static-host.ts';

const origin = 'https://site.example/';
let stores: Map<string, Map<string, Response>>;
const realFetch = fetch;
let network: (path: string, init?: RequestInit) => Promise<Response>;
let held: LockInfo[];
let workers = 0;

const served = (body: string) => new Response(body, { headers: { 'content-type': 'text/javascript' } });

/** Starts the worker of a release below `at`. */
async function start(name: string, files: string[], at = origin) {
  const urlOf = (file: string) => new URL(file, at).href;
  const listeners = new Map<string, (event: object) => void>();
  const scope = { registration: { scope: at }, skipWaiting: async () => {}, clients: { claim: async () => {} } };
  vi.stubGlobal('self', {
    ...scope,
    navigator: { locks: { query: async () => ({ held }) } },
    addEventListener: (type: string, listener: (event: object) => void) => listeners.set(type, listener),
  });
  vi.stubGlobal('release', { name, page: `<head></head>${name}`, files, onDemand: ['assets/engine.js'] });
  const storage = {
    open: async (name: string) => {
      const store = stores.get(name) ?? new Map<string, Response>();
      stores.set(name, store);
      return {
        match: async (file: string) => store.get(urlOf(file))?.clone(),
        put: async (file: string, response: Response) => void store.set(urlOf(file), response),
      };
    },
    keys: async () => [...stores.keys()],
    delete: async (name: string) => stores.delete(name),
    match: async (file: string, { cacheName }: MultiCacheQueryOptions = {}) =>
      [...stores]
        .find(([name, store]) => name === (cacheName ?? name) && store.has(urlOf(file)))?.[1]
        .get(urlOf(file))
        ?.clone(),
  };
  vi.stubGlobal('caches', storage);
  vi.stubGlobal('fetch', (request: string | { url: string }, init?: RequestInit) =>
    network(typeof request === 'string' ? request : request.url, init),
  );
  await import(/* @vite-ignore */ `../../workers/service-worker.ts?${workers++}`);
  const wait = (type: string) =>
    new Promise((resolve) => listeners.get(type)?.({ waitUntil: (work: Promise<void>) => resolve(work) }));
  return {
    storage,
    registration: scope.registration,
    install: () => wait('install'),
    activate: () => wait('activate'),
    ask: (path: string, mode = 'cors', cache = 'default') =>
      new Promise<Response>((resolve) => {
        const request = { url: urlOf(path), method: 'GET', mode, cache };
        listeners.get('fetch')?.({
          request,
          waitUntil() {},
          respondWith: (response: Promise<Response>) => resolve(response),
        });
      }),
  };
}

async function release(name: string, files: string[], at?: string) {
  const worker = await start(name, files, at);
  await worker.install();
  await worker.activate();
  return worker;
}

beforeEach(() => {
  stores = new Map();
  held = [];
  network = async (path) => served(path);
});
afterEach(() => void vi.unstubAllGlobals());

const cacheNames = () => [...stores.keys()].map((name) => name.split(' ').at(-1));

test('the release before stays for its tabs, not one that never arrived whole', async () => {
  await release('one', ['assets/1.js']);
  network = async (path) => (path.includes('2b') ? Promise.reject(new TypeError('offline')) : served(path));
  await expect((await start('two', ['assets/2a.js', 'assets/2b.js'])).install()).rejects.toThrow(
    'assets/2b.js: the host cannot be reached',
  );
  expect(cacheNames()).toEqual(['one', 'two']);
  const { ask } = await release('three', ['assets/3.js']);
  expect(cacheNames()).toEqual(['one', 'three']);
  network = () => Promise.reject(new TypeError('offline'));
  expect(await (await ask('assets/1.js')).text()).toBe('assets/1.js');
  network = async (path) => served(path);
  await release('four', ['assets/4.js']);
  expect(cacheNames()).toEqual(['three', 'four']);
});

test('a copy of the site beside this one keeps its files', async () => {
  await release('old', ['assets/1.js'], `${origin}old/`);
  for (const name of ['one', 'two', 'three']) await release(name, ['assets/1.js'], `${origin}new/`);
  expect(cacheNames()).toEqual(['old', 'two', 'three']);
});

test('offline, docs redirects to docs/', async () => {
  const { ask } = await release('one', [], `${origin}course/`);
  network = () => Promise.reject(new TypeError('offline'));
  expect((await ask('docs', 'navigate')).headers.get('location')).toBe(`${origin}course/docs/`);
});

test('an on-demand file is cached at its first use, not at installation', async () => {
  const { ask, storage } = await release('one', []);
  expect(await storage.match('assets/engine.js')).toBeUndefined();
  await ask('assets/engine.js');
  await vi.waitFor(async () => expect(await storage.match('assets/engine.js')).toBeDefined());
  network = () => Promise.reject(new TypeError('offline'));
  expect(await (await ask('assets/engine.js')).text()).toBe(`${origin}assets/engine.js`);
});

test('caches nothing partially when storage is full', async () => {
  const { storage, install } = await start('one', ['assets/1.js']);
  const { open } = storage;
  const put = () => Promise.reject(new DOMException('full', 'QuotaExceededError'));
  storage.open = async (name) => ({ ...(await open(name)), put });
  await expect(install()).rejects.toThrow('full');
  expect(cacheNames()).toEqual([]);
});

test('falls back to the server when storage does not respond', async () => {
  const { storage, ask } = await release('one', ['assets/1.js', 'icon.svg']);
  storage.match = () => Promise.reject(new DOMException('it is damaged', 'UnknownError'));
  expect(await (await ask('assets/1.js')).text()).toBe(`${origin}assets/1.js`);
  network = () => Promise.reject(new TypeError('offline'));
  await expect(ask('icon.svg')).rejects.toThrow('the host cannot be reached');
});

test('an older release is kept until its last tab closes', async () => {
  held = [{ name: `${origin}assets/one.js` }];
  for (const name of ['one', 'two', 'three', 'four']) await release(name, [`assets/${name}.js`]);
  expect(cacheNames()).toEqual(['one', 'three', 'four']);
  held = [];
  await release('five', ['assets/five.js']);
  expect(cacheNames()).toEqual(['four', 'five']);
});

test('the versions of a course do not pile up, and the newest is served offline', async () => {
  held = [{ name: `${origin}assets/page.js` }];
  const publish = (name: string) => {
    network = async () => served(name);
    return release(name, ['assets/page.js', 'course/charts/index.yaml']);
  };
  await (await publish('one')).ask('assets/engine.js');
  await publish('two');
  const { ask } = await publish('three');
  expect(cacheNames()).toEqual(['two', 'three']);
  network = () => Promise.reject(new TypeError('offline'));
  expect(await (await ask('course/charts/index.yaml')).text()).toBe('three');
  expect(await (await ask('assets/engine.js')).text()).toBe('one');
});

test('activation keeps the cache of a release that is still installing', async () => {
  const { install, activate, storage, registration } = await start('one', ['assets/1.js']);
  await install();
  Object.assign(registration, { installing: {} });
  await storage.open(`drydock page ${origin} two`);
  await activate();
  expect(cacheNames()).toEqual(['one', 'two']);
});

describe('on a static host', () => {
  const page = readFileSync('index.html', 'utf8');
  const files = {
    'assets/1.js': 'one',
    'assets/2.js': 'two',
    'assets/engine.js': 'engine',
    'course/index.yaml': 'charts',
  };
  const text = async (response: Promise<Response>) => (await response).text();

  /** Installs the first release, and then gives the host its faults. */
  async function visit(...faults: Fault[]) {
    const site = mkdtempSync(join(tmpdir(), 'drydock-offline-'));
    for (const folder of ['assets', 'course']) mkdirSync(join(site, folder));
    for (const [name, content] of Object.entries({ ...files, 'index.html': page }))
      writeFileSync(join(site, name), content);
    const host = await startStaticHost(site);
    onTestFinished(() => host.stop().then(() => rmSync(site, { recursive: true })));
    network = (path, init) => realFetch(new URL(path.replace(origin, ''), host.url), init);
    const worker = await release('one', ['assets/1.js', 'course/index.yaml']);
    host.faults = faults;
    return { ...worker, host, update: () => release('two', ['assets/2.js']) };
  }

  test.each([404, 410, 403, 429, 500, 503, 200])('the cache replaces a site that responds with %i', async (status) => {
    const { ask } = await visit(errorPage(status));
    expect(await text(ask('', 'navigate'))).toBe(
      `<head><meta name="drydock-host-status" content="${status}" /></head>one`,
    );
    expect(await text(ask('course/index.yaml'))).toBe('charts');
    expect(await text(ask('assets/1.js', 'cors', 'reload'))).toBe('one');
  });

  test('a live site sends its own page, and its missing files stay missing', async () => {
    const { ask } = await visit(only(/index\.yaml|2\.js/, missing));
    expect(await text(ask('', 'navigate'))).toBe(page);
    for (const path of ['course/index.yaml', 'assets/2.js']) expect((await ask(path)).status).toBe(404);
  });

  test('a request to sign in is passed on, and ?from=cache avoids it', async () => {
    const { ask } = await visit(errorPage(401));
    expect((await ask('', 'navigate')).status).toBe(401);
    expect(await text(ask('?from=cache', 'navigate'))).toBe('<head></head>one');
  });

  test('?from=host shows a sign-in page, and still works offline afterwards', async () => {
    const { ask } = await visit(errorPage(403));
    expect((await ask('?from=host', 'navigate')).status).toBe(403);
    network = () => Promise.reject(new TypeError('offline'));
    expect(await text(ask('?from=host', 'navigate'))).toBe('<head></head>one');
  });

  test.each(['localhost', '127.0.0.1', '[::1]'])('another program can use the same port of %s', async (hostname) => {
    const { ask } = await release('one', ['icon.svg'], `http://${hostname}:4173/`);
    network = async (path) => new Response('another app', { status: path.endsWith('/') ? 200 : 404 });
    expect(await text(ask('', 'navigate'))).toBe('another app');
    expect((await ask('icon.svg')).status).toBe(404);
  });

  test('a script that was cached with a wrong type is replaced once the host is fixed', async () => {
    const { update, ask, host } = await visit(contentType('text/plain'));
    await update();
    host.faults = [];
    expect((await ask('assets/2.js')).headers.get('content-type')).toContain('javascript');
    host.faults = [only(/assets/, missing)];
    await expect.poll(async () => (await ask('assets/2.js')).headers.get('content-type')).toContain('javascript');
  });

  test.each<[string, Fault]>([
    ['a burst of 429', atFirst(4, overloaded(429))],
    ['a burst of 503', atFirst(4, overloaded(503))],
    ['a cached page for a file that was missing', atFirst(1, errorPage(200))],
    ['scripts labelled as HTML', contentType('text/html')],
  ])('an update and an uncached script survive %s', async (_, fault) => {
    const { update, storage, ask } = await visit(fault);
    expect(await text(ask('assets/engine.js'))).toBe('engine');
    await update();
    expect(await (await storage.match('assets/2.js'))?.text()).toBe('two');
  });

  test('the page that replaces a missing file is never cached', async () => {
    const { update, storage, ask, host } = await visit(pageForMissingFiles, only(/assets/, missing));
    await ask('assets/engine.js');
    await expect(update()).rejects.toThrow('assets/2.js: the host sent a web page instead of the file');
    expect([await storage.match('assets/engine.js'), await storage.match('assets/2.js')]).toEqual([
      undefined,
      undefined,
    ]);
    host.faults = [];
    await update();
    expect(await (await storage.match('assets/2.js'))?.text()).toBe('two');
  });

  test('such a page in the cache of an earlier release is ignored', async () => {
    const { ask, storage } = await visit();
    const cached = new Response(page, { headers: { 'content-type': 'text/html' } });
    await (await storage.open(`drydock page ${origin} zero`)).put('assets/2.js', cached);
    expect(await text(ask('assets/2.js'))).toBe('two');
  });
});
