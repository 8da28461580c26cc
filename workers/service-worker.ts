// Serves the site offline, from the newest completely cached release. scripts/lib/offline.mjs lists the files.
//
// Invariants: while the server is reachable the page comes from it, even if browser storage hangs; a release activates
// once all its files are cached; the previous release and those of open tabs are kept. Other requests, including those
// of other sites at this origin, are not intercepted.

import { reportDownload } from '../src/env/download-status.ts';

/** `page`: the text of index.html. `files`: paths of the others, except those cached `onDemand`, at their first use. */
declare const release: { name: string; page: string; files: string[]; onDemand: string[] };

const worker = self as unknown as ServiceWorkerGlobalScope;
const prefix = `drydock page ${worker.registration.scope} `;
const cacheName = prefix + release.name;
/** The cache key that marks a completely downloaded release. */
const completeMarker = 'whole';
/** Content-hashed paths. */
const immutable = /^assets\/|^node\/.+\?|^course\/(charts\/)?[\da-f]{16}\./;
const mayChange = new Set([...release.files, 'node/manifest.json', 'images/index.json']);

/** Static hosts let the HTTP cache keep a file for minutes or days after it has been replaced. */
const fetchCurrent = (request: Request | string) => fetch(request, { cache: 'no-cache' });

/** Includes disabled add-ons: after a deployment, the server no longer has the chunks that an open tab needs. */
async function install(): Promise<void> {
  const { files } = release;
  const cache = await caches.open(cacheName);
  // Sequential, because a cluster is running meanwhile. Files cached by an interrupted install are skipped.
  for (const [index, file] of files.entries()) {
    if (await cache.match(file)) continue;
    const response = immutable.test(file)
      ? ((await caches.match(file)) ?? (await fetch(file)))
      : await fetchCurrent(file);
    if (!response.ok) throw new Error(`${file}: ${response.status}`);
    await cache.put(file, response);
    if (index % 10 === 0) reportDownload({ page: index / files.length });
  }
  for (const file of release.onDemand) {
    const used = await caches.match(file, { ignoreVary: true });
    if (used) await cache.put(file, used);
  }
  await cache.put(completeMarker, new Response());
  reportDownload({ page: 1 });
  await worker.skipWaiting();
}

/** Deletes a partial cache when the quota is exceeded, because the cluster's disks need the space. */
async function abortInstall(error: unknown): Promise<never> {
  reportDownload('failed');
  if ((error as Error).name === 'QuotaExceededError') await caches.delete(cacheName);
  throw error;
}

/** Each tab holds a lock named after its entry script (src/page.ts). The versions of a course share that script. */
async function isInUse(cache: Cache): Promise<boolean> {
  const { held = [] } = await worker.navigator.locks.query();
  const { scope } = worker.registration;
  for (const { name } of held)
    if (name?.startsWith(scope) && !release.files.includes(name.slice(scope.length)) && (await cache.match(name)))
      return true;
  return false;
}

async function activate(): Promise<void> {
  let before: string | undefined;
  for (const name of (await caches.keys()).reverse()) {
    // A newer release is filling one of these caches, and cleans up when it activates.
    if (worker.registration.installing || worker.registration.waiting) break;
    if (!name.startsWith(prefix) || name === cacheName) continue;
    const cache = await caches.open(name);
    if (!before && (await cache.match(completeMarker))) before = name;
    else if (!(await isInUse(cache))) await caches.delete(name);
  }
  await worker.clients.claim();
}

async function fetchAndCache(request: Request): Promise<Response> {
  const response = await fetch(request);
  const copy = response.ok && response.clone();
  // Full or hanging storage must not hold up the response.
  if (copy)
    caches
      .open(cacheName)
      .then((cache) => cache.put(request.url, copy))
      .catch(() => {});
  return response;
}

function respond(request: Request): Promise<Response> | undefined {
  const { origin, pathname, search } = new URL(request.url);
  const site = new URL(worker.registration.scope);
  if (request.method !== 'GET' || origin !== site.origin || !pathname.startsWith(site.pathname)) return undefined;
  const path = pathname.slice(site.pathname.length);
  if (request.mode === 'navigate') {
    if (path === 'docs') return fetch(request).catch(() => Response.redirect(new URL('docs/', site)));
    if (path !== '' && path !== 'index.html') return undefined;
    return fetchCurrent(request).catch(
      () => new Response(release.page, { headers: { 'content-type': 'text/html; charset=utf-8' } }),
    );
  }
  const cached = (options?: MultiCacheQueryOptions) =>
    caches.match(request.url, { ignoreVary: true, ...options }).catch(() => undefined);
  if (release.onDemand.includes(path)) return cached().then((response) => response ?? fetchAndCache(request));
  if (immutable.test(path + search)) return cached().then((response) => response ?? fetch(request));
  if (!mayChange.has(path)) return undefined;
  return fetchCurrent(request).catch(async (error) => {
    // Without a name, the oldest cache is searched first.
    const response = (await cached({ cacheName })) ?? (await cached());
    if (response) return response;
    throw error;
  });
}

worker.addEventListener('install', (event) => event.waitUntil(install().catch(abortInstall)));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => {
  const response = respond(event.request);
  if (response) event.respondWith(response);
});
