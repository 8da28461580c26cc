// Downloads the site's own files from a static host, which may be overloaded, or have a wrong response in a cache.
//
// Invariants: a retry bypasses the HTTP cache; retries are bounded; an error names its cause, but not the file.

import { sleep } from './clock.ts';
import { DownloadError, isTransient, requireFile } from './file-response.ts';
import { realClock } from './scaled-clock.ts';

export type FetchFile = (path: string, init?: RequestInit) => Promise<Response>;

export const fetchFrom =
  (base: string): FetchFile =>
  (path, init) =>
    fetch(new URL(path, base), init);

const backoffMs = [500, 1000, 2000, 4000];
const maxRetryAfterMs = 15_000;

/** Undefined if the failure is final. */
function retryDelay(error: unknown, retries: number): number | undefined {
  const response = error instanceof DownloadError ? error.response : undefined;
  // Only a transient HTTP status is retried with a backoff. Any other failure is retried once, immediately.
  if (!response || !isTransient(response.status)) return retries === 0 ? 0 : undefined;
  const backoff = backoffMs[retries];
  if (backoff === undefined) return undefined;
  const retryAfterMs = 1000 * Number(response.headers.get('retry-after') ?? Number.NaN);
  return Number.isNaN(retryAfterMs) ? backoff : Math.min(retryAfterMs, maxRetryAfterMs);
}

/**
 * Runs `read`, which gets files and verifies them. If it rejects, it runs once more, or up to four times with backoff
 * while the host is overloaded. `cache` is the cache mode of the first attempt.
 */
export async function download<T>(
  read: (get: (path: string) => Promise<Response>) => Promise<T>,
  { fetchFile = (path, init) => fetch(path, init), cache }: { fetchFile?: FetchFile; cache?: RequestCache } = {},
): Promise<T> {
  for (let retries = 0; ; retries++) {
    try {
      return await read((path) => requireFile(fetchFile(path, { cache: retries > 0 ? 'reload' : cache })));
    } catch (error) {
      const delay = retryDelay(error, retries);
      if (delay === undefined) throw error;
      if (delay > 0) await sleep(realClock, delay);
    }
  }
}

/** For a file that changes with the site: hosts let the HTTP cache keep one for minutes or days after that. */
export function downloadCurrentJson<T>(path: string, fetchFile?: FetchFile): Promise<T> {
  return download(async (get) => (await get(path)).json(), { fetchFile, cache: 'no-cache' });
}
