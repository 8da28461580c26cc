// Serves the site offline, from the newest completely cached release. scripts/lib/offline.mjs lists the files.
//
// Invariants: while the host has the site, the page comes from it, even if browser storage hangs, and a missing file is
// missing; a release activates once all its files are cached; the previous release and those of open tabs are kept.
// Other requests, including those of other sites at this origin, are not intercepted.

import { download, type FetchFile } from '../src/base/env/download.ts';
import { reportDownload } from '../src/base/env/download-status.ts';
import { DownloadError, hasWrongType, isFile, requireFile } from '../src/base/env/file-response.ts';
import { hostStatusMeta, isSiteDown, replacesPage } from '../src/base/env/site-state.ts';
import { messageOf, wrapError } from '../src/base/lib/errors.ts';

/** `page`: the text of index.html. `files`: paths of the others, except those cached `onDemand`, at their first use. */
declare const release: { name: string; page: string; files: string[]; onDemand: string[] };

const worker = self as unknown as ServiceWorkerGlobalScope;
const prefix = `drydock page ${worker.registration.scope} `;
const cacheName = prefix + release.name;
/** The cache key that marks a completely downloaded release. */
const completeMarker = 'whole';
const filesPerReport = 10;
/** Content-hashed paths. */
const immutable = /^assets\/|^node\/.+\?|^course\/(charts\/)?[\da-f]{16}\./;
const mayChange = new Set([...release.files, 'node/manifest.json', 'images/index.json']);

/** Static hosts let the HTTP cache keep a file for minutes or days after it has been replaced. */
const fetchCurrent = (request: Request) => fetch(request, { cache: 'no-cache' });

/** A cache may hold a type that the host has since corrected or, up to 0.5, the page sent for a missing file. */
async function cachedFile(url: string, options?: MultiCacheQueryOptions): Promise<Response | undefined> {
  try {
    const response = await caches.match(url, { ignoreVary: true, ...options });
    return response && !hasWrongType(url, response) && (await isFile(response)) ? response : undefined;
  } catch {
    return undefined;
  }
}

/** Without a name, the oldest cache is searched first. */
const newestCachedFile = async (url: string) => (await cachedFile(url, { cacheName })) ?? cachedFile(url);

/** Includes disabled add-ons: after a deployment, the server no longer has the chunks that an open tab needs. */
async function install(): Promise<void> {
  const { files } = release;
  const cache = await caches.open(cacheName);
  // Sequential, because a cluster is running meanwhile. Files cached by an interrupted install are skipped.
  for (const [index, file] of files.entries()) {
    if (await cache.match(file)) continue;
    const isImmutable = immutable.test(file);
    const earlier = isImmutable && (await cachedFile(file));
    const save = async (get: FetchFile) => cache.put(file, await get(file));
    if (earlier) await cache.put(file, earlier);
    else await download(save, { cache: isImmutable ? 'default' : 'no-cache' }).catch(wrapError(file));
    if (index % filesPerReport === 0) reportDownload({ page: index / files.length });
  }
  for (const file of release.onDemand) {
    const used = await cachedFile(file);
    if (used) await cache.put(file, used);
  }
  await cache.put(completeMarker, new Response());
  reportDownload({ page: 1 });
  await worker.skipWaiting();
}

/** Deletes a partial cache when the quota is exceeded, because the cluster's disks need the space. */
async function abortInstall(error: Error): Promise<never> {
  reportDownload({ unsaved: messageOf(error) });
  if (((error.cause ?? error) as Error).name === 'QuotaExceededError') await caches.delete(cacheName);
  throw error;
}

/** Each tab holds a lock named after its entry script (release-gate.ts). The versions of a course share that script. */
async function isInUse(cache: Cache): Promise<boolean> {
  const { held = [] } = await worker.navigator.locks.query();
  const { scope } = worker.registration;
  for (const { name } of held) {
    if (!name?.startsWith(scope)) continue;
    const isOfThisRelease = release.files.includes(name.slice(scope.length));
    if (!isOfThisRelease && (await cache.match(name))) return true;
  }
  return false;
}

