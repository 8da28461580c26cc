// Serves the manual offline after its first use. It is separate from the page's service worker, so that neither
// downloads the other's files. While the server is reachable, every file comes from it.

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

async function cached(request: Request): Promise<Response> {
  const response = await caches.match(request, { cacheName, ignoreSearch: true, ignoreVary: true });
  const route = `./#/${request.url.slice(worker.registration.scope.length).replace(/\/$/, '')}`;
  return response ?? (request.mode === 'navigate' ? Response.redirect(route) : new Response(null, { status: 404 }));
}

worker.addEventListener('install', (event) => event.waitUntil(install()));
worker.addEventListener('activate', (event) => event.waitUntil(activate()));
worker.addEventListener('fetch', (event) => event.respondWith(fetch(event.request).catch(() => cached(event.request))));

export {};
