// The service worker in a browser of which there is only its storage.

import { afterEach, beforeEach, expect, test, vi } from 'vitest';

const origin = 'https://site.example/';
let stores: Map<string, Map<string, Response>>;
let network: (path: string) => Promise<Response>;
let held: LockInfo[];
let workers = 0;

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
  vi.stubGlobal('release', { name, page: name, files, onDemand: ['assets/engine.js'] });
  const storage = {
    open: async (name: string) => {
      const store = stores.get(name) ?? new Map<string, Response>();
      stores.set(name, store);
      return {
        match: async (file: string) => store.get(urlOf(file)),
        put: async (file: string, response: Response) => void store.set(urlOf(file), response),
      };
    },
    keys: async () => [...stores.keys()],
    delete: async (name: string) => stores.delete(name),
    match: async (file: string, { cacheName }: MultiCacheQueryOptions = {}) =>
      [...stores].find(([name, store]) => name === (cacheName ?? name) && store.has(urlOf(file)))?.[1].get(urlOf(file)),
  };
  vi.stubGlobal('caches', storage);
  vi.stubGlobal('fetch', (request: string | { url: string }) =>
    network(typeof request === 'string' ? request : request.url),
  );
  await import(/* @vite-ignore */ `../../workers/service-worker.ts?${workers++}`);
  const wait = (type: string) =>
    new Promise((resolve) => listeners.get(type)?.({ waitUntil: (work: Promise<void>) => resolve(work) }));
  return {
    storage,
    registration: scope.registration,
    install: () => wait('install'),
    activate: () => wait('activate'),
    ask: (path: string, mode = 'cors') =>
      new Promise<Response>((resolve) => {
        const request = { url: urlOf(path), method: 'GET', mode };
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
  network = async (path) => new Response(path);
});
afterEach(() => void vi.unstubAllGlobals());

const cacheNames = () => [...stores.keys()].map((name) => name.split(' ').at(-1));

test('the release before stays for its tabs, not one that never arrived whole', async () => {
  await release('one', ['assets/1.js']);
  network = async (path) => (path.includes('2b') ? Promise.reject(new TypeError('offline')) : new Response(path));
  await expect((await start('two', ['assets/2a.js', 'assets/2b.js'])).install()).rejects.toThrow('offline');
  expect(cacheNames()).toEqual(['one', 'two']);
  const { ask } = await release('three', ['assets/3.js']);
  expect(cacheNames()).toEqual(['one', 'three']);
  network = () => Promise.reject(new TypeError('offline'));
  expect(await (await ask('assets/1.js')).text()).toBe('assets/1.js');
  network = async (path) => new Response(path);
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
  await expect(ask('icon.svg')).rejects.toThrow('offline');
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
    network = async () => new Response(name);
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
