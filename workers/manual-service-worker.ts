// Serves the manual offline after its first use. It is separate from the page's service worker, so that neither
// downloads the other's files. While the host has the site, every file comes from it.

import { isFile } from '../src/base/env/file-response.ts';
import { isSiteDown } from '../src/base/env/site-state.ts';

declare const manual: { version: string; files: string[] };

const worker = self as unknown as ServiceWorkerGlobalScope;
const prefix = `drydock manual ${worker.registration.scope} `;
const cacheName = prefix + manual.version;

async function install(): Promise<void> {
  const cache = await caches.open(cacheName);
  await cache.addAll(['./', ...manual.files].map((file) => new Request(file, { cache: 'no-cache' })));
  await worker.skipWaiting();
}

async function activate(): Promise<void> {
  for (const name of await caches.keys()) if (name.startsWith(prefix) && name !== cacheName) await caches.delete(name);
  await worker.clients.claim();
}

async function respond(request: Request): Promise<Response> {
  const { scope } = worker.registration;
  const cached = () => caches.match(request, { cacheName, ignoreSearch: true, ignoreVary: true });
  const response = await fetch(request).catch(() => undefined);
  if (!response) {
    const offlineCopy = await cached();
    if (offlineCopy) return offlineCopy;
    if (request.mode !== 'navigate') return new Response(null, { status: 404 });
    const route = request.url.slice(scope.length).replace(/\/$/, '');
    return Response.redirect(`./#/${route}`);
  }
  if (response.type === 'opaqueredirect' || (await isFile(response))) return response;
  const copy = await cached().catch(() => undefined);
  return copy && (await isSiteDown(response, new URL('../', scope).href)) ? copy : response;
}

worker.addEventListener('install', (event) => event.waitUntil(install()));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => event.respondWith(respond(event.request)));
