import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { watchDownloads } from '../../base/env/download-status.ts';
import type { Cluster } from '../cluster.ts';

vi.mock('../../nodes/machine/snapshot/deferred-pages.ts', () => ({ backgroundDelayMs: 0 }));
afterEach(() => {
  vi.unstubAllGlobals();
  vi.resetModules();
});

const base = 'https://drydock.test/';
const [plain, course] = ['drydock nodes', `drydock nodes ${base}`];
const current = ['node/state.bin?new', 'node/manifest.json', 'images/index.json'];
const outdated = ['node/state.bin?old', 'images/index.json'];
const nested = ['course/node/state.bin?old', 'node/node/manifest.json', 'images/images/index.json'];

/** Caches the site at `base`, and resolves with the paths in each cache. */
async function visit(
  before: Record<string, string[]>,
  {
    isCourse = false,
    isFull = false,
    saveLessons = async () => true,
    register = (): object => ({}),
    nodeImage = Promise.resolve(),
  } = {},
) {
  const stored = structuredClone(before);
  const open = async (name: string) => {
    stored[name] ??= [];
    const remove = (url: string) => {
      stored[name] = stored[name]!.filter((path) => base + path !== url);
    };
    const put = (url: string) => {
      if (isFull) throw new DOMException('full', 'QuotaExceededError');
      remove(url);
      stored[name]!.push(url.slice(base.length));
    };
    return {
      put,
      delete: remove,
      match() {},
      keys: () => stored[name]!.map((path) => ({ url: base + path })),
    };
  };
  vi.resetModules();
  vi.stubGlobal('caches', { open, has: (name: string) => name in stored });
  vi.stubGlobal('document', { baseURI: base, querySelector: () => isCourse && { content: '', dataset: { id: 'x' } } });
  vi.stubGlobal('navigator', { serviceWorker: { register } });
  vi.stubGlobal('fetch', async (url: URL) =>
    String(url).endsWith('.json')
      ? Response.json({ files: { state: { name: 'state.bin', sha256: 'new', size: 1 } } })
      : new Response('1'),
  );
  const { registerServiceWorker } = await import('./offline.ts');
  await registerServiceWorker({ processes: () => [] } as unknown as Cluster, {
    base,
    nodeImage,
    saveLessons,
  });
  return stored;
}

test('a site evicts its own node image, but not those of the sites below it', async () => {
  const before = { [plain]: [...outdated, ...nested] };
  expect(await visit(before)).toEqual({ [plain]: [...nested, ...current] });
  expect(await visit(before, { isFull: true })).toEqual({ [plain]: nested });
});

test('a replaced site leaves no outdated image index to be served offline', async () => {
  const before = { [plain]: [...outdated, ...nested] };
  expect(await visit(before, { isCourse: true })).toEqual({ [plain]: nested, [course]: current });
  expect(await visit({ [course]: outdated })).toEqual({ [plain]: current, [course]: [] });
});

test.each([
  [async () => true, { saved: 'lessons' }],
  [async () => false, { saved: 'page' }],
  [() => Promise.reject(new Error('HTTP 500')), { unsaved: 'HTTP 500' }],
])(
  "the last report tells whether the lessons are saved, and the page's cache is complete either way",
  async (saveLessons, last) => {
    const reports: object[] = [];
    vi.stubGlobal('registration', { scope: base });
    onTestFinished(watchDownloads((status) => reports.push(status)));
    expect(await visit({}, { saveLessons })).toEqual({ [plain]: current });
    await expect.poll(() => reports.at(-1)).toEqual(last);
  },
);

/** A new service worker that enters each state after its number of seconds. */
function installingWorker(states: Partial<Record<ServiceWorkerState, number>>) {
  const worker = Object.assign(new EventTarget(), { state: 'installing' });
  for (const [state, seconds] of Object.entries(states))
    setTimeout(() => Object.assign(worker, { state }).dispatchEvent(new Event('statechange')), seconds * 1000);
  return worker;
}

test.each([
  [{ installed: 1, activating: 35 }, ['activating']],
  [{ installed: 1 }, ['installed']],
  [{ redundant: 35 }, []],
  [{ installed: 1, redundant: 35 }, []],
])('with a node image after 30 s and a new service worker of %j, lessons are saved in %j', async (states, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const savedIn: string[] = [];
  const nodeImage = Promise.withResolvers<void>();
  let installing: { state: string };
  const register = () => {
    installing = installingWorker(states);
    setTimeout(nodeImage.resolve, 30_000);
    return { installing };
  };
  const saveLessons = async () => savedIn.push(installing.state) > 0;
  let isDone = false;
  const visiting = visit({}, { saveLessons, register, nodeImage: nodeImage.promise }).finally(() => (isDone = true));
  while (!isDone) await vi.advanceTimersByTimeAsync(100);
  await visiting;
  expect(savedIn).toEqual(expected);
});
