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
  { isCourse = false, isFull = false, saveLessons = async () => true, registration = {} } = {},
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
  vi.stubGlobal('navigator', { serviceWorker: { register: () => registration } });
  vi.stubGlobal('fetch', async (url: URL) =>
    String(url).endsWith('.json')
      ? Response.json({ files: { state: { name: 'state.bin', sha256: 'new', size: 1 } } })
      : new Response('1'),
  );
  const { registerServiceWorker } = await import('./offline.ts');
  await registerServiceWorker({ processes: () => [] } as unknown as Cluster, {
    base,
    nodeImage: Promise.resolve(),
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

/** A new service worker that goes through `states` while the page waits for it, and stays in the last. */
function installingWorker(...states: ServiceWorkerState[]) {
  const worker = {
    state: 'installing',
    addEventListener(_type: string, listener: () => void) {
      const next = states.shift();
      if (!next) return;
      queueMicrotask(() => {
        worker.state = next;
        listener();
      });
    },
  };
  return worker;
}

test.each<[ServiceWorkerState[], ServiceWorkerState[]]>([
  [['installed', 'activating'], ['activating']],
  [['installed'], ['installed']],
  [['redundant'], []],
  [['installed', 'redundant'], []],
])('with a new service worker that becomes %j, lessons are saved in the states %j', async (states, expected) => {
  vi.useFakeTimers({ shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  const installing = installingWorker(...states);
  const savedIn: string[] = [];
  const saveLessons = async () => savedIn.push(installing.state) > 0;
  let isDone = false;
  const visiting = visit({}, { saveLessons, registration: { installing } }).finally(() => (isDone = true));
  await expect.poll(() => vi.advanceTimersByTimeAsync(5000).then(() => isDone)).toBe(true);
  await visiting;
  expect(savedIn).toEqual(expected);
});
