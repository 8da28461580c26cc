// Caches the site for offline use: the page's files in workers/service-worker.ts, the node image here, and the
// lessons' images in offline-content.ts.

import { download, downloadCurrentJson, fetchFrom } from '../../base/env/download.ts';
import { reportDownload } from '../../base/env/download-status.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { messageOf, wrapError } from '../../base/lib/errors.ts';
import { downloadImageFile, downloadManifest, imageFilePath } from '../../nodes/machine/image.ts';
import { backgroundDelayMs } from '../../nodes/machine/snapshot/deferred-pages.ts';
import type { Cluster } from '../cluster.ts';
import { ownSiteKey } from './site.ts';

/** A process that never finishes starting must not prevent offline use. */
const maxStartSeconds = 300;
/** Nor must an old service worker that other tabs keep busy. */
const activationTimeoutMs = 10_000;

const sleep = (milliseconds: number) => new Promise<void>((resolve) => new ScaledClock().after(milliseconds, resolve));

export interface OfflineOptions {
  base: string;
  /** Resolves when the node image is available. Omit it to cache none. */
  nodeImage?: Promise<void> | undefined;
  /** Saves what lessons need. Resolves with whether those of the default path then work offline. */
  saveLessons?: (() => Promise<boolean>) | undefined;
}

/** If the browser refuses, the page works online only. */
export async function registerServiceWorker(cluster: Cluster, options: OfflineOptions): Promise<void> {
  const { base, nodeImage } = options;
  // on a slow connection, the nodes need all the bandwidth to start
  const isStarting = () => cluster.processes().some(({ state }) => state === 'starting');
  for (let seconds = 0; seconds < maxStartSeconds && isStarting(); seconds++) await sleep(1000);
  await sleep(backgroundDelayMs);
  try {
    const registration = await register(new URL('service-worker.js', base).href);
    const update = registration.installing ?? registration.waiting;
    await nodeImage;
    if (nodeImage && !registration.active) reportDownload({ node: 0 });
    await keepContent(options, update).catch((error) => freeSpace(base, error));
  } catch {
    // Untrusted certificate, blocked or full storage, or the server is gone. The next visit retries.
  }
}

async function register(url: string): Promise<ServiceWorkerRegistration> {
  const attempt = async () => {
    const registration = await navigator.serviceWorker.register(url);
    // Browsers check for a newer service worker at times of their own choosing, and not while the old one is busy.
    if (registration.active) await registration.update();
    return registration;
  };
  return attempt().catch(async () => {
    // The browser neither retries nor gives the cause as data.
    await download((get) => get(url), { cache: 'no-cache' }).catch((error) => {
      if (!navigator.serviceWorker.controller) reportDownload({ unsaved: `service-worker.js: ${messageOf(error)}` });
      throw error;
    });
    return attempt();
  });
}

async function isInstalled(worker: ServiceWorker): Promise<boolean> {
  const nextState = () => new Promise((resolve) => worker.addEventListener('statechange', resolve, { once: true }));
  if (worker.state === 'installing') await nextState();
  // If the page requests a file just before the activation, Chromium keeps the old worker until that is idle again.
  if (worker.state === 'installed') await Promise.race([nextState(), sleep(activationTimeoutMs)]);
  return worker.state !== 'redundant';
}

/**
 * Sites without a course share one cache. A course has its own, because earlier releases delete other sites' files from
 * the shared one. `former` is the other cache, which has this site's files if the site has gained or lost a course.
 */
function cacheNames(base: string): { own: string; former: string } {
  const shared = 'drydock nodes';
  const course = `drydock nodes ${base}`;
  return ownSiteKey ? { own: course, former: shared } : { own: shared, former: course };
}

/** Deletes this site's files, which are directly in node/ and images/. Deeper ones belong to a site below it. */
async function evict(name: string, base: string, except: string[] = []): Promise<void> {
  if (!(await caches.has(name))) return;
  const cache = await caches.open(name);
  for (const { url } of await cache.keys())
    if (new URL('../', url).href === base && !except.includes(url)) await cache.delete(url);
}

/** Drops a partial cache when storage is full: the cluster's disks need the space. */
async function freeSpace(base: string, error: unknown): Promise<void> {
  reportDownload({ unsaved: messageOf(error) });
  if ((error as Error).name === 'QuotaExceededError') await evict(cacheNames(base).own, base);
}

async function keepContent({ base, nodeImage, saveLessons }: OfflineOptions, update: ServiceWorker | null) {
  const useNodeImage = nodeImage && (await keepNodeImage(base));
  // the previous release may be unable to read this image
  if (update && !(await isInstalled(update))) return;
  // The lessons' images come before the index that names them, but the page works without them.
  const outcome = await saveLessons?.().then(
    (isComplete) => ({ saved: isComplete ? ('lessons' as const) : ('page' as const) }),
    (error) => ({ unsaved: messageOf(error) }),
  );
  await useNodeImage?.();
  reportDownload(outcome ?? { saved: 'page' });
}

/** Caches the image's files. Resolves with the function that makes offline visits use them. */
async function keepNodeImage(base: string): Promise<() => Promise<void>> {
  const { own, former } = cacheNames(base);
  const cache = await caches.open(own);
  const address = (path: string) => new URL(path, base).href;
  const manifestUrl = address('node/manifest.json');
  const indexUrl = address('images/index.json');
  const fetchFile = fetchFrom(base);
  const manifest = await downloadManifest(fetchFile);
  if (!manifest) throw new Error('the site has no node image');
  const { files } = manifest;
  const wanted = Object.values(files).map((file) => address(imageFilePath(file)));
  const total = Object.values(files).reduce((sum, { size }) => sum + size, 0);
  let done = 0;
  for (const file of Object.values(files)) {
    const url = address(imageFilePath(file));
    if (!(await cache.match(url))) {
      const bytes = await downloadImageFile(file, fetchFile, (sum) =>
        reportDownload({ node: (done + Math.min(sum, file.size)) / total }),
      );
      await cache.put(url, new Response(bytes));
    }
    done += file.size;
  }
  reportDownload({ node: 1 });
  return async () => {
    const images = await downloadCurrentJson(indexUrl).catch(wrapError('images/index.json'));
    await cache.put(manifestUrl, Response.json(manifest));
    await cache.put(indexUrl, Response.json(images));
    await evict(own, base, [manifestUrl, indexUrl, ...wanted]);
    await evict(former, base);
  };
}