async function activate(): Promise<void> {
  let previousRelease: string | undefined;
  for (const name of (await caches.keys()).reverse()) {
    // A newer release is filling one of these caches, and cleans up when it activates.
    if (worker.registration.installing || worker.registration.waiting) break;
    if (!name.startsWith(prefix) || name === cacheName) continue;
    const cache = await caches.open(name);
    if (!previousRelease && (await cache.match(completeMarker))) previousRelease = name;
    else if (!(await isInUse(cache))) await caches.delete(name);
  }
  await worker.clients.claim();
}

/** Passes on whatever the host sent instead of a file. */
function passOn(error: unknown): Response {
  if (error instanceof DownloadError && error.response) return error.response;
  throw error;
}

/** Browsers do not retry a script, and may remember its failure until the page is reloaded. */
async function fetchAsset(request: Request, keep: boolean): Promise<Response> {
  const response = await download((get) => get(request.url), { fetchFile: (_, init) => fetch(request, init) });
  const copy = keep && response.clone();
  // Full or hanging storage must not hold up the response.
  if (copy)
    caches
      .open(cacheName)
      .then((cache) => cache.put(request.url, copy))
      .catch(() => {});
  return response;
}

async function immutableFile(request: Request, path: string): Promise<Response> {
  // A node appends parameters that avoid the HTTP cache (src/nodes/machine/snapshot/deferred-pages.ts).
  const cached = () => newestCachedFile(request.url.replace(/&.*/, ''));
  // This is a retry, and the cached copy may be what failed.
  if (request.cache === 'reload')
    return requireFile(fetch(request)).catch(async (error) => (await cached()) ?? passOn(error));
  const response = await cached();
  if (response) return response;
  return path.startsWith('assets/')
    ? fetchAsset(request, release.onDemand.includes(path) || release.files.includes(path)).catch(passOn)
    : fetch(request);
}

async function changingFile(request: Request): Promise<Response> {
  try {
    const response = await requireFile(fetchCurrent(request));
    // A parked domain may respond with plain text.
    if (request.url.endsWith('.json')) await response.clone().json();
    return response;
  } catch (error) {
    const { response } = error as DownloadError;
    if (response && !(await isSiteDown(response, worker.registration.scope))) return response;
    return (await newestCachedFile(request.url)) ?? passOn(error);
  }
}

/** `status` is that of the response which the host sent instead. */
function cachedPage(status?: number): Response {
  const meta = status ? `<meta name="${hostStatusMeta}" content="${status}" />` : '';
  const html = release.page.replace('</head>', `${meta}</head>`);
  return new Response(html, { headers: { 'content-type': 'text/html; charset=utf-8' } });
}

async function page(request: Request): Promise<Response> {
  try {
    const response = await fetchCurrent(request);
    return (await replacesPage(response, worker.registration.scope)) ? cachedPage(response.status) : response;
  } catch {
    return cachedPage();
  }
}

function respond(request: Request): Promise<Response> | Response | undefined {
  const { origin, pathname, search, searchParams } = new URL(request.url);
  const site = new URL(worker.registration.scope);
  if (request.method !== 'GET' || origin !== site.origin || !pathname.startsWith(site.pathname)) return undefined;
  const path = pathname.slice(site.pathname.length);
  if (request.mode === 'navigate') {
    if (path === 'docs') return fetch(request).catch(() => Response.redirect(new URL('docs/', site)));
    if (path !== '' && path !== 'index.html') return undefined;
    const from = searchParams.get('from');
    // A sign-in returns to this URL, which the student may then bookmark.
    if (from === 'host') return fetchCurrent(request).catch(() => cachedPage());
    return from === 'cache' ? cachedPage() : page(request);
  }
  if (immutable.test(path + search)) return immutableFile(request, path);
  return mayChange.has(path) ? changingFile(request) : undefined;
}

worker.addEventListener('install', (event) => event.waitUntil(install().catch(abortInstall)));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => {
  const response = respond(event.request);
  if (response) event.respondWith(response);
});
