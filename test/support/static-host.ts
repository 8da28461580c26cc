// The tests' static host. Faults make it behave as real hosts, CDNs and proxies do.

import { gzipSync } from 'node:zlib';
import { serve } from 'srvx';
import { staticMiddleware } from 'srvx/static';

type Next = (request: Request) => Promise<Response>;

/** `next` is the host with the remaining faults. */
export type Fault = (request: Request, next: Next) => Response | Promise<Response>;

export interface StaticHost {
  /** With a trailing slash. */
  url: string;
  /** Outermost first. Assign to change the host's behaviour. */
  faults: Fault[];
  /** The URLs requested so far. */
  requests: string[];
  stop(): Promise<void>;
}

function filesIn(dir: string, compress = false): Next {
  const files = staticMiddleware({ dir, compress });
  return async (request) => files(request, () => new Response('Not found', { status: 404 }));
}

export async function startStaticHost(
  directory: string,
  faults: Fault[] = [],
  { compress = false } = {},
): Promise<StaticHost> {
  const files = filesIn(directory, compress);
  const server = await serve({
    hostname: '127.0.0.1',
    port: 0,
    silent: true,
    gracefulShutdown: false,
    fetch(request) {
      host.requests.push(request.url);
      return host.faults.reduceRight<Next>((next, fault) => async (each) => fault(each, next), files)(request);
    },
  }).ready();
  const host: StaticHost = { url: server.url ?? '', faults, requests: [], stop: () => server.close(true) };
  return host;
}

const html = (text: string, init?: ResponseInit) =>
  new Response(`<!DOCTYPE html>\n<h1>${text}</h1>`, {
    ...init,
    headers: { 'content-type': 'text/html', ...init?.headers },
  });

const withHeader =
  (name: string, value: string): Fault =>
  async (request, next) => {
    const response = await next(request);
    response.headers.set(name, value);
    return response;
  };

/** Limits a fault to the URLs that match. */
export const only =
  (pattern: RegExp, fault: Fault): Fault =>
  (request, next) =>
    pattern.test(request.url) ? fault(request, next) : next(request);

/** Limits a fault to the first requests for each path. */
export function atFirst(times: number, fault: Fault): Fault {
  const counts = new Map<string, number>();
  return (request, next) => {
    const { pathname } = new URL(request.url);
    const count = counts.get(pathname) ?? 0;
    counts.set(pathname, count + 1);
    return count < times ? fault(request, next) : next(request);
  };
}

/** Serves the directory below `path`, which has a slash at each end. */
export const subPath =
  (path: string): Fault =>
  (request, next) =>
    next(new Request(request.url.replace(path, '/'), { headers: request.headers }));

export const cacheControl = (value: string): Fault => withHeader('cache-control', value);

/** Applies a range to the gzip stream. GitHub Pages does so if the client accepts gzip; this always does, like a proxy. */
export function compressedRanges(): Fault {
  let last = { path: '', gzip: Buffer.of() };
  return async (request, next) => {
    const [, from, to] = /^bytes=(\d+)-(\d+)$/.exec(request.headers.get('range') ?? '') ?? [];
    if (!from) return next(request);
    const path = new URL(request.url).pathname;
    if (last.path !== path) last = { path, gzip: gzipSync(await (await next(new Request(request.url))).arrayBuffer()) };
    const slice = last.gzip.subarray(Number(from), Number(to) + 1);
    if (slice.length === 0) return new Response(null, { status: 416 });
    const range = `bytes ${from}-${Number(from) + slice.length - 1}/${last.gzip.length}`;
    return new Response(slice, { status: 206, headers: { 'content-encoding': 'gzip', 'content-range': range } });
  };
}

/** Ignores Range, as Python's http.server does. */
export const noRanges: Fault = (request, next) =>
  next(request.headers.has('range') ? new Request(request.url) : request);

/** Responds to a missing file with index.html and status 200, as hosts of single-page applications do. */
export const pageForMissingFiles: Fault = async (request, next) => {
  const response = await next(request);
  return response.status === 404 ? next(new Request(new URL('/', request.url))) : response;
};

/** Files that an upload has not reached yet. */
export const missing: Fault = () => new Response('Not found', { status: 404 });

/** Responds from the previous release in `directory`. A CDN ignores the query string and requests to bypass it. */
export function staleCache(directory: string, kind: 'cdn' | 'browser'): Fault {
  const previous = filesIn(directory);
  return async (request, next) => {
    const isBypassed = kind === 'browser' && /no-cache|max-age=0/.test(request.headers.get('cache-control') ?? '');
    const response = isBypassed ? undefined : await previous(request);
    return response && response.status !== 404 ? response : next(request);
  };
}

/** Object stores send one type for every file that was uploaded without one. */
export const contentType = (type: string): Fault => withHeader('content-type', type);

/** Sends .gz files with Content-Encoding, so that the browser decompresses them, as Apache's AddEncoding does. */
export const decodedGzip: Fault = only(/\.gz(\?|$)/, withHeader('content-encoding', 'gzip'));

/** An error page for every request, or with status 200 a parked domain's page. */
export const errorPage =
  (status: number, headers: Record<string, string> = {}): Fault =>
  () =>
    html(status === 200 ? 'This domain is for sale' : `Error ${status}`, { status, headers });

/** 429 or 5xx with Retry-After. */
export const overloaded = (status: number, seconds = 0): Fault => errorPage(status, { 'retry-after': `${seconds}` });
